import { sfc32 } from '../../system-under-test/kit/world/random.ts';

export { pick } from '../../nemesis/random.ts';

/** A random generator, uniform in [0, 1). Every generator in the harness derives from the run's seed. */
export type Random = () => number;

/**
 * Returns an independent generator per purpose (`label`), so that a change in one, such as an extra fault, does not
 * affect the others.
 */
export function randomFrom(seed: number, label: string): Random {
  let hash = 0x811c9dc5 ^ (seed | 0);
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
  return sfc32([hash, Math.floor(seed / 2 ** 32) | 0, seed | 0], 15);
}

/** A whole number in [from, to). */
export const integer = (random: Random, from: number, to: number): number => from + Math.floor(random() * (to - from));

/**
 * Exponentially distributed with mean 1. Uses only comparisons (von Neumann 1951), because the last digit of a
 * logarithm may differ between platforms.
 */
export function exponential(random: Random): number {
  for (let whole = 0; ; whole++) {
    const first = random();
    let last = first;
    let descents = 0;
    for (let next = random(); next < last; next = random()) {
      last = next;
      descents = descents + 1;
    }
    if (descents % 2 === 0) return whole + first;
  }
}
