/** Decides which companions report a problem, so that one problem of the cluster is reported once. Pure. */
import { type Doubt, doubt, doubtRules, isSuspect } from '../../store/doubts.ts';
import type { CompanionResult, Finding, VerdictRecord } from '../../store/run-record.ts';
import { overloadIn } from '../../store/run-summary.ts';
import { totalOf } from '../../store/stored-runs.ts';
import type { RunOutcome } from '../check-run.ts';
import { evidenceOf } from '../verdict/finding-kinds.ts';
import { checkedIn } from '../verdict/promises.ts';

const isViolated = ({ verdict, excuse }: Finding): boolean => verdict === 'violation' || excuse !== undefined;

/** Whether a companion's verdict has a violation, a suspect or a blind spot that the reported ones do not explain. */
export function hasOwnProblem(verdict: VerdictRecord, reported: readonly VerdictRecord[]): boolean {
  const ofCluster = reported
    .flatMap(({ findings }) => findings)
    .filter((finding) => isViolated(finding) && evidenceOf(finding.checker) !== 'history');
  const isNew = (finding: Finding): boolean => !ofCluster.some(({ checker }) => checker === finding.checker);
  if (verdict.findings.filter(isViolated).some(isNew)) return true;
  if (overloadIn(verdict).overload !== undefined) return false;

  const known = reported.flatMap(({ doubts }) => doubts);
  const followsOutage = ({ kind }: Doubt): boolean => doubtRules[kind].followsOutage === true;
  // A run that ends early leaves the same gaps as an outage.
  const hasOutage =
    ofCluster.length > 0 || known.some((one) => (isSuspect(one) && followsOutage(one)) || one.kind === 'incomplete');
  const isKnown = (one: Doubt): boolean =>
    known.some(({ kind }) => kind === one.kind) || (hasOutage && followsOutage(one));
  return verdict.doubts.some((one) => one.class !== 'thin' && !isKnown(one));
}

/** What the main run's record says about a companion. */
export function companionResult({ record, verdict }: RunOutcome, isOwn: boolean): CompanionResult {
  const isSelfContained =
    isOwn || (verdict.verdict !== 'violation' && verdict.doubts.every((one) => one.class === 'thin'));
  const { overload } = overloadIn(verdict);
  const shared =
    overload === undefined
      ? doubt('cut-short', `another workload in its cluster reports the same: ${verdict.why}`)
      : doubt('overload', overload);
  return {
    workload: record.workload,
    ...(isSelfContained
      ? { verdict: verdict.verdict, why: verdict.why, doubts: verdict.doubts }
      : { verdict: 'undecided', why: shared.what, doubts: [shared] }),
    checked: checkedIn(verdict, totalOf(record).ok),
    situations: verdict.reached?.situations ?? {},
  };
}
