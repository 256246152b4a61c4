/**
 * A service that silently caps a long lease looks like one that loses it. Without `leases.max`, the checkers therefore
 * rely only on the `minTtlMs` of a long lease, and this rule on the length that leases had without faults.
 */

import { judge } from '../../../checkers/checker.ts';
import { type History, UNKNOWN } from '../../../checkers/history/history.ts';
import { leaseMargin } from '../../../checkers/models/lease.ts';
import { definiteHoldOverlapGiven } from '../../../checkers/properties/locks/definite-hold.ts';
import { type Finding, findingRecord } from '../../store/run-record.ts';
import { counted, seconds } from '../../support/format.ts';
import { type Grant, grantsIn, maxLengthNs, refusalOutcome, shortenedLeases } from '../../workloads/grants.ts';
import { controlPrefix, hasPrefix } from '../../workloads/lease-moves.ts';
import { controlCount } from '../../workloads/lease-trials.ts';

const noLimits = { timeMs: Number.POSITIVE_INFINITY, memoryBytes: Number.POSITIVE_INFINITY, now: () => 0 };

interface Judged {
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
}

/** Replaces a pass of `definite-hold` among the workload's `findings` if a long lease was lost. */
export function judgeLongLeases(history: History, findings: readonly Finding[]): Judged {
  const shortened = shortenedLeases(history);
  if (shortened.length === 0) return { findings, notes: [] };
  const provenNs = provenLengthNs(history, shortened);
  const checker = definiteHoldOverlapGiven(provenNs);
  const at = findings.findIndex((one) => one.checker === checker.name && !one.own);
  if (findings[at]?.verdict === 'violation') return { findings, notes: [] };
  const [finding] = at === -1 ? [] : judge([checker], history, noLimits).map(findingRecord);
  if (finding?.verdict === 'violation')
    return {
      findings: findings.with(at, finding),
      notes: [`without faults, long leases lasted more than ${seconds(provenNs)}, so no cap explains the lost lease`],
    };
  const shortestNs = shortened.reduce((least, grant) => Math.min(least, maxLengthNs(history, grant)), Infinity);
  const checked = provenNs > 0 && at !== -1 ? `only for their first ${seconds(provenNs)}` : 'only as short ones';
  return {
    findings,
    notes: [
      `${counted(shortened.length, 'long lease')} ended early, one within ${seconds(shortestNs)}. The service may cap its leases, so long ones were checked ${checked}; declare 'leases.max' to check their full length`,
    ],
  };
}

/** A length that the service's cap exceeds, if it has one. */
function provenLengthNs(history: History, shortened: readonly Grant[]): number {
  const refusal = refusalOutcome(history);
  const controls = grantsIn(history)
    .filter(({ acquire, rivals }) => rivals.length > 0 && hasPrefix(history.operation(acquire).key, controlPrefix))
    .map((grant) => minLengthNs(history, grant, refusal));
  if (controls.length < controlCount / 2) return 0;
  // A service may delay all expiries after a restart, which would lengthen the controls but not these leases.
  const firstFaultAt = history.named[0]?.position ?? Infinity;
  const shortestNs = shortened
    .filter(({ successor }) => successor !== undefined && Number(history.completedAt[successor]) < firstFaultAt)
    .reduce((least, grant) => Math.min(least, minLengthNs(history, grant, refusal)), Math.min(...controls));
  // The more the controls differ, the further lazy expiry may have taken even the shortest beyond the cap.
  const spreadNs = Math.max(...controls) - Math.min(...controls);
  return Math.max(0, (1 - leaseMargin) * shortestNs - 2 * spreadNs);
}

/** The time from a grant to the last refusal that only its lease explains. */
function minLengthNs(history: History, { acquire, rivals, successor }: Grant, refusal: number): number {
  const end = rivals.findIndex((op) => op === successor || history.outcome[op] === UNKNOWN);
  const last = rivals.slice(0, end === -1 ? undefined : end).findLast((op) => history.outcome[op] === refusal);
  return last === undefined ? 0 : history.operation(last).invokedNs - history.operation(acquire).completedNs;
}
