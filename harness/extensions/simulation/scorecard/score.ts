import type { PlantedBug } from '../../../../system-under-test/contract/planted-bug.ts';
import { defined } from '../../../support/defined.ts';
import type { Catch } from '../seeds/catches.ts';

/** The parts of a run that matter for scoring. */
export interface Trial {
  readonly seed: number;
  readonly catches: readonly Catch[];
  readonly wallSeconds: number;
}

/** How well the harness detects one planted bug. */
export interface Score {
  readonly bug: string;
  readonly shownBy: PlantedBug['shownBy'];
  /** See `PlantedBug`. */
  readonly isDocumented?: true;
  /** The scenario that triggers the bug, if random faults rarely do. */
  readonly recipe?: string;
  readonly seeds: number;
  /** Seeds that caught the bug with valid evidence. For a safety bug, that is the client history. */
  readonly caught: number;
  /** Seeds with only white-box evidence, although clients could have observed the bug. */
  readonly whiteBoxOnly: number;
  /** The checker that caught the bug most often. */
  readonly checker?: string;
  /** Medians over the seeds that caught the bug: virtual seconds and completed operations until it was observable. */
  readonly virtualSeconds?: number;
  readonly operations?: number;
  /** Median number of operations in the counterexample, after shrinking. */
  readonly size?: number;
  /** CPU time per catch: the time of all seeds divided by the number of seeds that caught the bug. */
  readonly wallSecondsPerCatch?: number;
  /** The number of false alarms in the same runs and seeds on the correct build. */
  readonly falseAlarms: number;
}

export function scoreOf(
  bug: PlantedBug,
  trials: readonly Trial[],
  recipe: string | undefined,
): Omit<Score, 'falseAlarms'> {
  const validCatches = trials.map(({ catches }) => catches.find(({ evidence }) => isValidEvidence(bug, evidence)));
  const caught = validCatches.filter((one) => one !== undefined);
  const whiteBoxTrials = trials.filter(({ catches }, at) => validCatches[at] === undefined && catches.length > 0);
  return {
    bug: bug.name,
    shownBy: bug.shownBy,
    ...(bug.isDocumented && { isDocumented: true }),
    ...(recipe === undefined ? {} : { recipe }),
    seeds: trials.length,
    caught: caught.length,
    whiteBoxOnly: whiteBoxTrials.length,
    ...(caught.length === 0
      ? {}
      : {
          checker: mostFrequent(caught.map(({ checker }) => checker)),
          virtualSeconds: median(caught.map(({ atSeconds }) => atSeconds)),
          operations: median(caught.map(({ completed }) => completed)),
          size: median(caught.map(({ size }) => size)),
          wallSecondsPerCatch: trials.reduce((sum, { wallSeconds }) => sum + wallSeconds, 0) / caught.length,
        }),
  };
}

/** Evidence from the history counts for every bug. Other evidence counts only for a bug that shows in no other way. */
export const isValidEvidence = ({ shownBy }: PlantedBug, evidence: Catch['evidence']): boolean =>
  evidence === 'history' || evidence === shownBy;

const median = (values: readonly number[]): number =>
  defined(values.toSorted((a, b) => a - b)[values.length >> 1], 'a caught bug has a catch');

function mostFrequent(names: readonly string[]): string {
  const frequency = (name: string): number => names.filter((other) => other === name).length;
  return defined(names.toSorted((a, b) => frequency(b) - frequency(a))[0], 'a caught bug has a catch');
}
