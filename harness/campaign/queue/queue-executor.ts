import { randomUUID } from 'node:crypto';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { now } from '../../support/host.ts';
import { oneLine } from '../../support/terminal.ts';
import type { SeedResult } from '../simulate/one-run.ts';
import { requiredCode } from '../work/admission.ts';
import { unpackRun } from '../work/evidence.ts';
import {
  describeUnit,
  type Executor,
  type MachineFailure,
  NoResult,
  type RunResult,
  type RunUnit,
  type SeedUnit,
  type WorkerStatus,
  type WorkUnit,
} from '../work/unit.ts';
import { type Connection, connect, messageOf, within } from './connection.ts';
import { Exchange, type PendingJob } from './exchange.ts';
import { Fleet } from './fleet.ts';
import { beat, heartbeatEveryMs, leave } from './heartbeats.ts';
import { jobIdOf, type Notice, type Outcome, processName } from './protocol.ts';

export interface QueueOptions {
  /** May contain a password. */
  readonly url: string;
  /** Unique to the command, and the same when it is resumed. Part of the id of each job. */
  readonly submission: string;
  /** Receives the evidence of runs. */
  readonly store: string;
  /** The time limit of one attempt. By default it depends on the unit. */
  readonly jobTimeoutMs: number | undefined;
  /** Aborted by an interrupt, with a reason such as `stopped by SIGINT`. */
  readonly signal: AbortSignal;
  notify(line: string): void;
}

/** @throws UsageError if BullMQ is not installed or the URL is invalid; EnvironmentError if the server cannot be used */
export async function openQueue(options: QueueOptions): Promise<Executor> {
  const connection = await connect(options.url, options.notify);
  const executor = new QueueExecutor(connection, options);
  try {
    await executor.heartbeat();
    return executor;
  } catch (error) {
    await executor[Symbol.asyncDispose]();
    throw new EnvironmentError(`--queue: cannot use ${connection.address}: ${messageOf(error)}`, { cause: error });
  }
}

interface Job extends PendingJob {
  readonly signal: AbortSignal;
  readonly result: Promise<SeedResult | RunResult>;
  resolve(result: SeedResult | RunResult): void;
  reject(error: unknown): void;
}

/** A command that stops at its first failure wastes little, and a long one has work queued while it is detached. */
const [firstCapacity, maxCapacity] = [2000, 100_000];
const errorClasses = { usage: UsageError, environment: EnvironmentError, other: Error };

/** After these signals the workers continue, so that `--resume` finds their results. */
const detaches = ({ reason }: AbortSignal): boolean => /SIGTERM|SIGHUP/.test(String(reason));

class QueueExecutor implements Executor {
  capacity = firstCapacity;
  readonly machineFailures: MachineFailure[] = [];
  readonly #connection: Connection;
  readonly #options: QueueOptions;
  readonly #exchange: Exchange<Job>;
  readonly #fleet: Fleet;
  readonly #id = randomUUID();
  readonly #codes = new Set<string>();
  readonly #signals = new WeakSet<AbortSignal>();
  /** By job id: the violations of attempts that lost their locks. */
  readonly #violations = new Map<string, RunResult>();
  readonly #timer: NodeJS.Timeout;
  #finished = 0;

  constructor(connection: Connection, options: QueueOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#fleet = new Fleet(connection, options.notify);
    this.#exchange = new Exchange<Job>(connection, options.submission, {
      onOutcome: (job, outcome) => this.#resultOf(job, outcome).then(job.resolve, job.reject),
      onNotice: (notice) => this.#onNotice(notice),
    });
    connection.redis.on('ready', () => this.#exchange.resend());
    this.#timer = setInterval(() => {
      if (connection.redis.status === 'ready') this.heartbeat().catch(connection.warn);
    }, heartbeatEveryMs);
  }

  get slots(): number {
    return this.#fleet.slots;
  }

  get workers(): readonly WorkerStatus[] {
    return this.#fleet.workers;
  }

  async simulate(unit: SeedUnit, signal: AbortSignal): Promise<SeedResult> {
    return (await this.#submit(unit, signal)) as SeedResult;
  }

  async run(unit: RunUnit, signal: AbortSignal): Promise<RunResult> {
    const startedAt = now().toISOString();
    // Outside the `try`, because a unit that cannot go to a queue is a usage error of the whole command.
    const result = this.#submit(unit, signal);
    try {
      return (await result) as RunResult;
    } catch (error) {
      const why = messageOf(error);
      return { startedAt, wallMs: 0, result: signal.aborted ? { kind: 'interrupted' } : { kind: 'error', why } };
    }
  }

  withdraw(): void {
    if (this.#exchange.pending.size === 0) return;
    this.#abandon(() => true, new NoResult('the job was withdrawn'));
    this.#exchange.removeUnwanted();
    this.capacity = firstCapacity;
  }

  async heartbeat(): Promise<void> {
    const codes = [...this.#codes];
    const wasKnown = await beat(this.#connection.redis, 'submitters', this.#id, { name: processName(), codes });
    if (!wasKnown) this.#exchange.resend();
    await this.#fleet.update(codes, { finished: this.#finished, pending: this.#exchange.pending.size });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const [{ redis, warn }, { signal }] = [this.#connection, this.#options];
    clearInterval(this.#timer);
    this.#abandon(() => true, new NoResult('the queue was closed'));
    await this.#exchange.close(!signal.aborted ? 'nothing' : detaches(signal) ? 'everything' : 'results');
    if (redis.status === 'ready') await within(2000, leave(redis, 'submitters', this.#id).catch(warn));
    redis.disconnect();
  }

  #submit(unit: WorkUnit, signal: AbortSignal): Promise<SeedResult | RunResult> {
    const { submission, jobTimeoutMs } = this.#options;
    const [id, code] = [jobIdOf(submission, unit), requiredCode(unit)];
    if (signal.aborted) return Promise.reject(signal.reason);
    const known = this.#violations.get(id) ?? this.#exchange.pending.get(id)?.result;
    if (known !== undefined) return Promise.resolve(known);
    let settle!: Pick<Job, 'resolve' | 'reject'>;
    const result = new Promise<SeedResult | RunResult>((resolve, reject) => {
      settle = { resolve, reject };
    });
    const data = { code, unit, ...(jobTimeoutMs !== undefined && { timeoutMs: jobTimeoutMs }) };
    this.#exchange.add({ id, code, data, signal, result, ...settle });
    this.#codes.add(code);
    this.#listenTo(signal);
    return result;
  }

  /** One listener serves all the jobs of a signal. */
  #listenTo(signal: AbortSignal): void {
    if (this.#signals.has(signal)) return;
    this.#signals.add(signal);
    signal.addEventListener('abort', () => {
      this.#abandon((job) => job.signal === signal, signal.reason);
      if (!detaches(signal)) this.#exchange.removeUnwanted();
    });
  }

  #abandon(applies: (job: Job) => boolean, reason: unknown): void {
    for (const job of this.#exchange.pending.values()) {
      if (!applies(job)) continue;
      this.#exchange.pending.delete(job.id);
      job.reject(reason);
    }
  }

  async #resultOf({ data: { unit } }: Job, outcome: Outcome): Promise<SeedResult | RunResult> {
    this.#finished++;
    this.capacity = Math.min(this.capacity + 1, maxCapacity);
    const fail = (worker: string, why: string): NoResult => {
      this.machineFailures.push({ unit: describeUnit(unit), worker, why, isFinal: true });
      return new NoResult(oneLine(`no result from ${worker}: ${why}`));
    };
    if (outcome.kind === 'error') throw new errorClasses[outcome.error](outcome.message);
    if (outcome.kind === 'failure') {
      const error = fail(outcome.worker, outcome.why);
      if (outcome.run === undefined || unit.kind !== 'run') throw error;
      return unpackRun(outcome.run, this.#options.store);
    }
    if (outcome.kind === 'run' && unit.kind === 'run') return unpackRun(outcome.run, this.#options.store);
    if (outcome.kind === 'seed' && unit.kind === 'seed' && outcome.result.report.seed === unit.request.seed)
      return outcome.result;
    throw fail('an unknown worker', 'the result belongs to another job');
  }

  async #onNotice(notice: Exclude<Notice, { kind: 'finished' }>): Promise<void> {
    if (notice.kind === 'retried') {
      const { unit, worker, why } = notice;
      this.machineFailures.push({ unit, worker, why, isFinal: false });
      return;
    }
    const run = await unpackRun(notice.run, this.#options.store).catch(this.#connection.warn);
    if (run?.result.kind !== 'summary') return;
    const { dir } = run.result.summary;
    this.#options.notify(oneLine(`worker ${notice.worker} found a violation after it had lost its job: ${dir}`));
    this.#violations.set(notice.id, run);
    const job = this.#exchange.pending.get(notice.id);
    if (job?.data.unit.kind !== 'run') return;
    this.#exchange.pending.delete(job.id);
    this.#exchange.removeUnwanted();
    job.resolve(run);
  }
}
