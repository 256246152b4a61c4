/** How many replays, or hits of a recipe, without a violation rule out luck. */

import type { Reproduction } from '../../store/reproduction.ts';

/** A fix counts as confirmed below this probability of luck. */
const maxLuck = 0.01;

export type Rate = Pick<Reproduction, 'failed' | 'replays'>;

export const rateOf = ({ failed, replays }: Rate): Rate => ({ failed, replays });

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

/** The probability of at most so many events, if `mean` are expected. */
function poissonCdf(count: number, mean: number): number {
  let sum = 0;
  let logTerm = -mean;
  for (let events = 0; events <= count; events++) {
    sum += Math.exp(logTerm);
    logTerm += Math.log(mean / (events + 1));
  }
  return sum;
}

/** The mean at which at most `count` events have this probability, by bisection. */
function meanAt(count: number, probability: number): number {
  let low = 0;
  let high = 2 * count + 20;
  for (let step = 0; step < 50; step++) {
    const middle = (low + high) / 2;
    if (poissonCdf(count, middle) > probability) low = middle;
    else high = middle;
  }
  return low;
}

/** Each end of an interval is wrong with this probability. */
const tail = 0.05;

/** The exact 90% interval of the expected number of failures (Garwood, 1936). */
export const intervalOf = (failed: number): readonly [low: number, high: number] => [
  failed === 0 ? 0 : meanAt(failed - 1, 1 - tail),
  meanAt(failed, tail),
];

/**
 * How many times the hits of its measurement a recipe needs to confirm a fix. At the lower end of the measured rate, a bug
 * would then have shown with a probability of 95%.
 */
export const exposureNeeded = (failed: number): number => -Math.log(tail) / intervalOf(failed)[0];

/** The probability that the bug shows within this share of those hits, also at the lower end of its rate. */
export const chanceAfterExposure = (share: number): number => 1 - tail ** share;
