import { ABSENT, OK } from '../../../checkers/history/history.ts';
import { tokenOrder } from '../../../checkers/properties/locks/token-order.ts';
import { findingRecord } from '../../store/run-record.ts';
import type { Failure } from '../failure.ts';
import { cellOf, operationName } from '../history-columns.ts';
import { buildFailure, earliest, ofObject } from './build-failure.ts';
import { choiceFailure } from './choices.ts';
import { counterFailure } from './counters.ts';
import { Evidence } from './evidence.ts';
import { explanationOf } from './first-explanation.ts';
import { leaseEnd, usesBefore } from './locks.ts';
import { findConflict, findSource } from './overwrite.ts';
import { propertyFailure } from './properties.ts';
import { modelOf, recheckLimits } from './recheck.ts';
import { registerFailure } from './registers.ts';
import { isolationFailure } from './transactions.ts';

/** Explains a linearizability violation of any model. */
export function objectFailure(evidence: Evidence): Failure | undefined {
  const model = modelOf(evidence.finding.checker);
  if (model?.cell !== undefined) return registerFailure(evidence) ?? unexplained(evidence);
  if (model?.name === 'counter') return counterFailure(evidence);
  if (model?.name === 'write-once') return choiceFailure(evidence) ?? unexplained(evidence);
  if (model?.name === 'fenced-mutex') return tokenFailure(evidence) ?? unexplained(evidence);
  return (model?.name === 'multi-register' ? isolationFailure(evidence) : undefined) ?? unexplained(evidence);
}

/** A grant is also illegal if the lock was free and only its token is wrong. */
function tokenFailure({ history, unexplained }: Evidence): Failure | undefined {
  const evidence = new Evidence(findingRecord(tokenOrder().check(history, recheckLimits)), history);
  const first = earliest(history, unexplained);
  const isFirst = evidence.found().some(({ affected }) => affected.some((op) => op === first));
  return isFirst ? propertyFailure(evidence) : undefined;
}

interface Description {
  readonly kind: string;
  readonly headline: string;
}

/** Descriptions of lock operations that were wrongly granted or refused. */
const locks: Readonly<Record<string, { readonly granted: Description; readonly refused: Description }>> = {
  acquire: {
    granted: { kind: 'lock held twice', headline: 'Two clients held lock' },
    refused: { kind: 'free lock refused', headline: 'A client was refused the free lock' },
  },
  release: {
    granted: { kind: 'lock held twice', headline: 'A release without the current grant freed lock' },
    refused: { kind: 'lock lost', headline: 'The holder could not release lock' },
  },
  renew: {
    granted: { kind: 'lock held twice', headline: 'Two clients held lock' },
    refused: { kind: 'lock lost', headline: 'The holder could not renew lock' },
  },
};

/** The fallback: reports the first operation that cannot be linearized in each violated object. */
function unexplained(evidence: Evidence): Failure | undefined {
  const { history, finding } = evidence;
  const isCustomModel = modelOf(finding.checker) === undefined;
  // A user's model cannot be run again, so only the stored explanations are available.
  const candidates = isCustomModel ? evidence.explained().map(({ operation }) => operation) : evidence.unexplained;
  const culprit = earliest(history, candidates) ?? evidence.cited.at(-1);
  if (culprit === undefined) return undefined;
  const explanation = explanationOf(evidence, culprit);
  const f = operationName(history, culprit);
  const isLock = finding.checker.endsWith('mutex');
  const { kind, headline } = (isLock ? describeLockFailure : describeGenericFailure)(evidence, culprit, f);
  // For a user-defined model, only the model's own reason can explain the violation.
  const answer = isCustomModel ? explanation?.refusal : undefined;
  const affected = [...new Set([culprit, ...evidence.affected('unexplained')])].sort((a, b) => a - b);
  const involved = explanation?.involved ?? (evidence.cited.includes(culprit) ? evidence.cited : []);
  const source = modelOf(finding.checker)?.cell === undefined ? undefined : findSource(history, culprit);
  const others = involved.filter((op) => op !== culprit && op !== source);
  const causes = source === undefined ? others.slice(-5) : [...others.slice(-4), source];
  const uses = f === 'acquire' && kind === 'lock held twice' ? usesBefore(history, culprit) : [];
  const failure = buildFailure(history, {
    kind,
    headline: affected.length === 1 ? headline : `${headline} (${affected.length} keys fail)`,
    what: 'non-linearizable operations',
    affected,
    culprit: answer === undefined ? culprit : { op: culprit, answer },
    causes,
    witnesses: uses,
    conflicting: source === undefined ? undefined : findConflict(history, source, culprit),
  });
  return isLock ? { ...failure, events: leaseEnd(history, others) } : failure;
}

function describeLockFailure(evidence: Evidence, op: number, f: string): Description {
  const { history } = evidence;
  const isRefused = history.outcome[op] === OK && history.values.get(Math.max(0, cellOf(history.result, op))) === false;
  const description = locks[f]?.[isRefused && history.result[op] !== ABSENT ? 'refused' : 'granted'];
  if (description === undefined) return describeGenericFailure(evidence, op, f);
  return { ...description, headline: `${description.headline}${ofObject(history, [op]).replace(' of', '')}` };
}

const describeGenericFailure = ({ history }: Evidence, op: number, f: string): Description => ({
  kind: `unexplained ${f}`,
  headline: `No order of operations explains ${/^[aeiou]/i.test(f) ? 'an' : 'a'} ${f}${ofObject(history, [op])}`,
});
