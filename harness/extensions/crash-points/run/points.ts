/** Derives crash points from the file operations of one node in one phase. */

import { losses } from '../../../config/losses.ts';
import type { ObservedPoint } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import type { LoggedStep } from '../nodes/point-gate.ts';

/** Operations that are further apart belong to different sequences. */
const sequenceGapMs = 100;
/** An operation that is this much more frequent belongs to other work. */
const frequencyRatio = 4;
const maxOccurrence = 40;

export type PhasePoint = Omit<ObservedPoint, 'phase' | 'on'>;

/**
 * There is a point before each distinct operation. The state at the end of a sequence, such as a log rotation, precedes
 * only a common operation or none, so it gets a point after the last operation. `isComplete` is false if the log
 * was cut off at an arbitrary time.
 */
export function pointsIn(log: readonly LoggedStep[], isComplete = true): PhasePoint[] {
  const isIdleSync = (index: number): boolean => log[index]?.isIdle === true;
  const entryAt = (index: number): LoggedStep => defined(log[index], 'the index is within the log');
  const places = Map.groupBy(log.keys(), (index) => entryAt(index).step);
  const countOf = (step: string): number => defined(places.get(step), 'the step is in the log').length;
  const lastOf = (indexes: readonly number[]): number => defined(indexes.at(-1), 'no group is empty');
  const endsSequence = (index: number): boolean => {
    const { step, atMs } = entryAt(index);
    for (let next = index + 1; next < log.length && entryAt(next).atMs - atMs < sequenceGapMs; next++)
      if (countOf(entryAt(next).step) < frequencyRatio * countOf(step)) return false;
    return true;
  };
  // Steady work never ends. After its sync all calls are held, so nothing else can store an early acknowledgement.
  const isFrequent = (step: string): boolean => countOf(step) >= maxOccurrence;
  const byCount = [...places.keys()].sort((a, b) => countOf(b) - countOf(a));
  const steady = byCount.find((step) => step.startsWith('sync') && isFrequent(step)) ?? byCount[0];
  return [...places]
    .sort(([, a], [, b]) => lastOf(a) - lastOf(b))
    .flatMap(([step, indexes]) => {
      const count = indexes.length;
      const ends = indexes.filter(endsSequence);
      const [firstEnd] = ends;
      const endOccurrence = firstEnd === undefined ? 1 : indexes.indexOf(firstEnd) + 1;
      const point = (moment: PhasePoint['moment']): PhasePoint => ({
        moment,
        step,
        count,
        occurrence: moment === 'before' ? 1 : Math.min(maxOccurrence, endOccurrence),
        losses: losses.filter((loss) => indexes.some((index) => entryAt(index)[moment].includes(loss))),
      });
      const endsLog = lastOf(indexes) === log.length - 1;
      const endsRareWork = !isFrequent(step) && (2 * ends.length > count || (isComplete && endsLog));
      const isEnd = endsRareWork || (step === steady && (isFrequent(step) || !isComplete));
      // Some programs sync hundreds of files that they have not changed. Those points all have the same state.
      const isRedundant = indexes.every((index) => isIdleSync(index) && isIdleSync(index - 1));
      return [...(isRedundant ? [] : [point('before')]), ...(isEnd ? [point('after')] : [])];
    });
}

/** The most frequent points of the load, which are usually part of each request. */
export function steadyOf<Point extends PhasePoint>(points: readonly Point[]): Point[] {
  const highest = Math.max(...points.map(({ count }) => count));
  return points.filter(({ count }) => frequencyRatio * count > highest);
}

/** A crash can only lose what was acknowledged before, and a first rotation has no older files to destroy. */
export const pointsOfLoad = (log: readonly LoggedStep[]): PhasePoint[] =>
  pointsIn(log, false).map((point) => ({
    ...point,
    occurrence: Math.min(point.count, maxOccurrence, Math.max(2, Math.ceil(point.count / 10))),
  }));

export interface AdminLog {
  readonly during: readonly LoggedStep[];
  /** An action may continue in the background after its response. */
  readonly afterwards: readonly LoggedStep[];
}

const shareOf = (step: string, log: readonly LoggedStep[]): number =>
  log.filter((one) => one.step === step).length / Math.max(1, log.length);

/**
 * The load continues during the two rounds of an action. One of its operations counts for the action only if it was
 * more common than usual before the response, in both rounds.
 */
export function pointsOfAdmin(rounds: readonly AdminLog[], load: readonly LoggedStep[]): PhasePoint[] {
  const logs = rounds.map(({ during, afterwards }) => [...during, ...afterwards]);
  return pointsIn(logs.flat(), false).flatMap((point) => {
    const usual = shareOf(point.step, load);
    if (usual > 0)
      return rounds.every(({ during }) => shareOf(point.step, during) > 1.25 * usual)
        ? { ...point, occurrence: 1 }
        : [];
    const firstLog = defined(logs[0], 'an action with a point has a round');
    const inFirstRound = firstLog.filter(({ step }) => step === point.step).length;
    const occurrence = inFirstRound + point.occurrence;
    return occurrence <= point.count ? { ...point, occurrence } : point;
  });
}
