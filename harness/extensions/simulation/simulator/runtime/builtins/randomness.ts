/** Derives `Math.random` and the random values of `crypto` from the seed. The real functions still check arguments. */
import crypto from 'node:crypto';
import { currentProcess } from '../current.ts';
import type { SimulatedProcess } from '../simulated-process.ts';
import { type AnyFunction, patchFunction } from './copies.ts';

const mathRandom = (owner: SimulatedProcess) => owner.random('Math.random');
export const cryptoRandom = (owner: SimulatedProcess) => owner.random('crypto');

/** Extends a generator of 32 bits to the 53 bits of a double. */
const fraction = (random: () => number): number => random() + Math.floor(random() * 2 ** 21) / 2 ** 53;

export function fillRandomly<T extends Uint8Array>(owner: SimulatedProcess, bytes: T): T {
  const random = owner.local(cryptoRandom);
  for (let at = 0, word = 0; at < bytes.length; at++, word >>>= 8) {
    if (at % 4 === 0) word = random() * 2 ** 32;
    bytes[at] = word;
  }
  return bytes;
}

/** `offset` and `size` count elements. */
function fillRange(owner: SimulatedProcess, target: unknown, offset = 0, size?: number): unknown {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target as ArrayBuffer);
  const width = (view as Uint8Array).BYTES_PER_ELEMENT ?? 1;
  const length = size === undefined ? view.byteLength - offset * width : size * width;
  fillRandomly(owner, new Uint8Array(view.buffer, view.byteOffset + offset * width, length));
  return target;
}

function uuid(owner: SimulatedProcess, version: 4 | 7): string {
  const bytes = fillRandomly(owner, Buffer.allocUnsafe(16));
  if (version === 7) bytes.writeUIntBE(owner.readWallMs(), 0, 6);
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4);
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Patches a function that returns its result, or passes it to an optional callback. */
function patchEitherForm(name: string, draw: (owner: SimulatedProcess, args: unknown[], real: AnyFunction) => unknown) {
  patchFunction(crypto, name, (owner, args, real) => {
    const done = typeof args.at(-1) === 'function' ? (args.pop() as AnyFunction) : undefined;
    const result = draw(owner, args, real);
    return done === undefined ? result : owner.request(() => done(null, result));
  });
}

export function patchRandomness(): void {
  const realRandom = Math.random;
  Math.random = function random() {
    const owner = currentProcess();
    return owner === undefined ? realRandom() : fraction(owner.local(mathRandom));
  };
  const { randomFillSync } = crypto;
  const fill = (owner: SimulatedProcess, args: unknown[]): unknown => {
    const [target, offset, size] = args as [Uint8Array, number?, number?];
    return fillRange(owner, randomFillSync(target, offset, size), offset, size);
  };
  patchFunction(crypto, 'randomFillSync', fill);
  patchEitherForm('randomFill', fill);
  for (const name of ['randomBytes', 'pseudoRandomBytes', 'prng', 'rng'])
    patchEitherForm(name, (owner, [size], real) => fillRange(owner, real(size)));
  patchEitherForm('randomInt', (owner, args, real) => {
    real(...args);
    const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
    return min + Math.floor(fraction(owner.local(cryptoRandom)) * (max - min));
  });
  const webCrypto = Object.getPrototypeOf(crypto.webcrypto);
  for (const target of [crypto, webCrypto]) patchFunction(target, 'randomUUID', (owner) => uuid(owner, 4));
  patchFunction(crypto, 'randomUUIDv7', (owner) => uuid(owner, 7));
  patchFunction(webCrypto, 'getRandomValues', (owner, args, real, self) => fillRange(owner, real.apply(self, args)));
}
