/** How many replays without a violation rule out luck. */

import type { Reproduction } from '../../store/reproduction.ts';

/** A fix counts as confirmed below this probability of luck. */
const maxLuck = 0.01;

export type Rate = Pick<Reproduction, 'failed' | 'replays'>;

/**
 * The probability that all failures fall on the earlier replays if nothing has changed: Fisher's exact test. Unlike a
 * power of the rate, it allows for the few replays that measured the rate.
 */
export function luckOf({ failed, replays }: Rate, clean: number): number {
  let luck = 1;
  for (let failure = 0; failure < failed; failure++) luck *= (replays - failure) / (replays + clean - failure);
  return luck;
}

/** The probability of at most so many failures in these replays, if each fails at this rate. */
export function binomialCdf(failed: number, replays: number, rate: number): number {
  let sum = 0;
  let ways = 1;
  for (let count = 0; count <= failed; count++) {
    sum += ways * rate ** count * (1 - rate) ** (replays - count);
    ways *= (replays - count) / (count + 1);
  }
  return sum;
}

/** The number of clean replays that confirms a fix. Undefined if no replay has failed. */
export function cleanReplaysNeeded(rate: Rate): number | undefined {
  if (rate.failed === 0) return undefined;
  let clean = 1;
  while (luckOf(rate, clean) >= maxLuck) clean++;
  return clean;
}
