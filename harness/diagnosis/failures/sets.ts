import { type History, OK } from '../../../checkers/history/history.ts';
import type { Value } from '../../../checkers/history/operation.ts';
import { canonical } from '../../../checkers/history/tables/values.ts';
import { same } from '../../../checkers/models/value.ts';
import { formatValue } from '../describe-value.ts';
import type { Failure } from '../failure.ts';
import { inputOf } from '../history-columns.ts';
import {
  atNode,
  buildFailure,
  type CitedOperation,
  counted,
  earliest,
  type FailureDraft,
  inFigures,
  ofObject,
} from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { fieldsOf } from './fields.ts';
import { firstFailure } from './first-failure.ts';
import { elementsOf, firstDisappearance, isRead, LastReads } from './last-reads.ts';
import { lostAdditions, undelivered } from './undelivered.ts';

/** Explains a finding of `set-full`. */
export const setFailure = (evidence: Evidence): Failure | undefined =>
  firstFailure([lost(evidence), phantom(evidence), duplicated(evidence), stale(evidence)]);

/** Explains a finding of `broadcast` or `g-set`. A wrong value comes first, because an altered element is also missing. */
export const gossipFailure = (evidence: Evidence): Failure | undefined =>
  phantom(evidence) ?? undelivered(evidence) ?? setFailure(evidence);

function lost(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const missed = lostAdditions(evidence);
  if (missed.length === 0) return undefined;
  const last = new LastReads(history, missed);
  const lostAdds = missed.filter((add) => last.isLost(add));
  if (lostAdds.length === 0) return stale(evidence) ?? laggingReads(evidence, last.readsMissing(missed));
  const loss = lostWrites(history, lostAdds);
  const first = firstDisappearance(history, loss.affected);
  if (first === undefined) return buildFailure(history, { ...loss, culprit: loss.affected[0] });
  const { add, seen } = first;
  const [read = first.missed] = fieldsOf(evidence.finding.details).allowsStaleReads ? last.readsMissing([add]) : [];
  const element = inputOf(history, add);
  return buildFailure(history, {
    ...loss,
    since: seen,
    isFirst: history.phase(read) !== 'final',
    culprit: readMissing(read, elementsOf(history, read), element),
    causes: [add],
    witnesses: [{ op: seen, answer: `contains ${formatValue(element)}` }],
  });
}

/** Reports reads as stale if the element that they miss survived on other nodes. */
function laggingReads({ history }: Evidence, reads: readonly number[]): Failure | undefined {
  const culprit = earliest(history, reads);
  if (culprit === undefined) return undefined;
  const add = addBefore(history, culprit);
  const element = add === undefined ? undefined : missing(history, add, culprit);
  return staleRead(history, reads, {
    culprit: element === undefined ? culprit : readMissing(culprit, elementsOf(history, culprit), element),
    causes: [add],
  });
}

/** Reports the acknowledged lost writes or, if there are none, the indeterminate ones that a read had observed. */
export function lostWrites(history: History, lost: readonly number[]) {
  const acknowledged = lost.filter((op) => history.outcome[op] === OK);
  const affected = acknowledged.length > 0 ? acknowledged : lost;
  const [one, many, after] =
    acknowledged.length > 0
      ? ['An acknowledged write', 'acknowledged writes', '']
      : ['A write', 'writes', ' after reads had returned '];
  const headline =
    affected.length === 1
      ? `${one}${ofObject(history, affected)} was lost${after && `${after}it`}`
      : `${inFigures(affected.length)} ${many} were lost${after && `${after}them`}`;
  return { kind: 'lost write', headline, what: 'lost writes', affected, isFirst: true };
}

const readMissing = (op: number, elements: readonly Value[], element: Value): CitedOperation => ({
  op,
  answer: `${counted(elements.length, 'element')}, ${formatValue(element)} is missing`,
});

function stale(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const affected = evidence.affected('stale');
  const culprit = earliest(history, affected);
  if (culprit === undefined) return undefined;
  const examples = [...evidence.examples('stale').map(({ operations }) => operations), evidence.cited];
  const known = examples.find((operations) => operations.at(-1) === culprit)?.[0] ?? addBefore(history, culprit);
  const element = known === undefined ? undefined : missing(history, known, culprit);
  return staleRead(history, affected, {
    culprit: element === undefined ? culprit : readMissing(culprit, elementsOf(history, culprit), element),
    causes: [known],
  });
}

const staleRead = (
  history: History,
  affected: readonly number[],
  counterexample: Pick<FailureDraft, 'culprit' | 'causes'>,
): Failure =>
  buildFailure(history, {
    kind: 'stale read',
    headline: staleReadsHeadline(history, affected),
    what: 'stale reads',
    affected,
    ...counterexample,
  });

/** The last addition that was acknowledged before a read and is missing from it. */
function addBefore(history: History, read: number): number | undefined {
  const elements = new Set(elementsOf(history, read).map(canonical));
  for (let op = read - 1; op >= 0; op--) {
    const isKnown =
      history.key[op] === history.key[read] &&
      history.f[op] !== history.f[read] &&
      history.outcome[op] === OK &&
      history.precedes(op, read);
    if (isKnown && !elements.has(canonical(inputOf(history, op)))) return op;
  }
  return undefined;
}

export const staleReadsHeadline = (history: History, affected: readonly number[]): string =>
  `${affected.length === 1 ? 'Stale read' : `${inFigures(affected.length)} stale reads`}${atNode(history, affected)}`;

/** An element that `known` added or read, and that the later `read` misses. */
function missing(history: History, known: number, read: number): Value | undefined {
  const elements = elementsOf(history, read);
  const expected = history.f[known] === history.f[read] ? elementsOf(history, known) : [inputOf(history, known)];
  return expected.find((element) => !elements.some((each) => same(each, element)));
}

function phantom(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const failed = evidence.affected('phantom');
  const affected = failed.length > 0 ? failed : evidence.affected('unexpected');
  if (affected.length === 0) return undefined;
  const [example] = evidence.examples(failed.length > 0 ? 'phantom' : 'unexpected');
  // An example is in history order, and the read may have started before the addition.
  const cited = example?.operations ?? affected.slice(0, 1);
  const read = cited.find((op) => isRead(history, op));
  const add = cited.find((op) => !isRead(history, op));
  const element = example?.fields.element;
  if (failed.length === 0 || add === undefined) {
    return buildFailure(history, {
      kind: 'phantom value',
      headline: phantomHeadline(affected.length),
      what: 'reads of unwritten values',
      affected,
      culprit: read === undefined || element === undefined ? read : { op: read, answer: `contains ${element}` },
      witnesses: [add],
    });
  }
  const answer = `contains ${formatValue(inputOf(history, add))}`;
  return buildFailure(history, {
    ...failedWritesTookEffect(affected.length),
    affected,
    culprit: read === undefined ? add : { op: read, answer },
    causes: [add],
  });
}

export const failedWritesTookEffect = (count: number) => ({
  kind: 'failed write took effect',
  headline: count === 1 ? 'A failed write took effect' : `${inFigures(count)} failed writes took effect`,
  what: 'failed writes that took effect',
});

export const phantomHeadline = (count: number): string =>
  count === 1
    ? 'A read returned a value that was never written'
    : `${inFigures(count)} reads returned values that were never written`;

function duplicated(evidence: Evidence): Failure | undefined {
  const affected = evidence.affected('duplicated');
  if (affected.length === 0) return undefined;
  return buildFailure(evidence.history, {
    kind: 'duplicate write',
    headline: `${counted(affected.length, 'element')} appeared twice in a set`,
    what: 'reads with a duplicate element',
    affected,
    culprit: affected[0],
  });
}
