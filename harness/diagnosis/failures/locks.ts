import { FAILED, type History } from '../../../checkers/history/history.ts';
import { ownerOf, requestField, resultOf, tokenOf } from '../../../checkers/properties/locks/lock-operations.ts';
import type { StoryLine } from '../../store/diagnosis.ts';
import { describeResponse } from '../describe-operation.ts';
import type { Failure } from '../failure.ts';
import { formatTime } from '../grammar.ts';
import { cellOf, completesBefore, operationName, startsBeforeEnd } from '../history-columns.ts';
import { buildFailure, type CitedOperation, earliest, ofObject, withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';
import { succeeded, usesBetween } from './lock-uses.ts';

/** Explains a finding of `definite-hold`: a lock was granted while another client held it. */
export function lockFailure(evidence: Evidence): Failure | undefined {
  const { history } = evidence;
  const affected = evidence.affected('overlap');
  const overlap = earliest(history, affected);
  if (overlap === undefined) return undefined;
  const { second, first } = firstGrants(evidence, overlap);
  if (second === undefined) return undefined;
  const lock = ofObject(history, affected).replace(' of', '');
  const revived = first === undefined ? undefined : renewedAfter(history, first, second);
  const uses = first === undefined ? [] : usesBetween(history, first, second);
  const failure = buildFailure(history, {
    kind: 'lock held twice',
    headline: withCount(`Two clients held ${lock === '' ? 'the same lock' : `lock${lock}`}`, affected.length),
    what: 'grants of held locks',
    affected,
    culprit: withToken(history, revived ?? second),
    causes: [
      ...(revived === undefined ? [] : [withToken(history, second)]),
      ...uses.map((op) => citeUse(history, op, first ?? second)),
    ],
    witnesses: first === undefined ? [] : [withToken(history, first)],
  });
  return {
    ...failure,
    events: first === undefined ? [] : leaseEnd(history, [first, ...uses.filter((op) => history.precedes(first, op))]),
  };
}

interface Grants {
  readonly first: number | undefined;
  readonly second: number | undefined;
}

function firstGrants(evidence: Evidence, overlap: number): Grants {
  const { completedAt } = evidence.history;
  const examples = [...evidence.examples('overlap').map(({ operations }) => operations), evidence.cited];
  const grants = examples.find((operations) => operations.includes(overlap));
  if (grants === undefined) return grantBefore(evidence.history, overlap);
  const [first, second] = grants.toSorted((a, b) => cellOf(completedAt, a) - cellOf(completedAt, b));
  return { first, second };
}

/** When the last lease that these operations obtained was due to end, counted from the request unless it waited. */
export function leaseEnd(history: History, operations: readonly number[]): StoryLine[] {
  const granted = operations.filter((op) => succeeded(history, op)).sort((a, b) => a - b);
  const grant = granted.findLast((op) => operationName(history, op) === 'acquire');
  const ttlMs = grant === undefined ? undefined : requestField(history, grant, 'ttlMs');
  if (!history.timed || grant === undefined || typeof ttlMs !== 'number') return [];
  const last = granted.findLast((op) => ownerOf(history, op) === ownerOf(history, grant)) ?? grant;
  if (operationName(history, last) === 'release') return [];
  const mayWait = requestField(history, last, 'waitMs') !== undefined;
  const isFromGrant = mayWait && requestField(history, last, 'startsAt') === 'grant';
  const fromNs = cellOf(isFromGrant ? history.completedNs : history.invokedNs, last);
  const text = `the lease of ${ttlMs / 1000} s, ${isFromGrant ? 'granted' : 'requested'} at ${formatTime(fromNs)}, is due to end`;
  return [{ atNs: fromNs + ttlMs * 1e6, text }];
}

/** Finds the last grant to another owner that completed before `second` and whose owner had not requested a release. */
function grantBefore(history: History, second: number): Grants {
  const owner = ownerOf(history, second);
  const released = new Set<string>();
  for (let op = second + countInvokedDuring(history, second); op >= 0; op--) {
    if (history.key[op] !== history.key[second] || history.outcome[op] === FAILED) continue;
    const f = operationName(history, op);
    const name = ownerOf(history, op);
    if (f === 'release') released.add(name);
    const isEarlier = completesBefore(history, op, second);
    if (f === 'acquire' && name !== owner && isEarlier && succeeded(history, op) && !released.has(name)) {
      return { first: op, second };
    }
  }
  return { first: undefined, second };
}

function countInvokedDuring(history: History, op: number): number {
  let count = 0;
  while (op + count + 1 < history.length && startsBeforeEnd(history, op + count + 1, op)) count++;
  return count;
}

/** The releases and renewals that may have taken effect between a wrong grant and the one before it. */
export function usesBefore(history: History, grant: number): CitedOperation[] {
  const { first } = grantBefore(history, grant);
  return first === undefined ? [] : usesBetween(history, first, grant).map((op) => citeUse(history, op, first));
}

/** A story has the time of the response, which hides that a request was already on its way at the first grant. */
function citeUse(history: History, op: number, first: number): CitedOperation {
  const cited = withToken(history, op);
  if (!succeeded(history, op) || history.precedes(first, op)) return cited;
  const answer = typeof cited === 'object' ? cited.answer : describeResponse(history.operation(op));
  return { op, answer: `${answer} (in progress since ${formatTime(cellOf(history.invokedNs, op))})` };
}

/**
 * Finds a renewal that the first client was granted after its lease had expired and the lock had been reassigned. If
 * there is one, it is the culprit rather than the second grant.
 */
function renewedAfter(history: History, first: number, second: number): number | undefined {
  const owner = ownerOf(history, first);
  const ttlMs = requestField(history, first, 'ttlMs');
  if (typeof ttlMs !== 'number') return undefined;
  const grantedNs = cellOf(history.completedNs, second);
  let leaseEndNs = cellOf(history.invokedNs, first) + ttlMs * 1e6;
  for (let op = first + 1; op < history.length; op++) {
    if (history.key[op] !== history.key[first] || operationName(history, op) !== 'renew') continue;
    if (!succeeded(history, op) || ownerOf(history, op) !== owner) continue;
    if (cellOf(history.invokedNs, op) > grantedNs) return leaseEndNs < grantedNs ? op : undefined;
    leaseEndNs = cellOf(history.invokedNs, op) + ttlMs * 1e6;
  }
  return undefined;
}

/** Adds the fencing token to the description of a lock operation. */
function withToken(history: History, op: number): CitedOperation {
  if (!succeeded(history, op)) return op;
  const isGrant = operationName(history, op) === 'acquire';
  const token = tokenOf(isGrant ? resultOf(history, op) : requestField(history, op, 'token'));
  if (token === undefined) return op;
  return { op, answer: isGrant ? `granted, token ${token}` : `ok, with token ${token}` };
}
