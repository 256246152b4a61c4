import { ABSENT, FAILED, type History } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical, isList } from '../../../checkers/history/tables/values.ts';
import { same } from '../../../checkers/models/value.ts';
import type { Failure } from '../failure.ts';
import { buildFailure, formatValue, inFigures } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { MajorityCrashes } from './majority-crashes.ts';
import { findOverwrite, findOverwrittenSwap, findSourceSwap, valueRead } from './overwrite.ts';
import { failedWritesTookEffect, lostWrites, phantomHeadline, staleReadsHeadline } from './sets.ts';

/** Explains a linearizability violation in which one operation on a register contradicts another. */
export function registerFailure(evidence: Evidence): Failure | undefined {
  const named = new Set(evidence.cited);
  const isAboutStale = evidence.affected('stale').some((op) => named.has(op));
  return (
    lost(evidence) ??
    lostInCrash(evidence) ??
    (isAboutStale ? stale(evidence) : (unwritten(evidence) ?? stale(evidence)))
  );
}

function lost(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const loss = lostWrites(history, evidence.affected('lost'));
  const write = loss.affected.find((op) => op === evidence.focus) ?? loss.affected[0];
  if (write === undefined) return undefined;
  const isOnKey = (op: number): boolean => history.key[op] === history.key[write];
  const culprit = evidence.affected('stale').findLast(isOnKey);
  const witnesses = culprit === undefined ? [] : [findSourceSwap(history, culprit)];
  return buildFailure(history, { ...loss, culprit, causes: [write], witnesses });
}

/** A later write hides a loss from the final reads. It still shows if most nodes had an older value after a crash. */
function lostInCrash(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const crashes = new MajorityCrashes(history);
  if (!crashes.any) return undefined;
  const wrong = [...evidence.affected('stale'), ...evidence.affected('unexplained')];
  const losses = [...Map.groupBy(wrong, (op) => history.key[op]).values()].flatMap((stale) => {
    const read = stale[0]!;
    const involved = evidence.explained().find(({ operation }) => operation === read)?.involved ?? [];
    const overwrite = findOverwrite(history, read) ?? findOverwrittenSwap(history, read, involved);
    if (overwrite?.write === undefined) return [];
    const restartNs = crashes.restartBetween(overwrite.cause, read);
    const isMajority = 2 * new Set(stale.map((op) => history.node(op))).size > crashes.nodes.length;
    if (restartNs === undefined || !isMajority) return [];
    const hasSurvived = history.key.some((key, op) => {
      const value =
        key === history.key[read] && history.completedNs[op]! > restartNs ? valueRead(history, op) : undefined;
      return value !== undefined && same(value, overwrite.by);
    });
    return hasSurvived ? [] : [{ ...overwrite, write: overwrite.write, read }];
  });
  const loss = lostWrites(
    history,
    losses.map(({ write }) => write).sort((a, b) => a - b),
  );
  const shown = loss.affected.find((op) => op === evidence.focus) ?? loss.affected[0];
  const example = losses.find(({ write }) => write === shown);
  if (example === undefined) return undefined;
  const { read, write, cause, witness } = example;
  return buildFailure(history, { ...loss, culprit: read, causes: [write], witnesses: [cause, witness] });
}

function unwritten(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const reads = evidence.affected('unwritten');
  if (reads.length === 0) return undefined;
  const { culprit, others } = counterexampleOf(evidence, reads);
  const sources = failedSources(history, reads);
  const source = sources.get(culprit);
  if (source === undefined) {
    return buildFailure(history, {
      kind: 'phantom value',
      headline: phantomHeadline(reads.length),
      what: 'reads of unwritten values',
      moment: 'answered',
      affected: reads,
      culprit,
      causes: others,
    });
  }
  const affected = [...new Set(sources.values())].sort((a, b) => a - b);
  return buildFailure(history, { ...failedWritesTookEffect(affected.length), affected, culprit, causes: [source] });
}

/** Maps each read to the failed write or refused compare-and-set that carried its value. */
function failedSources(history: History, reads: readonly number[]): ReadonlyMap<number, number> {
  const sources = new Map<string, number>();
  const nameOf = (op: number, value: Value): string => `${history.key[op]} ${canonical(value)}`;
  for (let op = 0; op < history.length; op++) {
    if (history.input[op] === ABSENT) continue;
    const isRefused = history.result[op] !== ABSENT && history.values.get(history.result[op]!) === false;
    if (history.outcome[op] !== FAILED && !isRefused) continue;
    const input = history.values.get(history.input[op]!);
    const written = history.names.get(history.f[op]!) === 'cas' && isList(input) ? (input[1] ?? null) : input;
    sources.set(nameOf(op, written), op);
  }
  const found = reads.map(
    (read) => [read, sources.get(nameOf(read, history.values.get(history.output[read]!)))] as const,
  );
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
  const found = history.output[culprit]! === ABSENT ? null : history.values.get(history.output[culprit]!);
  const answer = newer && `${formatValue(found)}, already overwritten by ${formatValue(newer.by)}`;
  return buildFailure(history, {
    kind: isRead ? 'stale read' : 'lost update',
    headline: isRead ? staleReadsHeadline(history, affected) : updates,
    what: isRead ? 'stale reads' : 'lost updates',
    moment: 'answered',
    affected,
    culprit: isRead && answer !== undefined ? { op: culprit, answer } : culprit,
    causes: newer === undefined ? others.filter((op) => history.precedes(op, culprit)) : [newer.cause],
    witnesses: [...(newer === undefined ? others : [newer.witness, newer.write]), findSourceSwap(history, culprit)],
  });
}

/** Picks the culprit, preferring the one in the checker's explanation, and the operations that contradict it. */
function counterexampleOf(
  evidence: Evidence,
  affected: readonly number[],
): { culprit: number; others: readonly number[] } {
  const all = new Set(affected);
  const named = new Set(evidence.cited);
  const explained = evidence.explained().filter(({ operation }) => all.has(operation));
  const { focus } = evidence;
  if (focus !== undefined && all.has(focus)) return { culprit: focus, others: [] };
  const explanation = explained.find(({ operation }) => named.has(operation)) ?? explained[0];
  const culprit = explanation?.operation ?? affected[0]!;
  return { culprit, others: (explanation?.involved ?? []).filter((op) => op !== culprit) };
}
