import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Executor,
  type JobKind,
  type JobResult,
  keyOf,
  type Leftovers,
  type MachineFailure,
  NoResult,
  type WorkerStatus,
  type WorkUnit,
} from '../../run/jobs/job.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs, now } from '../../support/host.ts';
import { oneLine } from '../../support/terminal.ts';
import { requiredCode } from './admission.ts';
import { type Connection, connect, messageOf, within } from './connection.ts';
import { unpackRun } from './evidence.ts';
import { Exchange, type PendingJob } from './exchange.ts';
import { Fleet } from './fleet.ts';
import { beat, heartbeatEveryMs, leave } from './heartbeats.ts';
import { Inbox } from './inbox.ts';
import { describeUnit, kindOf } from './job-kinds.ts';
import { withoutJobSecrets } from './job-secrets.ts';
import {
  isViolation,
  jobIdOf,
  jobPrefixOf,
  kindOfFinding,
  type Outcome,
  processName,
  submissionOf,
} from './protocol.ts';

export interface QueueOptions {
  /** May contain a password. */
  readonly url: string;
  /** Unique to the command, and the same when it is resumed. Part of the id of each job. */
  readonly submission: string;
  /** Receives the evidence of runs. */
  readonly store: string;
  /** The time limit of one attempt. By default it depends on the unit. */
  readonly jobTimeoutMs: number | undefined;
  /** How long the server may be full, or unreachable after the last result, before the command fails. */
  readonly outageLimitMs?: number;
  /** Aborted by an interrupt, with a reason such as `stopped by SIGINT`. */
  readonly signal: AbortSignal;
  notify(line: string): void;
}

/** @throws UsageError if BullMQ is not installed or the URL is invalid; EnvironmentError if the server cannot be used */
export async function openQueue<Unit extends WorkUnit = WorkUnit, Result = JobResult>(
  options: QueueOptions,
): Promise<Executor<Unit, Result>> {
  const connection = await connect(options.url, options.notify);
  const executor = new QueueExecutor(connection, options);
  try {
    await executor.heartbeat();
    // Each result is validated by the kind of its unit.
    return executor as Executor<Unit, Result>;
  } catch (error) {
    await executor[Symbol.asyncDispose]();
    throw new EnvironmentError(`--queue: cannot use ${connection.address}: ${messageOf(error)}`, { cause: error });
  }
}

interface Job extends PendingJob {
  readonly signal: AbortSignal;
  readonly result: Promise<unknown>;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

/** A command that stops at its first failure wastes little, and a long one has work queued while it is detached. */
const firstCapacity = 2000;
const maxCapacity = 100_000;
const defaultOutageLimitMs = 30_000;
const settling = { pollMs: 50, replyLimitMs: 3000, reportAfterMs: 2000 };
const errorClasses = { usage: UsageError, environment: EnvironmentError, other: Error };

/** After these signals the workers continue, so that `--resume` finds their results. */
const detaches = ({ reason }: AbortSignal): boolean => /SIGTERM|SIGHUP/.test(String(reason));

const isResultOf = (unit: WorkUnit, kind: JobKind, result: unknown): boolean =>
  kind.name === unit.kind && (kind.remote?.isResultOf?.(result, unit) ?? true);

class QueueExecutor implements Executor<WorkUnit, unknown> {
  capacity = firstCapacity;
  readonly machineFailures: MachineFailure[] = [];
  readonly #connection: Connection;
  readonly #options: QueueOptions;
  readonly #exchange: Exchange<Job>;
  readonly #fleet: Fleet;
  readonly #id = randomUUID();
  readonly #codes = new Set<string>();
  readonly #signals = new WeakSet<AbortSignal>();
  readonly #inbox: Inbox;
  readonly #submission: string;
  readonly #outageLimitMs: number;
  readonly #timer: NodeJS.Timeout;
  #finished = 0;
  #beats = 0;
  /** The last time that the server accepted writes or had a result. */
  #workedMs = monotonicMs();
  /** Set once the server has refused writes for too long. */
  #failure: EnvironmentError | undefined;
  #isClosed = false;

  constructor(connection: Connection, options: QueueOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#submission = submissionOf(jobPrefixOf(options.submission));
    this.#outageLimitMs = options.outageLimitMs ?? defaultOutageLimitMs;
    this.#fleet = new Fleet(connection, this.#submission, options.notify);
    this.#inbox = new Inbox(options, (id, kind, result) => this.#resolveEarly(id, kind, result));
    this.#exchange = new Exchange<Job>(connection, options.submission, {
      onOutcome: (job, outcome) => this.#resultOf(job, outcome).then(job.resolve, job.reject),
      onRetry: ({ unit, worker, why }) => this.machineFailures.push({ unit, worker, why, isFinal: false }),
      onViolation: (violation) => this.#inbox.receive(violation),
    });
    connection.redis.on('ready', () => {
      this.#workedMs = monotonicMs();
      this.#fleet.noteOutage();
      this.#exchange.resend();
    });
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

  async run(unit: WorkUnit, signal: AbortSignal): Promise<unknown> {
    const startedAt = now().toISOString();
    // Outside the `try`, because a unit that cannot go to a queue is a usage error of the whole command.
    const result = this.#submit(unit, signal);
    if (kindOf(unit).isInMemory) return result;
    try {
      return await result;
    } catch (error) {
      const why = messageOf(error);
      const origin = error instanceof NoResult && ({ isWorkerFailure: true } as const);
      return {
        startedAt,
        wallMs: 0,
        ...origin,
        result: signal.aborted ? { kind: 'interrupted' } : { kind: 'error', why },
      } satisfies JobResult;
    }
  }

  async withdraw(limitMs = Number.POSITIVE_INFINITY): Promise<Leftovers<unknown>> {
    if (this.#exchange.pending.size > 0) {
      this.#abandon(() => true, new NoResult('the job was withdrawn'));
      this.#exchange.removeUnwanted();
      this.capacity = firstCapacity;
    }
    const why = (await this.#awaitWorkers(limitMs)) ?? this.#inbox.problem;
    const violations = new Map(this.#inbox.late.results);
    if (why === undefined) return { violations };
    if (!this.#options.signal.aborted) this.#giveUp('the end of the command', why);
    return { violations, doubt: `a worker may have found a violation that did not arrive: ${why}` };
  }

  async heartbeat(): Promise<void> {
    const codes = [...this.#codes];
    const status = { name: processName(), codes, submissions: [this.#submission] };
    const { wasKnown, isFull } = await beat(this.#connection.redis, 'submitters', this.#id, status).catch((error) => {
      this.#fleet.noteOutage();
      this.#onRefusal(messageOf(error));
      throw error;
    });
    if (isFull) this.#onRefusal('the server is full (maxmemory)');
    else this.#workedMs = monotonicMs();
    if (this.#beats++ > 0 && !wasKnown) this.#fleet.noteOutage();
    if (!wasKnown) this.#exchange.resend();
    await this.#fleet.update(codes, { finished: this.#finished, pending: this.#exchange.pending.size });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { redis, warn } = this.#connection;
    const { signal } = this.#options;
    clearInterval(this.#timer);
    this.#isClosed = true;
    this.#abandon(() => true, new NoResult('the queue was closed'));
    const isResumable = signal.aborted || this.machineFailures.some(({ isFinal }) => isFinal);
    await this.#exchange.close(!signal.aborted ? 'nothing' : detaches(signal) ? 'everything' : 'results');
    if (!isResumable) this.#inbox.late.removeFile();
    if (redis.status === 'ready') await within(2000, leave(redis, 'submitters', this.#id).catch(warn));
    redis.disconnect();
  }

  /** Waits until no worker holds a job or a violation of this submission. Resolves to the reason if that is unknown. */
  async #awaitWorkers(limitMs: number): Promise<string | undefined> {
    const { redis, address, warn } = this.#connection;
    const { signal, notify } = this.#options;
    // In this order, because a worker sends its violations before it stops listing the submission.
    const look = async (): Promise<boolean | undefined> => {
      const { isIdle } =
        (await within(
          settling.replyLimitMs,
          this.heartbeat().then(() => this.#fleet),
        )) ?? {};
      if (isIdle === undefined) return undefined;
      // Storing evidence may take a while.
      return within(
        signal.aborted ? settling.replyLimitMs : this.#outageLimitMs,
        this.#exchange.readViolations().then(() => isIdle),
      );
    };
    const startMs = monotonicMs();
    let seenMs = startMs;
    let isReported = false;
    while (!this.#isClosed && this.#exchange.pending.size === 0) {
      const isIdle = redis.status === 'ready' ? await look().catch(warn) : undefined;
      if (isIdle) break;
      if (signal.aborted) return `the command was ${signal.reason} before all workers had finished`;
      const nowMs = monotonicMs();
      const { holders } = this.#fleet;
      if (isIdle === false) seenMs = nowMs;
      if (nowMs - startMs >= limitMs || nowMs - seenMs >= this.#outageLimitMs)
        return isIdle === false ? undefined : `cannot use ${address}`;
      if (!isReported && nowMs - startMs >= settling.reportAfterMs) {
        isReported = true;
        const workers = holders.join(', ') || 'workers to reconnect';
        notify(oneLine(`waiting for ${workers}, whose attempts may still find a violation`));
      }
      await sleep(settling.pollMs);
    }
    return undefined;
  }

  /** Workers cannot even take jobs from such a server, so waiting may never end. */
  #onRefusal(why: string): void {
    const { pending } = this.#exchange;
    const { address } = this.#connection;
    if (pending.size === 0) this.#workedMs = monotonicMs();
    if (pending.size === 0 || monotonicMs() - this.#workedMs < this.#outageLimitMs) return;
    this.#failure = new EnvironmentError(
      `--queue: ${address} has refused writes for ${this.#outageLimitMs / 1000} s: ${why}`,
    );
    this.#giveUp(counted(pending.size, 'job'), why);
    this.#abandon(() => true, this.#failure);
    this.#exchange.removeUnwanted();
  }

  #giveUp(unit: string, why: string): void {
    this.machineFailures.push({ unit, worker: this.#connection.address, why, isFinal: true });
  }

  #submit(unit: WorkUnit, signal: AbortSignal): Promise<unknown> {
    const { submission, jobTimeoutMs } = this.#options;
    const id = jobIdOf(submission, unit);
    const code = requiredCode(unit);
    if (signal.aborted) return Promise.reject(signal.reason);
    const known = this.#inbox.take(id, keyOf(unit)) ?? this.#exchange.pending.get(id)?.result;
    if (known !== undefined) return Promise.resolve(known);
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    let settle!: Pick<Job, 'resolve' | 'reject'>;
    const result = new Promise<unknown>((resolve, reject) => {
      settle = { resolve, reject };
    });
    const data = {
      code,
      unit: withoutJobSecrets(unit),
      ...(jobTimeoutMs !== undefined && { timeoutMs: jobTimeoutMs }),
    };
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

  #countResult(): void {
    this.#finished++;
    this.#workedMs = monotonicMs();
    this.capacity = Math.min(this.capacity + 1, maxCapacity);
  }

  /** A violation ends its job, whichever worker holds it. Returns false if the job is not pending. */
  #resolveEarly(id: string, kind: JobKind, result: unknown): boolean {
    const job = this.#exchange.pending.get(id);
    if (job === undefined || !isResultOf(job.data.unit, kind, result)) return false;
    this.#countResult();
    this.#exchange.settle(job);
    job.resolve(result);
    return true;
  }

  async #resultOf({ id, data: { unit } }: Job, outcome: Outcome): Promise<unknown> {
    this.#countResult();
    if (isViolation(outcome)) this.#inbox.markCounted(id);
    const fail = (worker: string, why: string): NoResult => {
      this.machineFailures.push({ unit: describeUnit(unit), worker, why, isFinal: true });
      return new NoResult(oneLine(`no result from ${worker}: ${why}`));
    };
    if (outcome.kind === 'error') throw new errorClasses[outcome.error](outcome.message);
    if (outcome.kind === 'failure') {
      const error = fail(outcome.worker, outcome.why);
      if (outcome.run === undefined || kindOf(unit).isInMemory) throw error;
      return { ...(await unpackRun(outcome.run, this.#options.store)), isWorkerFailure: true };
    }
    if (outcome.kind === 'run' && (outcome.run.of ?? 'run') === unit.kind)
      return unpackRun(outcome.run, this.#options.store);
    if (outcome.kind === 'value' && isResultOf(unit, kindOfFinding(outcome), outcome.result)) return outcome.result;
    throw fail('an unknown worker', 'the result belongs to another job');
  }
}
