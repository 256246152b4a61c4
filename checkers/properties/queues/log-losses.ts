import type { Budget } from '../../framework/budget.ts';
import type { History } from '../../history/history.ts';
import { isFinal } from '../common/final-reads.ts';
import { type Fetch, lowerBound, type RecordObservation } from './log-records.ts';

/** A record that was acknowledged or fetched, and a later fetch that should have returned it. */
export interface MissingRecord {
  readonly record: RecordObservation;
  readonly fetch: Fetch;
  /** False if the fetch may only have lagged. */
  readonly isProven: boolean;
}

/** The fetches that are marked as final or, if none has a phase, those after the last produce. */
export function finalFetchesOf(history: History, fetches: readonly Fetch[], lastProduce: number) {
  const isMarked = fetches.some(({ op }) => history.phase(op) !== undefined);
  return { isMarked, final: fetches.filter(({ op }) => (isMarked ? isFinal(history, op) : op > lastProduce)) };
}

/**
 * Finds the records that are missing from the final state of a log. `observations` has the first response for each
 * record, sorted by offset.
 *
 * An empty fetch proves a loss only if it is marked as final and its reader (the node, or else the process) did not
 * catch up later. If another final fetch has the record, the empty one must also be its reader's last: that replica
 * lacks the record.
 */
export function* findMissingRecords(
  history: History,
  observations: readonly RecordObservation[],
  fetches: readonly Fetch[],
  lastProduce: number,
  budget: Budget,
): Generator<MissingRecord> {
  const { isMarked, final } = finalFetchesOf(history, fetches, lastProduce);
  const kept = new Set(final.flatMap(({ records }) => records.map(({ element }) => element)));
  const readers = [...Map.groupBy(final, ({ op }) => history.node(op) ?? history.process[op]!).values()];
  const ends = readers.flatMap((readerFetches) => endsOf(history, readerFetches));
  const lasts = new Set(readers.map((readerFetches) => readerFetches.at(-1)));
  const [byLastEnd, byNonEmpty, byEnd] = [
    ends.filter((fetch) => isMarked && lasts.has(fetch)),
    final.filter(({ records }) => records.length > 0),
    ends,
  ].map((candidates) => lastCovering(history, observations, candidates, budget));
  for (const [at, record] of observations.entries()) {
    budget.step();
    const fetch = kept.has(record.element) ? byLastEnd![at] : (byNonEmpty![at] ?? byEnd![at]);
    if (fetch !== undefined) yield { record, fetch, isProven: isMarked || fetch.records.length > 0 };
  }
}

/**
 * For each observation, the last invoked fetch whose range includes its offset, if that fetch started after it. The range
 * of an empty fetch has no end.
 */
function lastCovering(
  history: History,
  observations: readonly RecordObservation[],
  fetches: readonly Fetch[],
  budget: Budget,
): (Fetch | undefined)[] {
  const covering = new Array<Fetch | undefined>(observations.length);
  // Disjoint sets lead to the next observation without a fetch, so that each is visited once.
  const next = Int32Array.from({ length: observations.length + 1 }, (_, at) => at);
  const uncovered = (start: number): number => {
    let at = start;
    for (; next[at] !== at; at = next[at]!) next[at] = next[next[at]!]!;
    return at;
  };
  for (const fetch of fetches.toSorted((a, b) => b.op - a.op)) {
    budget.step();
    const end = lowerBound(observations, (fetch.records.at(-1)?.offset ?? Number.POSITIVE_INFINITY) + 1);
    for (let at = uncovered(lowerBound(observations, fetch.from)); at < end; at = uncovered(at)) {
      if (history.precedes(observations[at]!.op, fetch.op)) covering[at] = fetch;
      next[at] = at + 1;
    }
  }
  return covering;
}

/** The empty fetches of one reader, except those at whose offset or beyond it later found a record. */
function endsOf(history: History, fetches: readonly Fetch[]): Fetch[] {
  const { completedAt } = history;
  const nonEmpty = fetches
    .filter(({ records }) => records.length > 0)
    .sort((a, b) => completedAt[a.op]! - completedAt[b.op]!);
  const ends: Fetch[] = [];
  let reached = Number.NEGATIVE_INFINITY;
  for (const fetch of fetches.toReversed()) {
    while (nonEmpty.length > 0 && !history.precedes(nonEmpty.at(-1)!.op, fetch.op))
      reached = Math.max(reached, nonEmpty.pop()!.records.at(-1)!.offset);
    if (fetch.records.length === 0 && reached < fetch.from) ends.push(fetch);
  }
  return ends.reverse();
}
