import type { Random } from '../../contract/world.ts';

/** A generator that is seeded by hashing a string. */
export const seededRandom = (seed: string): Random => ({
  next: sfc32([hashOf(`${seed}/a`), hashOf(`${seed}/b`), hashOf(`${seed}/c`)], 12),
});

/**
 * sfc32 (Chris Doty-Humphrey, PractRand), without its first `warmUp` numbers. Uniform in [0, 1), and not for secrets.
 * Stored simulations replay only if every seed keeps its sequence, on every host.
 */
export function sfc32(state: readonly [number, number, number], warmUp: number): () => number {
  let [a, b, c] = state;
  let counter = 1;
  const next = (): number => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (((c << 21) | (c >>> 11)) + sum) | 0;
    return (sum >>> 0) / 2 ** 32;
  };
  for (let skipped = 0; skipped < warmUp; skipped++) next();
  return next;
}

/** FNV-1a with a final avalanche (murmur3's), 32 bits. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
