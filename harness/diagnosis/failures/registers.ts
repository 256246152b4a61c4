import { ABSENT, FAILED, type History } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical, isList } from '../../../checkers/history/tables/values.ts';
import { defined } from '../../support/defined.ts';
import { formatValue } from '../describe-value.ts';
import type { Failure } from '../failure.ts';
import { cellOf, inputOf, operationName, outputOf } from '../history-columns.ts';
import { buildFailure, earliest, inFigures, ofKey, ofObject } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { fieldsOf } from './fields.ts';
import { firstFailure } from './first-failure.ts';
import { neverReturned } from './never-returned.ts';
import {
  findOverwrite,
  findSource,
  findWriteOfOtherType,
  isDelete,
  isValue,
  valueRead,
  valueWritten,
} from './overwrite.ts';
import { failedWritesTookEffect, lostWrites, phantomHeadline, staleReadsHeadline } from './sets.ts';

/** Explains a linearizability violation in which one operation on a register contradicts another. */
export const registerFailure = (evidence: Evidence): Failure | undefined =>
  firstFailure([lost(evidence), unwritten(evidence), stale(evidence)]);

function lost(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const loss = lostWrites(history, evidence.affected('lost'));
  const writes = new Map(loss.affected.map((write) => [history.key[write], write]));
  const lastSeen = new Map(writes);
  for (let op = 0; op < history.length; op++) {
    const write = writes.get(history.key[op]);
    if (write !== undefined && op > write && isValue(valueRead(history, op), valueWritten(history, write) ?? null))
      lastSeen.set(history.key[op], op);
  }
  const culprit = earliest(
    history,
    evidence.affected('stale').filter((op) => {
      const seen = lastSeen.get(history.key[op]);
      return seen !== undefined && history.precedes(seen, op);
    }),
  );
  if (culprit === undefined) return undefined;
  const since = lastSeen.get(history.key[culprit]);
  const causes = [writes.get(history.key[culprit])];
  const hasReturned = isDelete(history, causes[0]) && operationName(history, culprit) === 'read';
  return buildFailure(history, {
    ...loss,
    ...(hasReturned && { headline: returnedHeadline(history, culprit, loss.affected.length, 'lost writes') }),
    since,
    culprit: hasReturned ? { op: culprit, answer: afterDelete(valueRead(history, culprit) ?? null) } : culprit,
    causes,
    witnesses: [since, findSource(history, culprit)],
  });
}

const returnedHeadline = (history: History, read: number, count: number, what: string): string =>
  `The deleted key${ofKey(history, [read])} returned${count === 1 ? '' : `, among ${inFigures(count)} ${what}`}`;

const afterDelete = (found: Value): string => `${formatValue(found)}, although the key was deleted`;

function unwritten(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const reads = evidence.affected('unwritten');
  if (reads.length === 0) return undefined;
  const { culprit, others } = counterexampleOf(evidence, reads);
  const sources = failedSources(history, reads);
  const source = sources.get(culprit);
  if (source === undefined) {
    const twin = findWriteOfOtherType(history, culprit);
    return buildFailure(history, {
      kind: 'phantom value',
      headline: phantomHeadline(reads.length),
      what: 'reads of unwritten values',
      affected: reads,
      culprit,
      causes: [...others, twin],
      ...(twin !== undefined && { remarks: [describeTypes(history, culprit, twin)] }),
    });
  }
  const affected = [...new Set(sources.values())].sort((a, b) => a - b);
  return buildFailure(history, { ...failedWritesTookEffect(affected.length), affected, culprit, causes: [source] });
}

function describeTypes(history: History, read: number, write: number): string {
  const [found, written] = [valueRead(history, read), valueWritten(history, write)].map((one) =>
    formatValue(one ?? null),
  );
  return `${found} was read and ${written} was written, but values of different types are never equal.`;
}

/** Maps each read to the failed write or refused compare-and-set that carried its value. */
function failedSources(history: History, reads: readonly number[]): ReadonlyMap<number, number> {
  const sources = new Map<string, number>();
  const nameOf = (op: number, value: Value): string => `${history.key[op]} ${canonical(value)}`;
  for (let op = 0; op < history.length; op++) {
    if (history.input[op] === ABSENT) continue;
    const isRefused = history.result[op] !== ABSENT && history.values.get(cellOf(history.result, op)) === false;
    if (history.outcome[op] !== FAILED && !isRefused) continue;
    const input = inputOf(history, op);
    const written = operationName(history, op) === 'cas' && isList(input) ? (input[1] ?? null) : input;
    sources.set(nameOf(op, written), op);
  }
  const found = reads.map((read) => [read, sources.get(nameOf(read, outputOf(history, read)))] as const);
  return new Map(found.filter((entry): entry is readonly [number, number] => entry[1] !== undefined));
}

function stale(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const all = evidence.affected('stale');
  const read = history.names.find('read');
  const reads = all.filter((op) => history.f[op] === read);
  const affected = reads.length > 0 ? reads : all;
  if (affected.length === 0) return undefined;
  const { culprit, others } = counterexampleOf(evidence, affected);
  const isRead = reads.length > 0;
  const updates = affected.length === 1 ? 'An update was lost' : `${inFigures(affected.length)} updates were lost`;
  const newer = findOverwrite(history, culprit);
  const found = history.output[culprit] === ABSENT ? null : outputOf(history, culprit);
  const hasReturned = isRead && (isDelete(history, newer?.cause) || isDelete(history, newer?.write));
  const overwritten = newer && `${formatValue(found)}, already overwritten by ${formatValue(newer.by)}`;
  const answer = hasReturned ? afterDelete(found) : overwritten;
  const isLoss =
    isRead &&
    !hasReturned &&
    newer !== undefined &&
    evidence.affected('lost').length === 0 &&
    neverReturned(history, culprit, newer);
  const ofReads = isLoss ? lossHeadline(history, culprit, affected.length) : staleReadsHeadline(history, affected);
  const usual = isRead ? ofReads : updates;
  return buildFailure(history, {
    // Only final reads give the kind `lost write`. Kept findings match by kind, so it must not depend on a crash.
    kind: isRead ? 'stale read' : 'lost update',
    headline: hasReturned ? returnedHeadline(history, culprit, affected.length, 'stale reads') : usual,
    what: isLoss ? 'reads of older values' : isRead ? 'stale reads' : 'lost updates',
    ...(isLoss && { remarks: [`No later operation saw ${formatValue(newer.by)}.`] }),
    affected,
    // If only final reads count, the replica may have fallen behind at any time.
    since: fieldsOf(evidence.finding.details).ignoresLoadReads ? 0 : newer?.cause,
    culprit: isRead && answer !== undefined ? { op: culprit, answer } : culprit,
    causes: newer === undefined ? others.filter((op) => history.precedes(op, culprit)) : [newer.cause],
    witnesses: [...(newer === undefined ? others : [newer.witness, newer.write]), findSource(history, culprit)],
  });
}

const lossHeadline = (history: History, read: number, count: number): string =>
  `A write${ofObject(history, [read])} was lost${count === 1 ? '' : `, among ${inFigures(count)} reads of older values`}`;

/** The first of the operations, and those that contradict it. */
function counterexampleOf(
  evidence: Evidence,
  affected: readonly number[],
): { culprit: number; others: readonly number[] } {
  const culprit = defined(earliest(evidence.history, affected), 'some operation is affected');
  const involved = evidence.explained().find(({ operation }) => operation === culprit)?.involved ?? [];
  return { culprit, others: involved.filter((op) => op !== culprit) };
}
