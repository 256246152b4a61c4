/** The parts of Node's internals that a replacement for its socket handles needs. */
import { Socket } from 'node:net';
import process from 'node:process';

export const binding = <T>(name: string): T => (process as unknown as { binding(name: string): T }).binding(name);

type ErrorName = 'EADDRINUSE' | 'ECANCELED' | 'ECONNREFUSED' | 'ECONNRESET' | 'ENOTCONN' | 'EOF' | 'EPIPE';

/** The error numbers of libuv on this host. */
export const uv = binding<Record<`UV_${ErrorName}`, number>>('uv');

export interface Request {
  oncomplete(status: number, ...details: unknown[]): void;
}

/** 0 or an error number. Node 26 passes no request to a write, and expects a new one if the write is pending. */
export type WriteResult = number | Request;

/** What native and simulated streams have in common. The methods return 0 or an error number. */
export interface StreamHandle {
  onread: ((bytes?: ArrayBufferLike) => Uint8Array | undefined) | undefined;
  readStart(): number;
  readStop(): number;
  writeBuffer(request: Request, bytes: Uint8Array): WriteResult;
  shutdown(request: Request): number;
  close(callback?: () => void): void;
}

/** A native stream whose I/O is done by JavaScript. */
export interface JsStream {
  readBuffer(bytes: Uint8Array): void;
  emitEOF(): void;
  finishWrite(request: Request, status: number): void;
  finishShutdown(request: Request, status: number): void;
}

export const { JSStream } = binding<{ JSStream: new () => JsStream }>('js_stream');

export const tlsBinding = binding<{
  wrap(stream: JsStream, context: unknown, isServer: boolean, hasActiveWrite: boolean): StreamHandle;
  readonly TLSWrap: { readonly prototype: object };
}>('tls_wrap');

/** Node's streams read the result of a read or write from `streamBaseState`, at these indexes. */
export const streams = binding<
  {
    streamBaseState: Int32Array;
    kLastWriteErr?: number;
    WriteWrap: new () => Request;
    ShutdownWrap: new () => Request;
  } & Record<'kReadBytesOrError' | 'kArrayBufferOffset' | 'kBytesWritten' | 'kLastWriteWasAsync', number>
>('stream_wrap');

/** Finds one of Node's private symbols among the keys of an object. */
export function symbolOf(object: object, description: string): symbol {
  const found = Object.getOwnPropertySymbols(object).find((key) => key.description === description);
  if (found === undefined) throw new Error(`expected Node ${process.version} to have the symbol ${description}`);
  return found;
}

/** The key under which a handle refers to its socket. */
export const ownerKey = ((): symbol => {
  const handle = {};
  Reflect.construct(Socket, [{ handle, manualStart: true }]);
  return symbolOf(handle, 'owner_symbol');
})();
