/** The unit of work of `simulate`, `campaign`, `race` and `scorecard`, and the interface of whatever executes it. */

import { createHash } from 'node:crypto';
import { withoutSecretOptions } from '../../config/secret-options.ts';
import type { SeedJob, SeedResult } from '../../extensions/simulation/seeds/one-run.ts';
import type { RecordingRequest } from '../../extensions/web-apps/race/derive/record/source.ts';
import type { RaceRequest } from '../../extensions/web-apps/race/plan.ts';
import type { Selection } from '../../extensions/web-apps/race/session.ts';
import type { RunRequest } from '../../run/plan.ts';
import type { RaceRecord } from '../../store/race-record.ts';
import type { RunSummary } from '../../store/run-summary.ts';
import type { TrialResult } from '../../store/trial-result.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { Setup } from '../../campaign/work/planned-programs.ts';

/** One simulated seed. Nothing of it is stored. */
export interface SeedUnit extends SeedJob {
  readonly kind: 'seed';
}

/** One run in a process of its own, which is stored. */
export interface RunUnit {
  readonly kind: 'run';
  readonly request: RunRequest;
  /** See `RunRecord.campaign`. */
  readonly campaign?: string;
  /** Distinguishes the runs of a campaign that have the same request. */
  readonly place: number;
  /** Gives the repetition of an overloaded run its own entry in a checkpoint. */
  readonly isRepetition?: true;
  /** The history is checked during the run, which ends at its first violation. */
  readonly stopOnViolation?: true;
  /** Measures the system; see `runTrial`. Its result is a summary only if it has found something. */
  readonly isTrial?: true;
  readonly triesSpeed?: true;
  /** Makes the run a replay. Not for a queue. */
  readonly scheduleFile?: string;
  /** The run will probably be deleted, so it gets no report and does not become `latest`. */
  readonly isProvisional?: true;
}

/** The fields that select the code and the resources of any unit. */
export type UnitRequest = Setup & Pick<RunRequest, 'workload' | 'nemesis' | 'timeLimit' | 'seed'>;

/** For `source`, see `digestOfSource`. */
type Derivation = Pick<RecordingRequest, 'origin' | 'ignore' | 'accept' | 'accepted' | 'acceptAll' | 'disable'> & {
  readonly source: string;
};

/** One listed race, or a part of the races of a recording. */
export interface RaceUnit extends Pick<RunUnit, 'place' | 'isRepetition'> {
  readonly kind: 'race';
  readonly request: UnitRequest & Omit<RaceRequest, 'recording'> & Selection & { readonly derived?: Derivation };
}

/** Units and their results are JSON. */
export type WorkUnit = SeedUnit | RunUnit | RaceUnit;

/** A run interrupted by Ctrl-C may exit before it reports a summary or an error. */
export interface RunResult {
  /** ISO 8601. */
  readonly startedAt: string;
  readonly wallMs: number;
  /** It ended in a `MachineFailure`, so its error is about a worker. */
  readonly isWorkerFailure?: true;
  readonly result:
    | { readonly kind: 'summary'; readonly summary: RunSummary }
    | { readonly kind: 'races'; readonly record: RaceRecord; readonly dir?: string }
    | { readonly kind: 'trial'; readonly trial: TrialResult }
    | { readonly kind: 'error'; readonly why: string }
    | { readonly kind: 'interrupted' };
}

/** Accepts a result from a queue before it is validated. */
export function hasViolation(result: RunResult['result'] | undefined): boolean {
  if (result?.kind === 'races') return result.record?.results?.some?.((one) => one?.verdict === 'violation') === true;
  return result?.kind === 'summary' && result.summary?.verdict === 'violation';
}

/** Equal for equal units. A campaign can be resumed with or without `--stop-on-violation`. */
export const idOf = (unit: WorkUnit): string =>
  createHash('sha256')
    .update(JSON.stringify({ ...unit, stopOnViolation: undefined }))
    .digest('base64url')
    .slice(0, 22);

/** Identifies a unit within its command. Unlike the id, it ignores the fields that an executor adds on the way. */
export const keyOf = (unit: WorkUnit): string =>
  JSON.stringify([withoutSecretOptions(unit.request), unit.kind !== 'seed' && unit.place]);

/** `seed 7`, `raft-kv register kill, seed 7`. */
export const describeUnit = ({ kind, request }: WorkUnit): string =>
  kind === 'race'
    ? `${request.system} race ${request.race ?? `part ${request.part?.index}`}`
    : `${kind === 'run' ? `${request.system} ${request.workload} ${request.nemesis}, ` : ''}seed ${request.seed}`;

/** An attempt at a unit that failed because of a worker, not because of the system under test. */
export interface MachineFailure {
  /** See `describeUnit`. */
  readonly unit: string;
  readonly worker: string;
  readonly why: string;
  /** There will be no further attempt, so the unit has no result. */
  readonly isFinal: boolean;
}

/** The unit has no result, because every attempt ended in a `MachineFailure` or because it was withdrawn. */
export class NoResult extends EnvironmentError {}

/** What workers found that no call of `simulate` or `run` returned. */
export interface Leftovers {
  /** By `keyOf`. Each replaces any other result of its unit, which came from another attempt. */
  readonly violations: ReadonlyMap<string, SeedResult | RunResult>;
  /** Why a violation may be missing. The command must not pass then. */
  readonly doubt?: string;
}

export interface Executor extends AsyncDisposable {
  /** How many units may be pending at once. It can change between results. */
  readonly capacity: number;
  /** How many units can execute at once, as far as is known. At least 1. */
  readonly slots: number;
  /** @throws NoResult; any error of the simulation, with the seed in its message; the reason of an abort */
  simulate(unit: SeedUnit, signal: AbortSignal): Promise<SeedResult>;
  /** The run's directory is in the caller's store. A unit without a result resolves to an `error`. */
  run(unit: RunUnit | RaceUnit, signal: AbortSignal): Promise<RunResult>;
  /**
   * No further result is needed. Each pending unit settles soon, with its result or with `NoResult`. Resolves when no
   * worker that responds is still executing an attempt, or after `limitMs`. No command may pass before that.
   */
  withdraw(limitMs?: number): Promise<Leftovers>;
  readonly machineFailures: readonly MachineFailure[];
  /** Empty unless the units go to a queue. */
  readonly workers: readonly WorkerStatus[];
}

export interface WorkerStatus {
  /** Its host and process id. */
  readonly name: string;
  readonly slots: number;
  /** The units that it is executing, and those that it has finished since it started. */
  readonly busy: number;
  readonly finished: number;
  /** Why it does not take the units of this executor. */
  readonly refusal?: string;
}
