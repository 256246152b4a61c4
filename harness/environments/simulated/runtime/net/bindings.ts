/** The parts of Node's internals that a replacement for its socket handles needs. */
import process from 'node:process';

export const binding = <T>(name: string): T => (process as unknown as { binding(name: string): T }).binding(name);

type ErrorName = 'EADDRINUSE' | 'ECANCELED' | 'ECONNREFUSED' | 'ECONNRESET' | 'ENOTCONN' | 'EOF' | 'EPIPE';

/** The error numbers of libuv on this host. */
export const uv = binding<Record<`UV_${ErrorName}`, number>>('uv');

/** Node's streams read the result of a read or write from `streamBaseState`, at these indexes. */
export const streams = binding<
  { streamBaseState: Int32Array } & Record<
    'kReadBytesOrError' | 'kArrayBufferOffset' | 'kBytesWritten' | 'kLastWriteWasAsync',
    number
  >
>('stream_wrap');

/** Finds one of Node's private symbols among the keys of an object. */
export function symbolOf(object: object, description: string): symbol {
  const found = Object.getOwnPropertySymbols(object).find((key) => key.description === description);
  if (found === undefined) throw new Error(`expected Node ${process.version} to have the symbol ${description}`);
  return found;
}
