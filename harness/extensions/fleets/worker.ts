import { randomUUID } from 'node:crypto';
import { EventEmitter, once, setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Job, Worker } from 'bullmq';
import type { WorkUnit } from '../../run/jobs/job.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { counted } from '../../support/format.ts';
import { monotonicMs } from '../../support/host.ts';
import { oneLine } from '../../support/terminal.ts';
import { admit, offeredCode } from './admission.ts';
import { type Connection, messageOf, within } from './connection.ts';
import { Delivery } from './delivery.ts';
import { digestOfferedCode, outdated } from './fleet-code.ts';
import { beat, heartbeatEveryMs, leave, living, refusalOf } from './heartbeats.ts';
import { HeldJob, idOfJob } from './held-job.ts';
import { describeUnit } from './job-kinds.ts';
import type { Perform } from './performer.ts';
import {
  type Finding,
  isViolation,
  type JobData,
  type Outcome,
  prefix,
  processName,
  queueNameOf,
  submissionOf,
  withoutEvidence,
} from './protocol.ts';
import { Slots } from './slots.ts';

export interface WorkerOptions {
  readonly slots: number;
  /** Default: 1. See `RemoteJobs.prefersOneAtATime`. */
  readonly maxSolitary?: number;
  /** The jobs of a silent worker go to another one after at most 1.5 times this. */
  readonly lockMs: number;
  /** The values of secret options, which jobs do not carry. */
  readonly secrets?: Readonly<Record<string, string>>;
  readonly perform: Perform;
  /** Stops the worker. */
  readonly signal: AbortSignal;
  notify(line: string): void;
}

/** A worker whose jobs fail pauses, so that other workers get the next attempts. */
const firstPauseMs = 250;
const maxPauseMs = 4000;
/** How long a worker that is stopping waits for the server, and for the submitters of its violations. */
const handBackLimitMs = 5000;
const deliveryLimitMs = 10_000;

/** Executes the jobs of the queues for this process's code. It fetches them itself, because the queues share slots. */
export class QueueWorker {
  readonly #connection: Connection;
  readonly #options: WorkerOptions;
  readonly #slots: Slots;
  readonly #id = randomUUID();
  readonly #held = new Set<Promise<void>>();
  readonly #events = new EventEmitter();
  readonly #logged = new Set<string>();
  readonly #deliveries = new Set<Delivery>();
  /** The number of held jobs of each submission. A job is held until its violation is confirmed. */
  readonly #submissions = new Map<string, number>();
  /** The submissions whose submitters are running. */
  #awaited = new Set<string>();
  #hasLeft = false;
  #fetches = 0;
  #finished = 0;
  #pause = { lengthMs: 0, untilMs: 0 };

  constructor(connection: Connection, options: WorkerOptions) {
    this.#connection = connection;
    this.#options = options;
    this.#slots = new Slots(options.slots, undefined, options.maxSolitary);
    setMaxListeners(0, options.signal);
  }

  /** Resolves after the signal, once the jobs are handed back. @throws EnvironmentError if the server refuses it */
  async serve(): Promise<void> {
    const { redis, address, warn } = this.#connection;
    const { signal, slots, notify } = this.#options;
    await digestOfferedCode(notify);
    await this.#heartbeat().catch((error: unknown) => {
      throw new EnvironmentError(`--queue: cannot use ${address}: ${messageOf(error)}`);
    });
    const timer = setInterval(() => redis.status === 'ready' && this.#heartbeat().catch(warn), heartbeatEveryMs);
    const codes = offeredCode();
    const queues = codes.map((code) => ({ code, queue: this.#open(code) }));
    const fetching = queues.map(({ code, queue }) => this.#fetchFrom(queue, code));
    notify(`worker ${processName()} is ready: ${counted(slots, 'slot')}, ${codes.at(-1)}, ${address}`);
    if (!signal.aborted) await once(signal, 'abort');
    // Runs must clean up even if the server is unreachable.
    while (this.#slots.busy > 0) await once(this.#events, 'released');
    const handBack = async (): Promise<void> => {
      await Promise.all(fetching);
      await Promise.all(this.#held);
    };
    if (this.#deliveries.size > 0) await within(deliveryLimitMs, handBack().catch(warn));
    else if (redis.status === 'ready') await within(handBackLimitMs, handBack().catch(warn));
    for (const delivery of this.#deliveries) delivery.abandon(`the worker was ${signal.reason}`);
    // Last, because a submitter does not wait for a worker that has left.
    clearInterval(timer);
    this.#hasLeft = true;
    if (redis.status === 'ready') await within(1000, leave(redis, 'workers', this.#id).catch(warn));
    await within(1000, Promise.all(queues.map(({ queue }) => queue.close(true))));
    notify(`worker ${processName()} ${signal.reason} after ${counted(this.#finished, 'job')}`);
  }

  #open(code: string): Worker {
    const { bullmq, redis, warn } = this.#connection;
    const { lockMs } = this.#options;
    const queue = new bullmq.Worker(queueNameOf(code), null, {
      connection: redis,
      prefix,
      skipVersionCheck: true,
      drainDelay: 1,
      lockDuration: lockMs,
      stalledInterval: Math.ceil(lockMs / 4),
      // `HeldJob` counts the attempts.
      maxStalledCount: 1_000_000,
    });
    queue.on('error', warn).startStalledCheckTimer().catch(warn);
    return queue;
  }

  async #fetchFrom(queue: Worker, code: string): Promise<void> {
    const { signal } = this.#options;
    let isDrained = true;
    while (!signal.aborted && !this.#refuses(code)) {
      const pauseMs = this.#pause.untilMs - monotonicMs();
      if (pauseMs > 0) await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      else if (this.#slots.room <= 0) await once(this.#events, 'released');
      else {
        const fetches: Promise<boolean>[] = Array.from({ length: isDrained ? 1 : this.#slots.room }, () =>
          this.#fetch(queue, isDrained),
        );
        isDrained = (await Promise.all(fetches)).includes(false);
      }
    }
  }

  async #fetch(queue: Worker, block: boolean): Promise<boolean> {
    try {
      const job: Job | undefined = await queue.getNextJob(`${this.#id}:${this.#fetches++}`, { block });
      if (job === undefined) return false;
      this.#count(job, 1);
      const held: Promise<void> = this.#process(job)
        .catch(this.#connection.warn)
        .finally(() => {
          this.#held.delete(held);
          this.#count(job, -1);
        });
      this.#held.add(held);
      return true;
    } catch (error) {
      this.#connection.warn(error);
      await sleep(1000);
      return false;
    }
  }

  /** A submitter waits for the workers that hold its jobs, so a change is announced at once. */
  #count(job: Job, change: 1 | -1): void {
    const submission = submissionOf(idOfJob(job));
    const before = this.#submissions.get(submission) ?? 0;
    const { redis, warn } = this.#connection;
    if (before + change === 0) this.#submissions.delete(submission);
    else this.#submissions.set(submission, before + change);
    if ((before === 0 || before + change === 0) && redis.status === 'ready') this.#announce().catch(warn);
  }

  async #process(job: Job): Promise<void> {
    const { lockMs, signal, notify } = this.#options;
    const { code, unit: given, timeoutMs } = (job.data ?? {}) as Partial<JobData>;
    const admitted = admit({ code, unit: given }, this.#options.secrets);
    const held = new HeldJob(this.#connection, job, lockMs, notify);
    if ('refusal' in admitted) {
      this.#logOnce(`refusing a job: ${admitted.refusal}`);
      // Every worker of this queue has the same code, and would refuse it too.
      const message = oneLine(`worker ${processName()} refuses the job: ${admitted.refusal}`);
      return held.finish({ kind: 'error', error: 'usage', message });
    }
    const { unit } = admitted;
    const slot = this.#isAvailable && !this.#refuses(code) ? this.#slots.acquire(unit) : undefined;
    if (slot === undefined) return held.handBack();
    await slot;
    const limitMs = typeof timeoutMs === 'number' && timeoutMs > 0 ? timeoutMs : undefined;
    const outcome = signal.aborted ? undefined : (held.start(unit) ?? (await this.#attempt(unit, limitMs)));
    this.#slots.release(unit);
    this.#events.emit('released');
    if (outcome === undefined || (signal.aborted && outcome.kind === 'failure')) return held.handBack();
    // Not even a violation counts, because it may be one of the new code.
    if (this.#refuses(code)) {
      if (isViolation(outcome))
        notify(oneLine(`discarding a violation of ${describeUnit(unit)}: the code has changed`));
      return held.handBack();
    }
    this.#finished++;
    return isViolation(outcome) ? this.#deliver(idOfJob(job), held, unit, outcome) : held.finish(outcome, unit);
  }

  async #deliver(job: string, held: HeldJob, unit: WorkUnit, finding: Finding): Promise<void> {
    const hasSubmitter = (): boolean => this.#awaited.has(submissionOf(job));
    const { notify } = this.#options;
    const delivery = new Delivery({ connection: this.#connection, job, unit, finding, hasSubmitter, notify });
    this.#deliveries.add(delivery);
    await delivery.begin();
    await held.finish(withoutEvidence(finding), unit);
    await delivery.confirm();
    this.#deliveries.delete(delivery);
  }

  #refuses(code: string | undefined): boolean {
    const why = outdated(code);
    if (why !== undefined) this.#logOnce(`refusing the jobs of the config: this worker has ${why}`);
    return why !== undefined;
  }

  get #isAvailable(): boolean {
    return !this.#options.signal.aborted && monotonicMs() >= this.#pause.untilMs;
  }

  async #attempt(unit: WorkUnit, limitMs: number | undefined): Promise<Outcome> {
    const outcome = await this.#options
      .perform(unit, limitMs, this.#options.signal)
      .catch((error: unknown): Outcome => ({ kind: 'failure', worker: processName(), why: messageOf(error) }));
    const lengthMs = outcome.kind === 'failure' ? Math.min(2 * this.#pause.lengthMs || firstPauseMs, maxPauseMs) : 0;
    this.#pause = { lengthMs, untilMs: monotonicMs() + lengthMs };
    return outcome;
  }

  async #announce(): Promise<void> {
    if (this.#hasLeft) return;
    const { size, busy } = this.#slots;
    const submissions = [...this.#submissions.keys()];
    const status = { name: processName(), codes: [...offeredCode()], slots: size, busy, finished: this.#finished };
    await beat(this.#connection.redis, 'workers', this.#id, { ...status, submissions });
  }

  async #heartbeat(): Promise<void> {
    await this.#announce();
    const submitters = await living(this.#connection.redis, 'submitters');
    this.#awaited = new Set(submitters.flatMap(({ submissions = [] }) => submissions));
    for (const { name, codes } of submitters) {
      const refusal = refusalOf(codes, offeredCode());
      if (refusal !== undefined) this.#logOnce(`refusing the work of ${name}: ${refusal}`);
    }
  }

  #logOnce(line: string): void {
    if (!this.#logged.has(line)) this.#options.notify(oneLine(line));
    this.#logged.add(line);
  }
}
