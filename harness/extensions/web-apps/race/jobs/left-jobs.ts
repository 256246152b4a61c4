/**
 * A job gets no lane if its queue's format sees no worker for it, or does not see the job. That may be a misreading, so
 * before a pass the real workers run freely on such a job. Only if they leave it too does it belong to another queue.
 */
import type { RaceOrder } from '../../../../store/race-record.ts';
import { nowMs, sleep } from '../../../../support/time.ts';
import { settleMs } from '../attribution/silence.ts';
import { Undecided } from '../errors.ts';
import type { Execution } from '../execution/execution.ts';
import type { Job } from '../queues/format.ts';
import type { Queue } from '../queues/queue.ts';
import type { Observed } from '../queues/waits.ts';

interface LeftJob {
  readonly queue: Queue;
  /** Undefined if something was enqueued, but the queue's data has never shown a job. */
  readonly job: Job | undefined;
}

type Ended = Pick<Execution, 'steps'> & { readonly work: Pick<Execution['work'], 'unrun'> };

const kindOf = ({ queue, job }: LeftJob): string => JSON.stringify([queue.name, job?.name, job?.channel]);
const nameOf = ({ job }: LeftJob): string => (job === undefined ? 'a job' : `job ${job.name}`);

function leftJobsOf({ work, steps }: Ended): LeftJob[] {
  const enqueued = new Set(steps.flatMap(({ queue }) => (queue?.use === 'enqueue' ? queue.queue : [])));
  return [
    ...work.unrun.filter(({ why }) => why === 'no worker'),
    ...[...enqueued].filter(({ hasShownJobs }) => !hasShownJobs).map((queue) => ({ queue, job: undefined })),
  ].filter((left) => !left.queue.unservedJobs.has(kindOf(left)));
}

export class LeftJobs {
  readonly #testbed: Observed;
  /** By kind of job, an order that leaves one. */
  readonly #orders = new Map<string, RaceOrder>();

  constructor(testbed: Observed) {
    this.#testbed = testbed;
  }

  add(execution: Ended, order: RaceOrder): void {
    if (order.fault !== undefined) return;
    for (const kind of leftJobsOf(execution).map(kindOf)) if (!this.#orders.has(kind)) this.#orders.set(kind, order);
  }

  /** `execute` must leave the data as the execution did. @throws Undecided */
  async requireNoWorker(execute: (order: RaceOrder) => Promise<Ended>): Promise<void> {
    for (const order of new Set(this.#orders.values())) {
      const left = leftJobsOf(await execute(order));
      if (left.length === 0) continue;
      await this.#offer(left);
      for (const one of left) if (one.job !== undefined) one.queue.unservedJobs.add(kindOf(one));
    }
  }

  async #offer(left: readonly LeftJob[]): Promise<void> {
    const { time, traffic, hangMs, silence } = this.#testbed;
    const waiting = [...traffic.gate.held, ...traffic.gate.fetching].map(({ queue }) => queue!.queue);
    const fetches = new Map(left.map(({ queue }) => [queue, queue.fetches]));
    const isUnasked = ({ queue }: LeftJob): boolean => !waiting.includes(queue) && queue.fetches === fetches.get(queue);
    const neededMs = silence.fullMs + 2 * Math.max(...left.map(({ queue }) => queue.pollMs));
    const writers = new Set<string>();
    traffic.onServed = ({ kind, exchange }) => kind === 'write' && writers.add(exchange.connection.link.from);
    traffic.mode = 'serving';
    try {
      const endMs = nowMs(time) + neededMs + hangMs;
      for (let idleMs = 0; idleMs < neededMs && nowMs(time) < endMs; ) {
        await sleep(time, settleMs);
        for (const one of left) if (await this.#isTaken(one, writers)) throw misread(one);
        if (!left.some(isUnasked) && !this.#testbed.isBusy(traffic.queues.workers)) idleMs += settleMs;
      }
      const unasked = left.find(isUnasked);
      if (unasked !== undefined) throw unpolled(unasked, hangMs);
    } finally {
      traffic.onServed = undefined;
      await traffic.pause();
    }
  }

  async #isTaken({ queue, job }: LeftJob, writers: ReadonlySet<string>): Promise<boolean> {
    const { queues, databases } = this.#testbed.traffic;
    if (queues.all.some(({ role, workers }) => role === queue.role && [...workers].some((node) => writers.has(node))))
      return true;
    if (job === undefined) return false;
    const stored = queue.jobsIn(await databases.get(queue.role)!.changes(), 'after');
    return !stored.some(({ id, state }) => id === job.id && state === 'ready');
  }
}

function misread(left: LeftJob): Undecided {
  const { name, role, waits } = left.queue;
  return new Undecided(
    `${nameOf(left)} stayed in ${name} during the race, but a worker acted on it afterwards (${[...waits].join('; ')}); faultline has misread this queue, so try its default names and settings, or leave jobs unraced with 'queues: false' in the role ${role}`,
  );
}

function unpolled(left: LeftJob, hangMs: number): Undecided {
  const { name, waits, format } = left.queue;
  return new Undecided(
    `${nameOf(left)} stayed in ${name}, and no worker asked for a job within ${hangMs / 1000} s (earlier, ${[...waits].join('; ')}); see the worker's log, or lower ${format.settings.poll ?? 'the interval of its polls'}`,
  );
}
