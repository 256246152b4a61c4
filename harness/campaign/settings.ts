/** What a campaign needs from the command that starts it. */
import type { KeptTesterOptions } from '../findings/kept/kept-tester.ts';
import type { ShrunkFinding } from '../report/overview/overview.ts';
import type { Executor, JobKind, JobResult, WorkUnit } from '../run/jobs/job.ts';
import type { CampaignRequest } from './plan.ts';
import type { JobPlan } from './planning/job-plan.ts';
import type { CampaignRecord } from './record/record.ts';
import type { Checkpoint } from './resume/checkpoint.ts';

export interface CampaignSettings {
  readonly request: Omit<CampaignRequest, 'freshSeed'>;
  readonly store: string;
  /** The budget of time. A search has a default. */
  readonly duration: { readonly text: string; readonly ms: number } | undefined;
  readonly tolerance: Pick<CampaignRecord, 'toleratedShare'>;
  readonly stopsOnViolation: boolean;
  readonly prunesPasses: boolean;
  readonly replaysSuspects: boolean;
  readonly shrinking: Shrinking | undefined;
  readonly kept: KeptSettings;
  readonly machines: Machines;
  readonly terminal: Terminal;
}

export interface KeptSettings extends Pick<KeptTesterOptions, 'withSettings'> {
  /** Accepted findings apply even if this is false. */
  readonly areTested: boolean;
  readonly acceptFile: string | undefined;
}

export interface Shrinking {
  /** For all findings together. */
  readonly limit: { readonly text: string; readonly ms: number };
  /** `json` is the result of `replay --shrink --json`. `dir` is absent if the run was not shrunk. */
  shrink(
    directory: string,
    limitMs: number,
    signal: AbortSignal,
  ): Promise<{ json: object; brief: Omit<ShrunkFinding, 'id'> & { readonly dir?: string | undefined } }>;
}

/** Where the jobs execute, and whether they are resumed. */
export interface Machines {
  readonly isLocal: boolean;
  /** The user has not chosen the number of parallel runs. */
  readonly isPaced: boolean;
  parallelRuns(byDefault: number, plans: readonly JobPlan[]): number;
  openCheckpoint(settings: unknown, systems: () => string[]): Promise<Checkpoint>;
  openExecutor(
    checkpoint: Checkpoint,
    local: { readonly kinds: readonly JobKind<WorkUnit, JobResult>[]; readonly jobs: number },
    signal: AbortSignal,
  ): Promise<Executor>;
  /** Keeps the checkpoint only if work is left. */
  end(checkpoint: Checkpoint, executor: Executor, isCutShort: boolean): void;
}

export interface Terminal {
  /** Set if results are printed as JSON. That replaces the progress. */
  readonly printJson: ((result: object) => void) | undefined;
  log(line: string): void;
  warn(line: string): void;
}
