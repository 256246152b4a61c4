/** A job of a campaign with its result, and what that means once accepted findings are applied. */
import type { Triage } from '../../findings/kept/triage.ts';
import type { JobResult, Outcome } from '../../run/jobs/job.ts';
import { summaryIn } from '../../run/jobs/run-unit.ts';
import { isSuspect } from '../../store/doubts.ts';
import { endOf, type FirstAttempt, type RunSummary } from '../../store/run-summary.ts';
import { isRun, type JobPlan, kindOf } from '../planning/job-plan.ts';

export interface FinishedRun extends Omit<JobResult, 'startedAt'> {
  readonly plan: JobPlan;
  readonly startedAt: Date;
  /** Set if this is the repetition of an overloaded run. */
  readonly firstAttempt?: FirstAttempt;
  /** Only for a run that shows an accepted finding, or a violation in a system that has some. */
  readonly triage?: Triage;
  /** The companions with a problem of their own. They have the same `plan`, and `outcomeOf` ignores them. */
  readonly companionRuns?: readonly FinishedRun[];
}

export function finishedRun(plan: JobPlan, { startedAt, ...done }: JobResult): FinishedRun {
  const run = { plan, startedAt: new Date(startedAt), ...done };
  const summary = summaryIn(run);
  if (summary?.companionRuns === undefined) return run;
  const { companionRuns, ...main } = summary;
  const runOf = (own: RunSummary): FinishedRun => {
    const result = { kind: 'summary', summary: own };
    return { ...run, result };
  };
  // A main workload that a companion's violation has stopped has nothing to report.
  const isStopped =
    companionRuns.some(({ verdict }) => verdict === 'violation') &&
    endOf(main) === 'undecided' &&
    main.doubts?.[0]?.kind === 'incomplete';
  const [first = main, ...others] = isStopped ? companionRuns : [main, ...companionRuns];
  return { ...runOf(first), companionRuns: others.map(runOf) };
}

/** The run, and its companions with a problem of their own. */
export const runsOfCluster = (run: FinishedRun): FinishedRun[] => [run, ...(run.companionRuns ?? [])];

export function outcomeOf({ plan, startedAt, triage, ...done }: FinishedRun): Outcome {
  const own = kindOf(plan).outcomeOf({ ...done, startedAt: startedAt.toISOString() });
  if (triage === undefined) return own;
  const { newFinding, accepted, doubts } = triage;
  if (newFinding !== undefined) return { ...own, doubts, headline: `new: ${newFinding.failures[0]?.headline}` };
  const { infrastructureError } = own;
  const verdict = doubts.length === 0 ? 'pass' : 'undecided';
  return {
    ...own,
    doubts,
    verdict: endOf({ verdict, ...(infrastructureError !== undefined && { infrastructureError }) }),
    headline: [`accepted: ${accepted.join(', ')}`, doubts[0]?.what ?? []].flat().join('; '),
  };
}

/** A violation or a suspect counts even if its job was cut short, or was only a trial. */
export const isFinding = ({ verdict, doubts }: Outcome): boolean => verdict === 'violation' || doubts.some(isSuspect);

/** Its line of `--json`. */
export function jsonOf(run: FinishedRun): object {
  const { plan, result, firstAttempt, triage } = run;
  const summary = summaryIn(run);
  if (summary) return { ...summary, firstAttempt, accepted: triage?.accepted, whyNew: triage?.newFinding?.why };
  const own = isRun(plan) ? undefined : plan.jsonOf(result);
  const { verdict, headline: why } = outcomeOf(run);
  const { system, workload, nemesis, seed } = plan;
  return own ?? { verdict, why, system: system.name, workload: workload.name, nemesis, seed, firstAttempt };
}
