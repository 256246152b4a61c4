import { FAILED, type History, OK } from '../../../checkers/history/history.ts';
import { ownerOf, requestField, resultOf, tokenOf } from '../../../checkers/properties/locks/lock-operations.ts';
import type { Failure } from '../failure.ts';
import { buildFailure, type CitedOperation, ofObject, withCount } from './build-failure.ts';
import type { Evidence } from './evidence.ts';

/** Explains a finding of `definite-hold`: a lock was granted while another client held it. */
export function lockFailure(evidence: Evidence): Failure | undefined {
  const { history, focus } = evidence;
  const affected = evidence.affected('overlap');
  if (affected.length === 0) return undefined;
  const { second, first } =
    focus !== undefined && affected.includes(focus) ? grantBefore(history, focus) : citedGrants(evidence);
  if (second === undefined) return undefined;
  const lock = ofObject(history, affected).replace(' of', '');
  const revived = first === undefined ? undefined : renewedAfter(history, first, second);
  return buildFailure(history, {
    kind: 'lock held twice',
    headline: withCount(`Two clients held ${lock === '' ? 'the same lock' : `lock${lock}`}`, affected.length),
    what: 'grants of held locks',
    moment: 'granted',
    affected,
    culprit: withToken(history, revived ?? second),
    causes: [
      ...(revived === undefined ? [] : [withToken(history, second)]),
      ...(first === undefined ? [] : usesBetween(history, first, second).map((op) => withToken(history, op))),
    ],
    witnesses: first === undefined ? [] : [withToken(history, first)],
  });
}

interface Grants {
  readonly first: number | undefined;
  readonly second: number | undefined;
}

function citedGrants(evidence: Evidence): Grants {
  const { completedAt } = evidence.history;
  const grants = evidence.examples('overlap')[0]?.operations ?? evidence.cited;
  const [first, second] = grants.toSorted((a, b) => completedAt[a]! - completedAt[b]!);
  return { first, second };
}

/** Finds the last grant to another owner that completed before `second` and whose owner had not requested a release. */
function grantBefore(history: History, second: number): Grants {
  const owner = ownerOf(history, second);
  const released = new Set<string>();
  for (let op = second + countInvokedDuring(history, second); op >= 0; op--) {
    if (history.key[op] !== history.key[second] || history.outcome[op] === FAILED) continue;
    const f = history.names.get(history.f[op]!);
    const name = ownerOf(history, op);
    if (f === 'release') released.add(name);
    const isEarlier = history.completedAt[op]! < history.completedAt[second]!;
    if (f === 'acquire' && name !== owner && isEarlier && succeeded(history, op) && !released.has(name)) {
      return { first: op, second };
    }
  }
  return { first: undefined, second };
}

function countInvokedDuring(history: History, op: number): number {
  let count = 0;
  while (op + count + 1 < history.length && history.invokedAt[op + count + 1]! < history.completedAt[op]!) count++;
  return count;
}

/** The last renewals and releases between the two grants. They show who held the lock, and why it became free. */
function usesBetween(history: History, first: number, second: number): number[] {
  const found: number[] = [];
  for (let op = first + 1; op < history.length && history.invokedAt[op]! < history.completedAt[second]!; op++) {
    const f = history.names.get(history.f[op]!);
    const isUse = (f === 'release' || f === 'renew') && history.completedAt[op]! > history.completedAt[first]!;
    if (isUse && history.key[op] === history.key[first] && succeeded(history, op)) found.push(op);
  }
  return found.slice(-3);
}

/**
 * Finds a renewal that the first client was granted after its lease had expired and the lock had been reassigned. If
 * there is one, it is the culprit rather than the second grant.
 */
function renewedAfter(history: History, first: number, second: number): number | undefined {
  const owner = ownerOf(history, first);
  const ttlMs = requestField(history, first, 'ttlMs');
  if (typeof ttlMs !== 'number') return undefined;
  const grantedNs = history.completedNs[second]!;
  let leaseEndNs = history.invokedNs[first]! + ttlMs * 1e6;
  for (let op = first + 1; op < history.length; op++) {
    if (history.key[op] !== history.key[first] || history.names.get(history.f[op]!) !== 'renew') continue;
    if (!succeeded(history, op) || ownerOf(history, op) !== owner) continue;
    if (history.invokedNs[op]! > grantedNs) return leaseEndNs < grantedNs ? op : undefined;
    leaseEndNs = history.invokedNs[op]! + ttlMs * 1e6;
  }
  return undefined;
}

const succeeded = (history: History, op: number): boolean =>
  history.outcome[op] === OK && resultOf(history, op) !== false && resultOf(history, op) !== null;

/** Adds the fencing token to the description of a lock operation. */
function withToken(history: History, op: number): CitedOperation {
  if (!succeeded(history, op)) return op;
  const isGrant = history.names.get(history.f[op]!) === 'acquire';
  const token = tokenOf(isGrant ? resultOf(history, op) : requestField(history, op, 'token'));
  if (token === undefined) return op;
  return { op, answer: isGrant ? `granted, token ${token}` : `ok, with token ${token}` };
}
