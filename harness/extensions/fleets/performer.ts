/** Executes a worker's units on its machine, within their time limits. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInChildProcess } from '../../run/jobs/child-run.ts';
import { packRun } from './evidence.ts';
import { LocalExecutor } from '../../run/jobs/local-executor.ts';
import {
  hasViolation,
  type RaceUnit,
  type RunResult,
  type RunUnit,
  type SeedUnit,
  type WorkUnit,
} from '../../run/jobs/job.ts';
import { environmentNamed } from '../../environments/catalogue.ts';
import { clusterOf, plan } from '../../run/plan.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { durationMs } from '../../support/units.ts';
import { raceInChildProcess } from '../web-apps/jobs/sessions.ts';
import type { RecordingRequest } from '../web-apps/race/derive/record/source.ts';
import { messageOf } from './connection.ts';
import { withOfferedCode } from './fleet-code.ts';
import { type Outcome, processName } from './protocol.ts';

/** A rejection is a failure of the machine. After an abort, only a violation is a result. */
export type Perform = (unit: WorkUnit, timeoutMs: number | undefined, stop: AbortSignal) => Promise<Outcome>;

const maxTraceBytes = 2 ** 20;
const maxTimerMs = 2 ** 31 - 1;
/** Time for an aborted run to heal its faults and stop its nodes. */
const killAfterMs = 20_000;

/** Leaves time to start a cluster, recover and check on a slow machine. */
const defaultTimeoutMs = ({ request }: WorkUnit): number =>
  15 * 60_000 + 5 * durationMs(request.timeLimit, '--time-limit');

export class Performer implements AsyncDisposable {
  readonly #threads: LocalExecutor;
  readonly #notify: (line: string) => void;
  readonly #recording: RecordingRequest;
  readonly #prepared = new Map<string, Promise<unknown>>();

  constructor(jobs: number, threadProgram: URL, notify: (line: string) => void, recording: RecordingRequest = {}) {
    this.#recording = recording;
    this.#threads = new LocalExecutor({ jobs, threadProgram, store: tmpdir() });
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
      return await withOfferedCode(unit, () =>
        unit.kind === 'seed' ? this.#simulate(unit, abort.signal) : runAndPack(unit, this.#recording, abort.signal),
      );
    } catch (error) {
      if (error instanceof UsageError) return { kind: 'error', error: 'usage', message: error.message };
      throw error;
    } finally {
      clearTimeout(timer);
      stop.removeEventListener('abort', onStop);
    }
  };

  [Symbol.asyncDispose](): Promise<void> {
    return this.#threads[Symbol.asyncDispose]();
  }

  /** Downloads packages and builds images once, however many slots need them. */
  #prepare({ kind, request }: WorkUnit, stop: AbortSignal): Promise<unknown> {
    const key = JSON.stringify([request.system, request.environment, request.options]);
    const planned = () => (kind === 'race' ? clusterOf(request) : plan(request));
    const prepare = async (): Promise<unknown> =>
      environmentNamed(request.environment).prepare?.(planned(), this.#notify, stop);
    const prepared = this.#prepared.get(key) ?? prepare();
    this.#prepared.set(key, prepared);
    prepared.catch(() => this.#prepared.delete(key));
    return prepared;
  }

  async #simulate(unit: SeedUnit, signal: AbortSignal): Promise<Outcome> {
    try {
      const { report, trace } = await this.#threads.simulate(unit, signal);
      const fits = trace !== undefined && Buffer.byteLength(trace.history) <= maxTraceBytes;
      return { kind: 'seed', result: { report, ...(fits && { trace }) } };
    } catch (error) {
      signal.throwIfAborted();
      const { cause, stack } = error as Error;
      const hasThreadDied = /^ERR_WORKER/.test((cause as NodeJS.ErrnoException | undefined)?.code ?? '');
      if (error instanceof UsageError || hasThreadDied) throw error;
      if (error instanceof EnvironmentError) return { kind: 'error', error: 'environment', message: error.message };
      return { kind: 'error', error: 'other', message: stack ?? messageOf(error) };
    }
  }
}

/** Each attempt has a store of its own, which is removed once the run is packed. */
async function runAndPack(
  unit: RunUnit | RaceUnit,
  recording: RecordingRequest,
  signal: AbortSignal,
): Promise<Outcome> {
  const store = await mkdtemp(join(tmpdir(), 'faultline-worker-'));
  try {
    signal.throwIfAborted();
    const done =
      unit.kind === 'race'
        ? await raceInChildProcess(unit, store, signal, recording)
        : await runInChildProcess(unit, store, signal, { killAfterMs });
    const why = failureOf(done, signal);
    if (why === undefined) return { kind: 'run', run: await packRun(done, store) };
    // The verdict of a run that was cut short is not that of the unit.
    return { kind: 'failure', worker: processName(), why, ...(!signal.aborted && { run: await packRun(done, store) }) };
  } finally {
    await rm(store, { recursive: true, force: true, maxRetries: 3 }).catch(() => undefined);
  }
}

function failureOf({ result }: RunResult, signal: AbortSignal): string | undefined {
  if (hasViolation(result)) return undefined;
  if (signal.aborted) return String(signal.reason);
  if (result.kind === 'races' || result.kind === 'trial') return undefined;
  if (result.kind === 'summary') return result.summary.infrastructureError;
  return result.kind === 'error' ? result.why : 'the run was interrupted';
}
