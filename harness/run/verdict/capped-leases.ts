/** A service that ends long leases early even without a fault may have a cap that its system file does not declare. */
import { resultOf } from '../../../checkers/properties/locks/lock-operations.ts';
import type { Finding } from '../../store/run-record.ts';
import { counted, seconds } from '../../support/format.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import { type Grant, maxLengthNs, shortenedLeases } from '../../workloads/grants.ts';
import { hasPrefix, longPrefix } from '../../workloads/lease-moves.ts';
import { excusing } from './conclude.ts';
import { violationWithout } from './disputed-keys.ts';
import { phaseOf, type RecordedRun } from './recorded-run.ts';

/** Leases that end early only during faults were lost, and their violation stays. */
export function unlessCapped(recordedRun: RecordedRun, findings: readonly Finding[]): readonly Finding[] {
  const { history, observations } = recordedRun;
  if (!observations.guarantees.mayCapLeases || findings.every(({ verdict }) => verdict !== 'violation'))
    return findings;
  const capped = shortenedLeases(history).filter((grant) => !endedInFault(recordedRun, grant));
  if (capped.length === 0) return findings;
  const capNs = Math.min(...capped.map((grant) => maxLengthNs(history, grant)));
  const remedy = `if the service caps its leases, declare that, as in leases: { max: ${Math.max(1, Math.floor(capNs / nsPerSecond))}s }`;
  const cause = `${counted(capped.length, 'long lease')} ended early without a fault, one within ${seconds(capNs)} (${remedy})`;
  const long = { has: (op: number) => hasPrefix(history.operation(op).key, longPrefix) };
  return findings.flatMap((finding) =>
    finding.verdict === 'violation'
      ? (violationWithout(long, finding, recordedRun) ?? excusing(cause, [finding]))
      : finding,
  );
}

/** Whether a fault was active between the last proof that the lease lasted and the next grant. */
function endedInFault(
  { history, run, schedule }: RecordedRun,
  { acquire, rivals, successor = acquire }: Grant,
): boolean {
  const refusal = rivals.findLast((op) => resultOf(history, op) === false && history.precedes(op, successor));
  const beganNs = phaseOf(run, 'load')?.fromNs ?? 0;
  const fromMs = (history.operation(refusal ?? acquire).invokedNs - beganNs) / nsPerMs;
  const toMs = (history.operation(successor).completedNs - beganNs) / nsPerMs;
  return (schedule?.actions ?? []).some(({ atMs, untilMs }) => atMs < toMs && untilMs > fromMs);
}
