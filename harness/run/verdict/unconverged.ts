/** Weak reads promise no time to converge. Without a bound, final reads that still differ may only be too early. */

import { type History, OK } from '../../../checkers/history/history.ts';
import { incidentIn } from '../../store/observations.ts';
import type { Finding } from '../../store/run-record.ts';
import { convergenceMs } from '../../workloads/lost-keys.ts';
import { hasWeakChecks } from '../../workloads/weak-reads.ts';
import { excusing } from './conclude.ts';
import { mayNeedOperator } from './declared.ts';
import { disputedKeys, lostOnAllReplicas, violationWithout } from './disputed-keys.ts';
import { type RecordedRun, whyNotRecovered } from './recorded-run.ts';

const cause = `the replicas still differed after ${convergenceMs / 1000} s or were not all read, and no 'progress.within' says how soon they must converge`;

/** Excuses the violations that rely on a final read that another node does not confirm. */
export function unlessUnconverged(
  recordedRun: RecordedRun,
  findings: readonly Finding[],
  isStillFailing = false,
): readonly Finding[] {
  const { history, run, observations, workload } = recordedRun;
  if (!hasWeakChecks(workload, run.reads) || observations.guarantees.progress !== undefined) return findings;
  const keys = disputedKeys(history);
  const reads = new Set(keys.flatMap((key) => key.reads));
  const finals = new Set([...reads].filter((op) => history.phase(op) === 'final').map((op) => history.index(op)));
  const disputed = findings.filter(({ operations }) => operations.some((index) => finals.has(index)));
  // A checker reports only its first violation, so one key could excuse all others.
  const hasWaited = incidentIn(observations, 'unconverged') !== undefined;
  const proofOf = (finding: Finding): Finding | undefined =>
    violationWithout(reads, finding, recordedRun) ??
    (hasWaited ? lostOnAllReplicas(keys, finding, recordedRun) : undefined);
  const proven = new Map(disputed.map((finding) => [finding, proofOf(finding)]));
  // These keys then have a doubt of their own. The replicas of a cluster that has not recovered had no chance to converge.
  const isUnrecovered =
    isStillFailing ||
    whyNotRecovered(observations) !== undefined ||
    (mayNeedOperator(observations) && lacksFinalReads(history));
  const unproven = hasWaited || isUnrecovered ? [] : excusing(cause, disputed);
  return [...findings.flatMap((finding) => (proven.has(finding) ? (proven.get(finding) ?? []) : finding)), ...unproven];
}

const lacksFinalReads = (history: History): boolean =>
  history.outcome.some((outcome, op) => outcome !== OK && history.phase(op) === 'final');
