/** Writes a tar archive in the pax format of POSIX.1-2001. */
import { createReadStream } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';

/** A text, or a file or directory tree on disk. `name` is its path in the archive. */
export type TarEntry = { readonly name: string } & ({ readonly text: string } | { readonly path: string });

const blockSize = 512;
const types = { file: '0', link: '2', directory: '5', extended: 'x' } as const;

interface Header {
  readonly name: string;
  readonly type: keyof typeof types;
  readonly mode: number;
  readonly mtimeMs: number;
  readonly size?: number;
  readonly target?: string;
}

/** Symbolic links are stored, never followed. Sockets and pipes have no contents, and are left out. */
export async function* tar(entries: readonly TarEntry[], nowMs: number): AsyncGenerator<Buffer> {
  for (const entry of entries) {
    if ('path' in entry) yield* tree(entry.name, entry.path);
    else {
      const content = Buffer.from(entry.text);
      yield headersOf({ name: entry.name, type: 'file', mode: 0o644, mtimeMs: nowMs, size: content.length });
      yield Buffer.concat([content, padding(content.length)]);
    }
  }
  yield Buffer.alloc(2 * blockSize);
}

async function* tree(name: string, path: string): AsyncGenerator<Buffer> {
  const stats = await lstat(path);
  const common = { name, mode: stats.mode & 0o777, mtimeMs: stats.mtimeMs };
  if (stats.isSymbolicLink()) yield headersOf({ ...common, type: 'link', target: await readlink(path) });
  else if (stats.isDirectory()) {
    yield headersOf({ ...common, type: 'directory' });
    for (const child of (await readdir(path)).sort()) yield* tree(`${name}/${child}`, join(path, child));
  } else if (stats.isFile()) {
    const { size } = stats;
    yield headersOf({ ...common, type: 'file', size });
    if (size > 0) yield* createReadStream(path, { end: size - 1 });
    yield padding(size);
  }
}

const padding = (size: number): Buffer => Buffer.alloc((blockSize - (size % blockSize)) % blockSize);

/** The extended header has the values that may not fit into the fields of the plain one. */
function headersOf(header: Header): Buffer {
  const { name, size = 0, target } = header;
  const values = { path: name, size, ...(target !== undefined && { linkpath: target }) };
  const records = Buffer.from(Object.entries(values).map(record).join(''));
  const extended = plainHeader({ ...header, type: 'extended', size: records.length });
  return Buffer.concat([extended, records, padding(records.length), plainHeader(header)]);
}

/** A record starts with its length, which counts its own digits. */
function record([key, value]: readonly [string, string | number]): string {
  const rest = ` ${key}=${value}\n`;
  const bytes = Buffer.byteLength(rest);
  return `${bytes + String(bytes + String(bytes).length).length}${rest}`;
}

function plainHeader({ name, type, mode, mtimeMs, size = 0, target = '' }: Header): Buffer {
  const block = Buffer.alloc(blockSize);
  const writeOctal = (value: number, offset: number, digits: number): void => {
    const fitting = Math.max(0, Math.min(Math.floor(value), 8 ** digits - 1));
    block.write(fitting.toString(8).padStart(digits, '0'), offset);
  };
  block.write(name, 0, 100);
  writeOctal(mode, 100, 7);
  writeOctal(0, 108, 7);
  writeOctal(0, 116, 7);
  writeOctal(size, 124, 11);
  writeOctal(mtimeMs / 1000, 136, 11);
  block.write(types[type], 156);
  block.write(target, 157, 100);
  block.write('ustar\u000000', 257);
  // The checksum counts its own field as spaces.
  block.fill(' ', 148, 156);
  const checksum = block.reduce((sum, byte) => sum + byte, 0);
  writeOctal(checksum, 148, 7);
  return block;
}
