/**
 * Independent named random streams from one seed, so that one fault's draws do not depend on how often another has
 * drawn.
 */

/**
 * Mulberry32 (Tommy Ettinger): 32 bits of state, enough for choosing targets. Not cryptographically secure. A stored
 * schedule has only the seed of a damage to files, so another generator would damage other bytes in its replay.
 */
export function stream(seed: number, name: string): RandomSource {
  let state = hash(`${seed}/${name}`);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

export const between = (random: RandomSource, low: number, high: number): number => low + random() * (high - low);

/** An integer from `low` to `high`, inclusive. */
export const intBetween = (random: RandomSource, low: number, high: number): number =>
  low + Math.floor(random() * (high - low + 1));

/**
 * Draws from a log-uniform distribution. Both bounds must be positive. Uses bisection, because the last digit of a
 * logarithm can differ between machines, whereas square roots are exact under IEEE 754.
 */
export function logBetween(random: RandomSource, low: number, high: number): number {
  let from = low;
  let to = high;
  let left = random();
  for (let halves = 0; halves < 24; halves++) {
    const middle = Math.sqrt(from * to);
    left *= 2;
    if (left < 1) to = middle;
    else {
      from = middle;
      left = left - 1;
    }
  }
  return from;
}

export function pick<T>(random: RandomSource, items: readonly T[]): T {
  const item = items[Math.floor(random() * items.length)];
  if (item === undefined) throw new Error('nothing to pick from');
  return item;
}

/** Picks a name in proportion to its weight. */
export function pickWeighted<Name extends string>(
  random: RandomSource,
  weights: Readonly<Partial<Record<Name, number>>>,
): Name {
  const entries = Object.entries<number | undefined>(weights) as [Name, number][];
  const total = entries.reduce((sum, [, weight]) => sum + weight, 0);
  let left = random() * total;
  for (const [name, weight] of entries) {
    left -= weight;
    if (left < 0) return name;
  }
  const last = entries.at(-1);
  if (last === undefined) throw new Error('nothing to pick from');
  return last[0];
}

export function shuffled<T>(random: RandomSource, items: readonly T[]): T[] {
  const result = [...items];
  for (let last = result.length - 1; last > 0; last--) {
    const other = Math.floor(random() * (last + 1));
    [result[last], result[other]] = [result[other] as T, result[last] as T];
  }
  return result;
}

/** FNV-1a, 32 bits. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (const character of text) value = Math.imul(value ^ (character.codePointAt(0) ?? 0), 0x01000193);
  return value | 0;
}

/** Uniform in [0, 1). */
export type RandomSource = () => number;
