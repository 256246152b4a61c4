/**
 * Jobs: the work that a campaign, a shard or a queue can hold. A `JobKind` executes its units and says what their results
 * mean. An `Executor` decides where and when they execute, and treats all kinds alike. The core has one kind, the run.
 */

import { createHash } from 'node:crypto';
import type { z } from 'zod';
import { withoutSecretOptions } from '../../config/secret-options.ts';
import type { Doubt } from '../../store/doubts.ts';
import { EnvironmentError } from '../../support/errors.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';
import type { clusterOf, RunRequest } from '../plan.ts';

/** The fields that select the code and the resources of any unit. */
export type UnitRequest = Pick<
  RunRequest,
  'system' | 'environment' | 'nodes' | 'options' | 'workload' | 'nemesis' | 'timeLimit' | 'seed'
>;

/** One job. Units and their results are JSON. */
export interface WorkUnit {
  /** The name of its `JobKind`. */
  readonly kind: string;
  readonly request: UnitRequest;
  /** Distinguishes the jobs of a command that have the same request. */
  readonly place?: number;
  /** Gives the repetition of an overloaded job its own entry in a checkpoint. */
  readonly isRepetition?: true;
  /**
   * For a run of a search: its load ends this long after its start, even if it lacks evidence. Its request depends on the
   * time and on earlier results, so only its place identifies it.
   */
  readonly loadWithinMs?: number;
}

/** What the result of any job means. */
export interface Outcome {
  readonly verdict: ExitOutcome;
  /** Why it did not pass, in one line. */
  readonly headline: string;
  readonly doubts: readonly Doubt[];
  /** Where its files are. */
  readonly directory?: string | undefined;
  /** A failure of the harness or of a host. A violation counts in spite of it. */
  readonly infrastructureError?: string | undefined;
  /** That host was a worker. */
  readonly isWorkerFailure?: true | undefined;
  /** It ended before it had any result. */
  readonly isInterrupted?: true;
}

export interface JobKind<Unit extends WorkUnit = WorkUnit, Result = unknown> {
  readonly name: string;
  /** Its jobs need no cluster and no directory, and reject on an error. Those of other kinds resolve to a `JobResult`. */
  readonly isInMemory?: true;
  /** `raft-kv register kill, seed 7`. */
  describe(unit: Unit): string;
  /** Prepares to execute its units on this machine. */
  open(host: JobHost): JobRunner<Unit, Result>;
  outcomeOf(result: Result): Outcome;
  /** What a checkpoint keeps of the result. Undefined if `--resume` must repeat the job. */
  toCheckpoint(result: Result, wasAborted: boolean): Result | undefined;
  /** Absent for runs, which a queue handles itself. */
  readonly remote?: RemoteJobs<Unit, Result>;
}

export interface JobHost {
  /** The most jobs at once. */
  readonly slots: number;
  /** Set on a worker, whose own flags supply the commands and files that no job may carry. */
  readonly workerFlags?: Readonly<Record<string, unknown>>;
}

export interface JobRunner<Unit extends WorkUnit = WorkUnit, Result = unknown> {
  run(unit: Unit, store: string, signal: AbortSignal): Promise<Result>;
  close?(): Promise<void>;
}

/** How the jobs of a kind travel between machines. Whatever arrives is untrusted. */
export interface RemoteJobs<Unit extends WorkUnit, Result> {
  /** The fields of a unit, given the schemas of a run's request and of a name. */
  unitFields(request: z.ZodObject, name: z.ZodType<string>): z.ZodRawShape;
  readonly resultSchema: z.ZodType;
  /** The descriptions of the flags in `JobHost.workerFlags`, by name. Each takes a text. */
  readonly workerFlags?: Readonly<Record<string, string>>;
  /** Unless it has `--jobs`, a worker executes one at a time, because two may share files or a fixed port. */
  readonly prefersOneAtATime?: true;
  /** For a request that is not that of a run. @throws UsageError if workers cannot each start the cluster */
  clusterOf?(request: Unit['request']): ReturnType<typeof clusterOf>;
  isResultOf?(result: Result, unit: Unit): boolean;
  /** What a worker sends. The files in the directory of its outcome go with it. */
  toSend(result: Result): Result;
  /** Stores a valid result. It is complete even without its files. */
  receive?(result: Result, files: ReadonlyMap<string, Buffer>, store: string): Promise<Result>;
}

/** The result of a job that has a cluster. One that Ctrl-C interrupts may exit before it reports anything. */
export interface JobResult<Own extends { readonly kind: string } = { readonly kind: string }> {
  /** ISO 8601. */
  readonly startedAt: string;
  readonly wallMs: number;
  /** It ended in a `MachineFailure`, so its error is about a worker. */
  readonly isWorkerFailure?: true;
  readonly result: Own | Unfinished;
}

type Unfinished = { readonly kind: 'error'; readonly why: string } | { readonly kind: 'interrupted' };

export const outcomeOfUnfinished = (result: Unfinished, isWorkerFailure?: true): Outcome =>
  result.kind === 'error'
    ? { verdict: 'error', headline: result.why, doubts: [], infrastructureError: result.why, isWorkerFailure }
    : { verdict: 'undecided', headline: 'interrupted', doubts: [], isInterrupted: true };

const fixedRequestOf = ({ request, loadWithinMs }: WorkUnit): Partial<UnitRequest> =>
  loadWithinMs === undefined ? request : { system: request.system, seed: request.seed };

/** Equal for equal units. A campaign can be resumed with or without `--stop-on-violation`. */
export const idOf = (unit: WorkUnit): string =>
  createHash('sha256')
    .update(
      JSON.stringify({ ...unit, request: fixedRequestOf(unit), loadWithinMs: undefined, stopOnViolation: undefined }),
    )
    .digest('base64url')
    .slice(0, 22);

/** Identifies a unit within its command. Unlike the id, it ignores the fields that an executor adds on the way. */
export const keyOf = (unit: WorkUnit): string =>
  JSON.stringify([unit.loadWithinMs === undefined && withoutSecretOptions(unit.request), unit.place ?? false]);

export function kindNamed<Kind extends Pick<JobKind, 'name'>>(kinds: readonly Kind[], name: string): Kind {
  const kind = kinds.find((one) => one.name === name);
  if (kind === undefined) throw new Error(`unknown kind of job '${name}'`);
  return kind;
}

/** An attempt at a unit that failed because of a worker, not because of the system under test. */
export interface MachineFailure {
  /** See `JobKind.describe`. */
  readonly unit: string;
  readonly worker: string;
  readonly why: string;
  /** There will be no further attempt, so the unit has no result. */
  readonly isFinal: boolean;
}

/** The unit has no result, because every attempt ended in a `MachineFailure` or because it was withdrawn. */
export class NoResult extends EnvironmentError {}

/** What workers found that no call of `run` returned. */
export interface Leftovers<Result = JobResult> {
  /** By `keyOf`. Each replaces any other result of its unit, which came from another attempt. */
  readonly violations: ReadonlyMap<string, Result>;
  /** Why a violation may be missing. The command must not pass then. */
  readonly doubt?: string;
}

export interface Executor<Unit extends WorkUnit = WorkUnit, Result = JobResult> extends AsyncDisposable {
  /** How many units may be pending at once. It can change between results. */
  readonly capacity: number;
  /** How many units can execute at once, as far as is known. At least 1. */
  readonly slots: number;
  /**
   * The job's directory is in the caller's store.
   *
   * @throws only for a job in memory: NoResult, its own error, or the reason of an abort
   */
  run(unit: Unit, signal: AbortSignal): Promise<Result>;
  /**
   * No further result is needed. Each pending unit settles soon, with its result or with `NoResult`. Resolves when no
   * worker that responds is still executing an attempt, or after `limitMs`. No command may pass before that.
   */
  withdraw(limitMs?: number): Promise<Leftovers<Result>>;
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
