/** A random generator, uniform in [0, 1). Every generator in the harness derives from the run's seed. */
export type Random = () => number;

/**
 * Returns an independent generator per purpose (`label`), so that a change in one, such as an extra fault, does not
 * affect the others. sfc32 over a hash of seed and label: 128 bits of state, passes PractRand; not for secrets.
 */
export function randomFrom(seed: number, label: string): Random {
  let hash = 0x811c9dc5 ^ (seed | 0);
  for (let i = 0; i < label.length; i++) hash = Math.imul(hash ^ label.charCodeAt(i), 0x01000193);
  let a = hash | 0;
  let b = Math.floor(seed / 0x1_0000_0000) | 0;
  let c = seed | 0;
  let d = 1;
  const next = (): number => {
    const t = (((a + b) | 0) + d) | 0;
    d = (d + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (c << 21) | (c >>> 11);
    c = (c + t) | 0;
    return (t >>> 0) / 0x1_0000_0000;
  };
  for (let i = 0; i < 15; i++) next();
  return next;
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

export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[Math.floor(random() * items.length)];
  if (item === undefined) throw new Error('pick: nothing to pick from');
  return item;
}
