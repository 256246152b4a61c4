/**
 * Decides which runs list the points. Two are compared. If they show random file names, a third one counts the
 * operations on all such files as one.
 */

import type { CrashRecord } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import { listPoints, listPointsWith } from '../point-syntax.ts';
import { randomPatternsOf } from './random-names.ts';

export interface ObservationResult {
  readonly verdict: string;
  readonly crash: CrashRecord | undefined;
}

const compared = 2;
/** The one with the random patterns is repeated if it is undecided. */
const maxObservations = 4;

/** The values of `--at` for the next runs, which may be parallel. Empty once the points are known. */
export function nextObservations(done: readonly ObservationResult[]): string[] {
  if (done.length < compared) return Array(compared - done.length).fill(listPoints);
  const patterns = randomPatternsOf(done.slice(0, compared).map(({ crash }) => crash?.fileNames ?? []));
  const last = defined(done.at(-1), 'the compared observations are done');
  const isDue = done.length === compared || (last.verdict === 'undecided' && done.length < maxObservations);
  return patterns.length > 0 && isDue ? [listPointsWith(patterns)] : [];
}

/** The index of the observation whose points count. */
export function bestObservation(done: readonly ObservationResult[]): number {
  if (done.length > compared) return done.length - 1;
  const passed = done.findIndex(({ verdict }) => verdict === 'pass');
  const withLoad = done.findIndex(({ crash }) => crash?.points.some(({ phase }) => phase === 'load'));
  return passed >= 0 ? passed : Math.max(0, withLoad);
}
