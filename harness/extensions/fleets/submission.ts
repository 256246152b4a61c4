import type { Queue } from 'bullmq';
import { defined } from '../../support/defined.ts';
import { sendAll, sendEvenIfFull } from './commands.ts';
import type { Connection } from './connection.ts';
import {
  type JobData,
  jobPrefixOf,
  keepSeconds,
  maxAttempts,
  type Notice,
  notice,
  noticesKeyOf,
  parsed,
  prefix,
  queueNameOf,
  type Receipt,
  receiptKeyOf,
  type Violation,
  violation,
  violationsKeyOf,
} from './protocol.ts';

export interface JobAddress {
  readonly id: string;
  readonly code: string;
}

export const batchSize = 500;
/** The evidence of a run may take many megabytes. */
export const runsPerRead = 4;
/** Nothing reads the events, and each `completed` event has a copy of the result. */
const maxEvents = 10;

/** The jobs of one submission on the server. Every method may be repeated after an error. */
export class Submission {
  readonly #connection: Connection;
  readonly #jobPrefix: string;
  readonly #queues = new Map<string, Queue<JobData>>();

  constructor(connection: Connection, submission: string) {
    this.#connection = connection;
    this.#jobPrefix = jobPrefixOf(submission);
  }

  /** A job that the server already has is left as it is. */
  async add(jobs: readonly (JobAddress & { readonly data: JobData })[]): Promise<void> {
    const options = { attempts: maxAttempts, removeOnComplete: { age: keepSeconds }, stackTraceLimit: 0 };
    for (const [code, group] of Map.groupBy(jobs, (job) => job.code)) {
      const queue = this.#queueOf(code);
      // BullMQ sets this only once, and the server may have lost it since.
      await this.#connection.redis.hset(queue.toKey('meta'), 'opts.maxLenEvents', maxEvents);
      await queue.addBulk(
        group.map(({ id, data }) => ({ name: data.unit.kind, data, opts: { ...options, jobId: id } })),
      );
    }
  }

  /** The JSON of each job's outcome, or null if it has none yet. */
  async outcomes(jobs: readonly JobAddress[]): Promise<(string | null)[]> {
    const reads = jobs.map(({ id, code }) => ['hget', this.#queueOf(code).toKey(id), 'returnvalue'] as const);
    return (await sendAll(this.#connection.redis, reads)) as (string | null)[];
  }

  /** Replaces each violation with the receipt that `handle` returns. It gets undefined for a malformed one. */
  async readViolations(handle: (given: Violation | undefined) => Promise<Receipt>): Promise<void> {
    const { redis } = this.#connection;
    const key = violationsKeyOf(this.#jobPrefix);
    for (const ids of batches(await redis.hkeys(key), runsPerRead)) {
      const receipts = [];
      for (const [at, text] of (await redis.hmget(key, ...ids)).entries()) {
        if (text === null) continue;
        const id = defined(ids[at], 'the server returns one value for each id');
        receipts.push(['set', receiptKeyOf(id), await handle(parsed(violation, text)), 'EX', keepSeconds] as const);
      }
      await sendEvenIfFull(redis, [...receipts, ['hdel', key, ...ids]]);
    }
  }

  /** Deletes the notices only after `handle` has resolved. Resolves to their number. */
  async readNotices(handle: (notices: Notice[]) => Promise<void>): Promise<number> {
    const { redis } = this.#connection;
    const key = noticesKeyOf(this.#jobPrefix);
    const texts = await redis.lrange(key, 0, batchSize - 1);
    if (texts.length === 0) return 0;
    await handle(texts.flatMap((text) => parsed(notice, text) ?? []));
    await redis.ltrim(key, texts.length, -1);
    return texts.length;
  }

  async finished(): Promise<JobAddress[]> {
    const jobs: JobAddress[] = [];
    for (const [code, queue] of this.#queues) {
      const scan = { match: `${this.#jobPrefix}*`, count: 5000 };
      for await (const idsAndScores of this.#connection.redis.zscanStream(queue.toKey('completed'), scan))
        for (let at = 0; at < idsAndScores.length; at += 2) jobs.push({ id: idsAndScores[at], code });
    }
    return jobs;
  }

  /** Newest first, which is the order in which the server removes them fastest. */
  async waiting(): Promise<JobAddress[]> {
    const jobs: JobAddress[] = [];
    for (const [code, queue] of this.#queues)
      for (const id of await this.#connection.redis.lrange(queue.toKey('wait'), 0, -1))
        if (id.startsWith(this.#jobPrefix)) jobs.push({ id, code });
    return jobs;
  }

  /** Skips the jobs that a worker holds. */
  async remove(jobs: readonly JobAddress[]): Promise<void> {
    for (const batch of batches(jobs, batchSize))
      await Promise.all(batch.map(({ id, code }) => this.#queueOf(code).remove(id, { removeChildren: false })));
  }

  /** Removes everything that no worker holds. Unread violations stay until they expire. */
  async clear(): Promise<void> {
    await this.remove(await this.waiting());
    await this.remove(await this.finished());
    const events = [...this.#queues.values()].map((queue) => queue.toKey('events'));
    await this.#connection.redis.del(noticesKeyOf(this.#jobPrefix), ...events);
  }

  #queueOf(code: string): Queue<JobData> {
    const { bullmq, redis, warn } = this.#connection;
    let queue = this.#queues.get(code);
    if (queue === undefined) {
      const options = { connection: redis, prefix, skipVersionCheck: true, skipMetasUpdate: true };
      queue = new bullmq.Queue<JobData>(queueNameOf(code), options);
      this.#queues.set(code, queue.on('error', warn));
    }
    return queue;
  }
}

export function* batches<Item>(items: readonly Item[], size: number): Generator<Item[]> {
  for (let from = 0; from < items.length; from += size) yield items.slice(from, from + size);
}
