/** Finds what the final fetches of a log did not show, so that a pass does not claim it. */
import type { Notes } from '../../framework/notes.ts';
import { type History, OK } from '../../history/history.ts';
import { canonical } from '../../history/tables/values.ts';
import { isFinal } from '../common/final-reads.ts';
import { finalFetchesOf } from './log-losses.ts';
import type { Fetch, LogRecords, RecordObservation } from './log-records.ts';

function firstUnfetched(records: readonly RecordObservation[], fetches: readonly Fetch[]) {
  const fetched = new Set(fetches.flatMap((fetch) => fetch.records.map(({ element }) => element)));
  return records.find(({ element }) => !fetched.has(element));
}

/** A record that was fetched only while the log was still written may have been lost afterwards. */
export function noteUnconfirmed(history: History, ofKey: string, log: LogRecords, notes: Notes): void {
  const acknowledged = log.acknowledged.filter(({ op }) => history.outcome[op] === OK);
  const record = firstUnfetched(acknowledged, finalFetchesOf(history, log.fetches, log.lastProduce).final);
  if (record === undefined) return;
  notes.add('unconfirmed', () => [
    `not checked: whether element ${record.element}${ofKey} was still in the log at the end, because no final ${log.terms.fetch} returned it`,
    record.op,
  ]);
}

/**
 * Returns why the log cannot pass if a node's last final fetch did not succeed before the node had returned every record.
 * Other incomplete readers get a note: a process may have been replaced, and a node need not be read completely.
 * `attempts` has all fetches of the log, whatever their outcome.
 */
export function checkFinalReaders(
  history: History,
  ofKey: string,
  log: LogRecords,
  attempts: readonly number[],
  notes: Notes,
): string | undefined {
  const isMarked = attempts.some((op) => history.phase(op) !== undefined);
  const readerOf = (op: number) => history.node(op) ?? history.process[op]!;
  const isLate = (op: number): boolean => (isMarked ? isFinal(history, op) : op > log.lastProduce);
  const fetchesBy = Map.groupBy(
    log.fetches.filter(({ op }) => isLate(op)),
    ({ op }) => readerOf(op),
  );
  let reason: string | undefined;
  for (const [reader, last] of new Map(attempts.filter(isLate).map((op) => [readerOf(op), op]))) {
    const hasFailed = history.outcome[last] !== OK;
    const isReplica = isMarked && typeof reader === 'string';
    const record = isReplica ? firstUnfetched(log.acknowledged, fetchesBy.get(reader) ?? []) : undefined;
    if (!hasFailed) {
      if (record !== undefined)
        notes.add('partial', () => [`not checked: whether ${reader} has element ${record.element}${ofKey}`, last]);
      continue;
    }
    const error = history.error(last);
    const failure = `did not succeed${error === undefined ? '' : ` (${canonical(error).slice(0, 80)})`}`;
    if (record === undefined) notes.add('final', () => [`a reader's last fetch${ofKey} ${failure}`, last]);
    else
      reason ??= `the last final fetch${ofKey} on ${reader}, at index ${history.index(last)}, ${failure}, so ${reader} may lack element ${record.element}`;
  }
  return reason;
}
