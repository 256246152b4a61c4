/** A job of a campaign: a run, or a job of an extension, which says itself how it is listed and recorded. */
import { outlivesRun } from '../../environments/catalogue.ts';
import type { JobKind, JobResult, UnitRequest, WorkUnit } from '../../run/jobs/job.ts';
import { runKind } from '../../run/jobs/run-kind.ts';
import { commandOf, type RunPlan } from '../../run/plan.ts';
import type { CampaignRun } from '../record/record.ts';
import type { CampaignOverrides, Matrix } from './campaign-file.ts';

export interface ExtensionJob extends Pick<RunPlan, 'system' | 'nemesis' | 'environment' | 'nodes' | 'seed' | 'bugs'> {
  readonly jobKind: JobKind<WorkUnit, JobResult>;
  readonly request: UnitRequest;
  /** The jobs of its kind, in the plural. */
  readonly workload: { readonly name: string };
  /** Distinguishes it from the others with the same system and faults. */
  readonly label: string;
  readonly isExclusive: boolean;
  /** The command that repeats it. */
  command(): string[];
  /** What it adds to its entry in the campaign's record. */
  entryOf(result: JobResult['result']): Partial<CampaignRun>;
  /** Its line of `--json`. Undefined if it did not finish. */
  jsonOf(result: JobResult['result']): object | undefined;
}

export type JobPlan = RunPlan | ExtensionJob;

/** Expands an entry of a campaign file that lists no runs. @throws UsageError */
export type EntryPlanner = (entry: Matrix, overrides: CampaignOverrides) => readonly ExtensionJob[];

export const isRun = (plan: JobPlan): plan is RunPlan => !('jobKind' in plan);

export const kindOf = (plan: JobPlan): ExtensionJob['jobKind'] => (isRun(plan) ? runKind : plan.jobKind);

export const commandOfJob = (plan: JobPlan): string[] => (isRun(plan) ? commandOf(plan) : plan.command());

/** The known part of its duration. */
export const loadMsOf = (plan: JobPlan): number => (isRun(plan) ? plan.timeLimitMs : 0);

/**
 * Runs on the user's own clusters execute one at a time, even for different systems: two names may refer to one host,
 * and copies of a Compose project may share ports and volumes.
 */
export const isExclusive = (plan: JobPlan): boolean => (isRun(plan) ? outlivesRun(plan.environment) : plan.isExclusive);
