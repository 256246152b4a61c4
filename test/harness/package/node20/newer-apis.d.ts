// APIs that the package uses where Node has them. They are declared optional, so that a call without a check is an error.

interface ArrayBuffer {
  transfer?(newByteLength?: number): ArrayBuffer;
}

declare namespace NodeJS {
  interface Process {
    threadCpuUsage?: () => CpuUsage;
  }
  interface ProcessFeatures {
    readonly typescript?: 'strip' | 'transform' | false;
  }
}

declare module 'zlib' {
  const zstdDecompressSync: ((bytes: Buffer, options?: { maxOutputLength?: number }) => Buffer) | undefined;
  const createZstdDecompress: ((options?: { chunkSize?: number }) => Gunzip) | undefined;
}

/** Only its types are imported. The module itself loads when a simulated program requires it. */
declare module 'node:sqlite' {
  // biome-ignore lint/suspicious/noExplicitAny: the uses are checked against the types of Node 24
  type DatabaseSync = any;
  type DatabaseSyncOptions = DatabaseSync;
  const DatabaseSync: new (path: string | URL, options?: DatabaseSyncOptions) => DatabaseSync;
}
