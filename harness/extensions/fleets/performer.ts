/** Executes a worker's units on its machine, within their time limits. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Args } from '../../cli/command.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import type { JobKind, JobResult, JobRunner, WorkUnit } from '../../run/jobs/job.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { maxTimerMs } from '../../support/time.ts';
import { durationMs } from '../../support/units.ts';
import { clusterFor } from './admission.ts';
import { messageOf } from './connection.ts';
import { packJob } from './evidence.ts';
import { withOfferedCode } from './fleet-code.ts';
import { jobKinds, kindOf } from './job-kinds.ts';
import { type Outcome, processName } from './protocol.ts';

/** A rejection is a failure of the machine. After an abort, only a violation is a result. */
export type Perform = (unit: WorkUnit, timeoutMs: number | undefined, stop: AbortSignal) => Promise<Outcome>;

/** Leaves time to start a cluster, recover and check on a slow machine. */
const defaultTimeoutMs = ({ request }: WorkUnit): number =>
  15 * 60_000 + 5 * durationMs(request.timeLimit, '--time-limit');

export class Performer implements AsyncDisposable {
  readonly #runners: ReadonlyMap<JobKind, JobRunner>;
  readonly #notify: (line: string) => void;
  readonly #prepared = new Map<string, Promise<unknown>>();

  /** @throws UsageError for invalid flags */
  constructor(slots: number, notify: (line: string) => void, workerFlags: Args = {}) {
    this.#runners = new Map(jobKinds.map((kind) => [kind, kind.open({ slots, workerFlags })]));
    this.#notify = notify;
  }

  readonly perform: Perform = async (unit, givenMs, stop) => {
    const abort = new AbortController();
    const onStop = (): void => abort.abort(stop.reason);
    let timer: NodeJS.Timeout | undefined;
    try {
      await this.#prepare(unit, stop);
      stop.throwIfAborted();
      stop.addEventListener('abort', onStop);
      const limitMs = Math.min(givenMs ?? defaultTimeoutMs(unit), maxTimerMs);
      timer = setTimeout(() => abort.abort(`exceeded the time limit of ${limitMs / 1000} s (--job-timeout)`), limitMs);
      const kind = kindOf(unit);
      const runner = defined(this.#runners.get(kind), 'every kind has a runner');
      return await withOfferedCode(unit, () => (kind.isInMemory ? compute : runAndPack)(unit, runner, abort.signal));
    } catch (error) {
      if (error instanceof UsageError) return { kind: 'error', error: 'usage', message: error.message };
      throw error;
    } finally {
      clearTimeout(timer);
      stop.removeEventListener('abort', onStop);
    }
  };

  async [Symbol.asyncDispose](): Promise<void> {
    for (const runner of this.#runners.values()) await runner.close?.();
  }

  /** Downloads packages and builds images once, however many slots need them. */
  #prepare(unit: WorkUnit, stop: AbortSignal): Promise<unknown> {
    const { request } = unit;
    const key = JSON.stringify([request.system, request.environment, request.options]);
    const prepare = async (): Promise<unknown> =>
      environmentNamed(request.environment).prepare?.(clusterFor(unit), this.#notify, stop);
    const prepared = this.#prepared.get(key) ?? prepare();
    this.#prepared.set(key, prepared);
    prepared.catch(() => this.#prepared.delete(key));
    return prepared;
  }
}

async function compute(unit: WorkUnit, runner: JobRunner, signal: AbortSignal): Promise<Outcome> {
  try {
    const result = await runner.run(unit, tmpdir(), signal);
    return { kind: 'value', of: unit.kind, result: kindOf(unit).remote?.toSend(result) };
  } catch (error) {
    signal.throwIfAborted();
    const { cause, stack } = error as Error;
    const hasThreadDied = /^ERR_WORKER/.test((cause as NodeJS.ErrnoException | undefined)?.code ?? '');
    if (error instanceof UsageError || hasThreadDied) throw error;
    if (error instanceof EnvironmentError) return { kind: 'error', error: 'environment', message: error.message };
    return { kind: 'error', error: 'other', message: stack ?? messageOf(error) };
  }
}

/** Each attempt has a store of its own, which is removed once the job is packed. */
async function runAndPack(unit: WorkUnit, runner: JobRunner, signal: AbortSignal): Promise<Outcome> {
  const kind = kindOf(unit);
  const store = await mkdtemp(join(tmpdir(), 'faultline-worker-'));
  try {
    signal.throwIfAborted();
    const done = (await runner.run(unit, store, signal)) as JobResult;
    const why = failureOf(kind, done, signal);
    if (why === undefined) return { kind: 'run', run: await packJob(kind, done, store) };
    // The verdict of a run that was cut short is not that of the unit.
    const logs = !signal.aborted && { run: await packJob(kind, done, store) };
    return { kind: 'failure', worker: processName(), why, ...logs };
  } finally {
    await rm(store, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
  }
}

function failureOf(kind: JobKind, done: JobResult, signal: AbortSignal): string | undefined {
  const { verdict, infrastructureError, isInterrupted } = kind.outcomeOf(done);
  if (verdict === 'violation') return undefined;
  if (signal.aborted) return String(signal.reason);
  return isInterrupted ? 'the run was interrupted' : infrastructureError;
}
