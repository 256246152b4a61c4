/** The moments around which a report keeps the logs. */
import type { History } from '../../../checkers/history/history.ts';
import { firstWhere, opAt } from '../../diagnosis/operation-index.ts';
import type { Diagnosis } from '../../store/diagnosis.ts';
import type { LogLine } from '../data/inspection.ts';

export interface Anchors {
  /** The wrong responses of the story. */
  readonly culprits: readonly number[];
  /** Its other events. */
  readonly story: readonly number[];
  /** The other violations, ascending. */
  readonly others: readonly number[];
}

export function anchorsOf(history: History, diagnosis: Diagnosis | undefined, others: readonly number[]): Anchors {
  // The first line only describes the cluster.
  const lines = (diagnosis?.story ?? []).filter(({ operation }, at) => at > 0 || operation !== undefined);
  const timesOf = (some: typeof lines): number[] =>
    some.flatMap(({ atNs, operation }) =>
      operation === undefined ? atNs : [atNs, history.invokedNs[opAt(history, operation)] ?? atNs],
    );
  const culprits = timesOf(lines.filter(({ role }) => role === 'culprit'));
  return { culprits: culprits.length > 0 ? culprits : others.slice(0, 1), story: timesOf(lines), others };
}

/** These are added to the distance, so that the culprit gets its lines first, and then the rest of the story. */
const storyPenaltyNs = 1e6;
const otherPenaltyNs = 500e6;
const far = Number.MAX_SAFE_INTEGER;

export function distanceTo({ culprits, story, others }: Anchors, { atNs }: LogLine, precisionNs: number): number {
  if (atNs === undefined) return far;
  const nearest = (times: readonly number[]): number =>
    times.reduce((min, ns) => Math.min(min, Math.max(0, ns - atNs, atNs - precisionNs - ns)), far);
  const next = firstWhere(others.length, (at) => others[at]! >= atNs);
  const neighbors = others.slice(Math.max(0, next - 1), next + 1);
  return Math.min(nearest(culprits), nearest(story) + storyPenaltyNs, nearest(neighbors) + otherPenaltyNs);
}
