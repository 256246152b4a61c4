import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicMs } from '../../support/host.ts';
import { type Connection, within } from './connection.ts';
import { kindOf } from './job-kinds.ts';
import {
  isViolation,
  type JobData,
  type Notice,
  type Outcome,
  outcome,
  parsed,
  type Receipt,
  type Violation,
} from './protocol.ts';
import { batches, batchSize, type JobAddress, runsPerRead, Submission } from './submission.ts';

export interface PendingJob extends JobAddress {
  readonly data: JobData;
}

export interface ExchangeHandlers<Job> {
  /** Called at most once each time that a job is added. */
  onOutcome(job: Job, outcome: Outcome): Promise<void>;
  onRetry(notice: Extract<Notice, { kind: 'retried' }>): void;
  /** May be called again for the same violation. Undefined if it is malformed. */
  onViolation(violation: Violation | undefined): Promise<Receipt>;
}

const idleMs = 40;
/** A worker may die between completing a job and sending its notice. */
const scanEveryMs = 10_000;
/** By then the result is in the submitter's checkpoint. */
const removeAfterMs = 1000;
const closeLimitMs = 20_000;

/**
 * Keeps the server's jobs equal to the pending ones, and collects their outcomes. One loop sends all commands, so that
 * adding a job never races with removing it.
 */
export class Exchange<Job extends PendingJob> {
  readonly pending = new Map<string, Job>();
  readonly #submission: Submission;
  readonly #connection: Connection;
  readonly #handlers: ExchangeHandlers<Job>;
  readonly #unsent = new Set<string>();
  /** In the order of their deadlines. */
  readonly #collected = new Map<string, JobAddress & { readonly removeAtMs: number }>();
  readonly #loop: Promise<void>;
  #reading: Promise<unknown> = Promise.resolve();
  #hasUnwantedJobs = false;
  #isClosed = false;
  #scanAtMs = monotonicMs() + scanEveryMs;

  constructor(connection: Connection, submission: string, handlers: ExchangeHandlers<Job>) {
    this.#connection = connection;
    this.#submission = new Submission(connection, submission);
    this.#handlers = handlers;
    this.#loop = this.#run();
  }

  add(job: Job): void {
    this.pending.set(job.id, job);
    this.#collected.delete(job.id);
    this.#unsent.add(job.id);
  }

  /** Ends a pending job. It is removed from the server later. */
  settle({ id, code }: Job): void {
    this.pending.delete(id);
    this.#collected.set(id, { id, code, removeAtMs: monotonicMs() + removeAfterMs });
  }

  /** Resolves once every violation that the server has now is handled. */
  readViolations(): Promise<void> {
    const read = this.#reading.then(() => this.#submission.readViolations(this.#handlers.onViolation));
    this.#reading = read.catch(() => undefined);
    return read;
  }

  /** For a server that may have lost data. */
  resend(): void {
    this.#unsent.clear();
    for (const id of this.pending.keys()) this.#unsent.add(id);
  }

  /** Removes the submission's waiting jobs that are not pending, including those from before a `--resume`. */
  removeUnwanted(): void {
    this.#hasUnwantedJobs = true;
  }

  /** `keep` names what stays on the server for a later `--resume`. */
  async close(keep: 'everything' | 'results' | 'nothing'): Promise<void> {
    this.#isClosed = true;
    const cleanUp = async (): Promise<void> => {
      await this.#loop;
      await this.#submission.remove([...this.#collected.values()]);
      if (keep === 'results') await this.#submission.remove(await this.#submission.waiting());
      if (keep === 'nothing') await this.#submission.clear();
    };
    if (this.#connection.redis.status === 'ready') await within(closeLimitMs, cleanUp().catch(this.#connection.warn));
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      try {
        if (!(await this.#step())) await sleep(idleMs);
      } catch (error) {
        this.#connection.warn(error);
        this.resend();
        await sleep(1000);
      }
    }
  }

  /** Resolves to true if more work is ready. */
  async #step(): Promise<boolean> {
    const submission = this.#submission;
    if (this.#hasUnwantedJobs) {
      this.#hasUnwantedJobs = false;
      await submission.remove((await submission.waiting()).filter(({ id }) => !this.pending.has(id)));
    }
    await this.readViolations();
    const notices = await submission.readNotices(async (batch) => {
      for (const notice of batch) if (notice.kind === 'retried') this.#handlers.onRetry(notice);
      await this.#collect(batch.flatMap((notice) => (notice.kind === 'finished' ? notice.id : [])));
    });
    if (monotonicMs() >= this.#scanAtMs) {
      await this.#collect((await submission.finished()).map(({ id }) => id));
      this.#scanAtMs = monotonicMs() + scanEveryMs;
    }
    await this.#removeCollected();
    // Last, because a full server refuses it, and the steps above make room.
    await this.#send();
    return notices === batchSize || this.#unsent.size > 0;
  }

  async #send(): Promise<void> {
    const jobs: Job[] = [];
    for (const id of this.#unsent) {
      this.#unsent.delete(id);
      const job = this.pending.get(id);
      if (job !== undefined && jobs.push(job) === 2 * batchSize) break;
    }
    await this.#submission.add(jobs);
    // Jobs from before a `--resume` may have finished already.
    await this.#collect(jobs.map(({ id }) => id));
  }

  async #collect(ids: readonly string[]): Promise<void> {
    const jobs = ids.flatMap((id) => this.pending.get(id) ?? []);
    const hasRuns = jobs.some(({ data }) => !kindOf(data.unit).isInMemory);
    for (const batch of batches(jobs, hasRuns ? runsPerRead : batchSize)) {
      const texts = await this.#submission.outcomes(batch);
      const outcomes = texts.map((text) => (text === null ? undefined : (parsed(outcome, text) ?? invalidOutcome)));
      // The evidence of a violation is sent separately, before its job is completed.
      if (outcomes.some((one) => one !== undefined && isViolation(one))) await this.readViolations();
      for (const [at, job] of batch.entries()) {
        if (outcomes[at] === undefined || this.pending.get(job.id) !== job) continue;
        this.pending.delete(job.id);
        await this.#handlers.onOutcome(job, outcomes[at]);
        if (!this.pending.has(job.id)) this.settle(job);
      }
    }
  }

  async #removeCollected(): Promise<void> {
    const due: JobAddress[] = [];
    for (const job of this.#collected.values()) {
      if (job.removeAtMs > monotonicMs()) break;
      this.#collected.delete(job.id);
      due.push(job);
    }
    await this.#submission.remove(due);
  }
}

const invalidOutcome: Outcome = { kind: 'failure', worker: 'an unknown worker', why: 'the result is malformed' };
