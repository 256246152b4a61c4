import type { Job } from 'bullmq';
import { z } from 'zod';
import type { WorkUnit } from '../../run/jobs/job.ts';
import { defined } from '../../support/defined.ts';
import { oneLine } from '../../support/terminal.ts';
import { sendAll } from './commands.ts';
import type { Connection } from './connection.ts';
import { describeUnit } from './job-kinds.ts';
import { keepSeconds, maxAttempts, type Notice, noticesKeyOf, type Outcome, prefix, processName } from './protocol.ts';

/** The job's progress. BullMQ counts stalls, but not whose they were, or whether the job had started. */
const lastStart = z.object({ worker: z.string(), stalls: z.number(), lostAttempts: z.number() });

export const idOfJob = ({ id }: Job): string => defined(id, 'a fetched job has an id');

/** A job whose lock this worker holds, until it calls `finish` or `handBack`. */
export class HeldJob {
  readonly #connection: Connection;
  readonly #job: Job;
  readonly #renewal: NodeJS.Timeout;
  readonly #notify: (line: string) => void;
  /** The worker that stopped responding during the previous attempt. */
  readonly #lostWorker: string | undefined;
  readonly #lostAttempts: number;
  /** Set during the attempt, until the loss of its lock is reported. */
  #unit: WorkUnit | undefined;

  constructor(connection: Connection, job: Job, lockMs: number, notify: (line: string) => void) {
    this.#connection = connection;
    this.#job = job;
    this.#notify = notify;
    const last = lastStart.safeParse(job.progress).data;
    this.#lostWorker = last !== undefined && job.stalledCounter > last.stalls ? last.worker : undefined;
    this.#lostAttempts = (last?.lostAttempts ?? 0) + (this.#lostWorker === undefined ? 0 : 1);
    // An attempt continues without its lock, because a real run may still find a violation that the next one misses.
    this.#renewal = setInterval(() => {
      if (connection.redis.status === 'ready') this.#renew(lockMs).catch(connection.warn);
    }, lockMs / 4);
  }

  /** Records the start of an attempt. Returns the job's outcome instead if it has no attempts left. */
  start(unit: WorkUnit): Outcome | undefined {
    const job = this.#job;
    const worker = this.#lostWorker;
    this.#unit = unit;
    if (worker !== undefined) {
      const why = 'the worker stopped responding';
      if (this.#failedAttempts >= maxAttempts) return { kind: 'failure', worker, why };
      void this.#send({ kind: 'retried', unit: describeUnit(unit), worker, why });
    }
    const progress = { worker: processName(), stalls: job.stalledCounter, lostAttempts: this.#lostAttempts };
    job.updateProgress(progress).catch((error: unknown) => this.#warnUnlessLost(error));
    return undefined;
  }

  /** Completes the job, or returns it to the front of the queue if it failed and has attempts left. */
  async finish(outcome: Outcome, unit?: WorkUnit): Promise<void> {
    const job = this.#job;
    this.#unit = undefined;
    if (outcome.kind === 'failure' && unit !== undefined) {
      const { worker, why } = outcome;
      this.#notify(oneLine(`${describeUnit(unit)} failed on ${worker}: ${why}`));
      if (this.#failedAttempts + 1 < maxAttempts) {
        job.opts.lifo = true;
        await this.#send({ kind: 'retried', unit: describeUnit(unit), worker, why });
        await this.#release(job.moveToFailed(new Error(why), this.#token, false));
        return;
      }
    }
    if (await this.#release(job.moveToCompleted(outcome, this.#token, false))) {
      // BullMQ removes old jobs only when another one completes, which may never happen in the queue of an old version.
      const keys = [job.id, 'completed', 'events'].map((name) => `${prefix}:${job.queueName}:${name}`);
      await this.#send({ kind: 'finished', id: idOfJob(job) }, keys);
    }
  }

  /** Does not count as an attempt. */
  async handBack(): Promise<void> {
    this.#unit = undefined;
    await this.#release(this.#job.moveToWait(this.#job.token));
  }

  get #token(): string {
    return defined(this.#job.token, 'a fetched job has the token of its lock');
  }

  get #failedAttempts(): number {
    return this.#job.attemptsMade + this.#lostAttempts;
  }

  /** Resolves to false if the job was not moved. If it still exists, it stalls and goes to another worker. */
  async #release(move: Promise<unknown>): Promise<boolean> {
    try {
      await move;
      return true;
    } catch (error) {
      this.#warnUnlessLost(error);
      return false;
    } finally {
      clearInterval(this.#renewal);
    }
  }

  async #renew(lockMs: number): Promise<void> {
    if ((await this.#job.extendLock(this.#token, lockMs)) === 1 || this.#unit === undefined) return;
    this.#notify(oneLine(`lost the job of ${describeUnit(this.#unit)}; only a violation of this attempt will count`));
    this.#unit = undefined;
  }

  /** BullMQ gives a numeric code to the errors that mean a lost lock or a removed job. */
  #warnUnlessLost(error: unknown): void {
    if (typeof (error as { code?: unknown }).code !== 'number') this.#connection.warn(error);
  }

  /** No result depends on a notice, so one that the server refuses is only reported. */
  async #send(notice: Notice, expiring: readonly string[] = []): Promise<void> {
    const key = noticesKeyOf(idOfJob(this.#job));
    await sendAll(this.#connection.redis, [
      ['rpush', key, JSON.stringify(notice)],
      ...[key, ...expiring].map((one) => ['expire', one, keepSeconds] as const),
    ]).catch(this.#connection.warn);
  }
}
