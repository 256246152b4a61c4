/** Unsigned, big-endian integers for seeded cryptography. Nothing here needs to resist an attacker. */
import crypto from 'node:crypto';
import type { Random } from '../../../../../support/random.ts';

export const bitLength = (value: bigint): number => value.toString(2).length;
export const toInteger = (bytes: Buffer): bigint => BigInt(`0x0${bytes.toString('hex')}`);
export const toBytes = (value: bigint, length = Math.ceil(bitLength(value) / 8)): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex');

/** Undefined if the two have a common factor. */
export function inverse(value: bigint, modulus: bigint): bigint | undefined {
  let a = value;
  let b = modulus;
  let x = 1n;
  let y = 0n;
  while (b !== 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return a === 1n ? (x + modulus) % modulus : undefined;
}

/** As in OpenSSL, the two highest bits are set, so that the length of a product is the sum of the lengths. */
export function drawPrime(random: Random, bits: number): bigint {
  for (;;) {
    let drawn = 0n;
    for (let filled = 0; filled < bits; filled += 32) drawn = (drawn << 32n) | BigInt(Math.floor(random() * 2 ** 32));
    const candidate = BigInt.asUintN(bits, drawn) | (3n << BigInt(bits - 2)) | 1n;
    if (crypto.checkPrimeSync(candidate)) return candidate;
  }
}
