/** What an executor is given for a run, and what it returns. */
import type { RunSummary } from '../../store/run-summary.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import type { RunRequest } from '../plan.ts';
import type { JobResult, WorkUnit } from './job.ts';

/** One run in a process of its own, which is stored. */
export interface RunUnit extends WorkUnit {
  readonly kind: 'run';
  readonly request: RunRequest;
  /** See `RunRecord.campaign`. */
  readonly campaign?: string;
  readonly place: number;
  /** The history is checked during the run, which ends at its first violation. */
  readonly stopOnViolation?: true;
  /** The problem of the main workload may be an accepted one, and must then not hide a companion's that looks alike. */
  readonly reportsEachCompanion?: true;
  /** Measures the system; see `runTrial`. Its result is a summary only if it has found something. */
  readonly isTrial?: true;
  readonly triesSpeed?: true;
  /** Makes the run a replay. Not for a queue. */
  readonly scheduleFile?: string;
  /** The run will probably be deleted, so it gets no report and does not become `latest`. */
  readonly isProvisional?: true;
}

export type RunResult = JobResult<
  { readonly kind: 'summary'; readonly summary: RunSummary } | { readonly kind: 'trial'; readonly trial: TrialResult }
>;

/** Undefined unless the job was a run that reached a verdict. */
export const summaryIn = ({ result }: Pick<JobResult, 'result'>): RunSummary | undefined =>
  'summary' in result ? (result.summary as RunSummary) : undefined;
