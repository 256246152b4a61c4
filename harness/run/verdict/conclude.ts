/** The last step of a verdict. A violation needs no coverage; a pass needs all of it. */

import type { History } from '../../../checkers/history/history.ts';
import { excused } from '../../../checkers/verdict.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { type Doubt, doubtRules } from '../../store/doubts.ts';
import { deriveDoubts } from '../../store/run-doubts.ts';
import type { Finding, RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { count } from '../../support/format.ts';
import { failedFinalOperations, finalChecker } from './final-operations.ts';
import { isWitness } from './finding-kinds.ts';
import type { RecordedRun } from './recorded-run.ts';

export function conclude(findings: readonly Finding[], coverage: readonly CoverageCheck[]): VerdictRecord {
  const violation = findings.find(({ verdict }) => verdict === 'violation')?.why;
  const doubts = deriveDoubts({ findings: [...findings], coverage: [...coverage] });
  const why = doubts.length > 0 ? whyUndecided(doubts, coverage) : undefined;
  return {
    version: 2,
    verdict: violation !== undefined ? 'violation' : why !== undefined ? 'undecided' : 'pass',
    why: violation ?? why ?? whyPassed(coverage),
    doubts,
    findings: [...findings],
    coverage: [...coverage],
    checkMs: 0,
  };
}

/** For a run without observations. It keeps the conditions and the findings about the nodes of its stored verdict. */
export function concludeFromRecords(
  { run, history, workload }: Pick<RecordedRun, 'run' | 'history' | 'workload'>,
  verdict: VerdictRecord | undefined,
  ofWorkload: readonly Finding[],
): VerdictRecord {
  const what =
    verdict === undefined ? 'the run has no verdict: it is still running, or was killed' : lostHistory(run, history);
  const incomplete = what === undefined ? [] : [{ ...condition('completed'), ok: false, what }];
  const { findings = [], coverage = [] } = verdict ?? {};
  const ofNodes = findings.filter(({ checker, own }) => !own && isWitness(checker));
  // The history alone shows this.
  const failedFinal = ofNodes.some(({ checker }) => checker === finalChecker)
    ? undefined
    : failedFinalOperations(history, workload);
  if (failedFinal) ofNodes.push({ checker: finalChecker, verdict: 'undecided', why: failedFinal.what, operations: [] });
  return conclude([...ofWorkload, ...ofNodes], [...incomplete, ...coverage]);
}

/** Describes a history that has fewer operations than its run completed. */
export function lostHistory({ operations }: RunRecord, { length }: History): string | undefined {
  const counts = Object.values(operations).flatMap((kinds) => Object.values(kinds));
  const completed = counts.reduce((sum, { ok, failed, unknown }) => sum + ok + failed + unknown, 0);
  return length < completed
    ? `the history has only ${count(length)} of the run's ${count(completed)} operations`
    : undefined;
}

/** A violation is no proof if something other than the system may have caused it. */
export const excusing = (
  cause: string | undefined,
  findings: readonly Finding[],
  excuse: Finding['excuse'] = 'other',
): Finding[] =>
  findings.map((finding) => {
    if (cause === undefined || finding.verdict !== 'violation') return finding;
    const { details: _, why, ...rest } = finding;
    return { ...rest, verdict: 'undecided', why: excused(cause, why).why, operations: [], excuse };
  });

function whyPassed(coverage: readonly CoverageCheck[]): string {
  const declared = coverage.filter((check) => check.declared);
  if (declared.length > 0) return `no violation, and only declared behavior: ${reasons(declared)}`;
  const skipped = coverage.find(({ kind }) => kind === 'skipped-faults');
  if (skipped !== undefined) return `no violation, and enough operations succeeded; ${skipped.what}`;
  return coverage.some(({ kind }) => kind === 'fault-effect')
    ? 'no violation; every kind of fault took effect, and enough operations succeeded'
    : 'no violation, and enough operations succeeded';
}

/** The most serious doubts, without those that only repeat another. */
function whyUndecided(doubts: readonly Doubt[], coverage: readonly CoverageCheck[]): string {
  const unmet = coverage.filter(({ ok }) => !ok);
  const hasMissedBound = unmet.some(({ kind }) => kind === 'progress');
  const isRepetition = ({ what, class: doubtClass }: Doubt): boolean => {
    const check = unmet.find((one) => one.what === what);
    // Missing coverage usually explains why a checker could not decide.
    if (check === undefined) return unmet.length > 0 && doubtClass !== 'suspect';
    // A missed bound already states the outage or the failed recovery.
    return hasMissedBound && (check.kind === 'recovered' || check.cause === 'outage');
  };
  // A cluster that stays broken also lacks the operations that the rest of the run would have had.
  const isBroken = doubts.some(({ kind }) => doubtRules[kind].isLasting);
  return reasons(doubts.filter((one) => !isRepetition(one) && !(isBroken && one.class === 'thin')));
}

/** Lists only the first two reasons. The coverage table shows all of them. */
function reasons(missing: readonly { readonly what: string }[]): string {
  const all = [...new Set(missing.map(({ what }) => what))];
  const text = all.slice(0, 2).join('; ');
  return all.length > 2 ? `${text}; and ${all.length - 2} more reason${all.length === 3 ? '' : 's'}` : text;
}
