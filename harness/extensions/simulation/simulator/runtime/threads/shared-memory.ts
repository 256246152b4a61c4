/** A clone of a `SharedArrayBuffer` is another object for the same memory. This file tracks which ones belong together. */
import { types } from 'node:util';

const originals = new WeakMap<ArrayBufferLike, ArrayBufferLike>();

/** The same for all clones of a buffer. */
export const originalOf = (buffer: ArrayBufferLike): ArrayBufferLike => originals.get(buffer) ?? buffer;

/** Whether another thread may have this memory. */
export const wasSent = (buffer: ArrayBufferLike): boolean => originals.has(buffer);

export function trackSharedMemory(value: unknown, clone: unknown): void {
  const clones = sharedBuffersIn(clone);
  if (clones.length === 0) return;
  for (const [at, buffer] of sharedBuffersIn(value).slice(0, clones.length).entries())
    originals.set(buffer, originalOf(buffer)).set(clones[at]!, originalOf(buffer));
}

function sharedBuffersIn(root: unknown): SharedArrayBuffer[] {
  const found = new Set([Object(root)]);
  for (const value of found)
    for (const part of partsOf(value)) if (typeof part === 'object' && part !== null) found.add(part);
  return [...found].filter(types.isSharedArrayBuffer);
}

function partsOf(value: object): Iterable<unknown> {
  if (ArrayBuffer.isView(value) || Reflect.get(value, Symbol.toStringTag) === 'WebAssembly.Memory')
    return [(value as ArrayBufferView).buffer];
  if (value instanceof Error) return [value.cause];
  return value instanceof Map || value instanceof Set ? value : Object.values(value);
}
