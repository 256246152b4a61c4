/** Runs asynchronous compression on the calling thread, and completes it on virtual time. */
import zlib from 'node:zlib';
import { type AnyFunction, patchFunction } from './copies.ts';

/** The native half of a stream, in lib/zlib.js. */
interface Handle {
  init: AnyFunction;
  writeSync: AnyFunction;
  onerror: AnyFunction;
}

const convenienceFunctions = `gzip gunzip deflate inflate deflateRaw inflateRaw unzip brotliCompress brotliDecompress
  zstdCompress zstdDecompress`.split(/\s+/);
/** One for each native class. */
const streamClasses = ['Inflate', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress'];

export function patchZlib(): void {
  const onWritten = findWriteCallback();
  for (const name of streamClasses) if (name in zlib) patchHandles(handlePrototypeOf(name), onWritten);
  for (const name of convenienceFunctions) patchConvenienceFunction(name);
}

function handlePrototypeOf(streamClass: string): Handle {
  const stream = new (Reflect.get(zlib, streamClass))();
  const prototype = Object.getPrototypeOf(stream._handle);
  stream.close();
  return prototype;
}

/** Node passes the same function to every handle, which calls it after a write. */
function findWriteCallback(): AnyFunction {
  const prototype = handlePrototypeOf('Inflate');
  const { init } = prototype;
  let found: unknown;
  prototype.init = function (...args) {
    found = args.find((argument) => typeof argument === 'function');
    return init.apply(this, args);
  };
  handlePrototypeOf('Inflate');
  prototype.init = init;
  return found as AnyFunction;
}

function patchHandles(prototype: Handle, onWritten: AnyFunction): void {
  patchFunction(prototype, 'write', (owner, args, _, self) => {
    const handle = self as Handle;
    const { onerror } = handle;
    let failure: unknown[] | undefined;
    handle.onerror = (...details) => (failure = details);
    handle.writeSync(...args);
    handle.onerror = onerror;
    owner.request(() => (failure === undefined ? onWritten.call(handle) : onerror.apply(handle, failure)));
  });
}

/** Skips the stream, which takes several requests and ticks for one buffer. */
function patchConvenienceFunction(name: string): void {
  const sync = Reflect.get(zlib, `${name}Sync`) as AnyFunction;
  patchFunction(zlib, name, (owner, args, real) => {
    const [options, done] = typeof args[1] === 'function' ? [undefined, args[1]] : [args[1], args[2]];
    if (typeof done !== 'function') return real(...args);
    try {
      const result = sync(args[0], options);
      return owner.request(() => done(null, result));
    } catch {
      // The stream decides which errors are thrown and which go to the callback.
      return real(...args);
    }
  });
}
