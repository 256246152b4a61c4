/** Gives a lane to each job and webhook of an execution, and follows the jobs in the data of their queues. */

import { defined } from '../../../../support/defined.ts';
import { nowMs } from '../../../../support/time.ts';
import { type Data, idsOf, type RowChange } from '../../checker/outcome.ts';
import { Undrained } from '../errors.ts';
import type { ExecutionOptions } from '../execution/execution-options.ts';
import type { Lane, Origin } from '../execution/lane.ts';
import type { Transcript } from '../execution/transcript.ts';
import type { Job } from '../queues/format.ts';
import { type Queue, rowCountOf } from '../queues/queue.ts';
import { type Step, shapeOf } from '../traffic/step.ts';
import { JobLane } from './job-lane.ts';
import { WebhookLane } from './webhook-lane.ts';

const maxLanes = 24;
const maxAttempts = 30;

interface Host {
  readonly transcript: Transcript;
  /** The lane that moved last. */
  current(): Lane | undefined;
  onLane(lane: Lane): void;
  onChange(): void;
}

/** A job that is compared by its payload, because its effect is unknown. */
export interface UnrunJob {
  readonly queue: Queue;
  readonly job: Job;
  readonly why: 'delayed' | 'no worker' | 'no write' | 'cancelled';
}

export class CausedWork {
  readonly lanes: (JobLane | WebhookLane)[] = [];
  readonly #options: ExecutionOptions;
  readonly #host: Host;
  /** By role, as of the last inspection. */
  readonly #changes = new Map<string, readonly RowChange[]>();
  /** By connection, the names of the jobs in its transaction, for a queue that does not store them. */
  readonly #names = new Map<unknown, string[]>();
  readonly #delayed = new Set<string>();
  #error: unknown;

  constructor(options: ExecutionOptions, host: Host) {
    this.#options = options;
    this.#host = host;
  }

  get jobs(): JobLane[] {
    return this.lanes.filter((lane) => lane instanceof JobLane);
  }

  get unrun(): UnrunJob[] {
    return this.#options.testbed.traffic.queues.all.flatMap((queue): UnrunJob[] => {
      const lanes = this.jobs.filter((lane) => lane.queue === queue);
      const on = (side: 'before' | 'after'): Job[] =>
        this.#jobsOf(queue, side).filter(({ id }) => !lanes.some(({ job }) => job.id === id));
      const isPending = ({ state }: Job): boolean => state === 'ready' || state === 'delayed';
      const without = (jobs: Job[], others: Job[]): Job[] =>
        jobs.filter((job) => isPending(job) && !others.some((other) => JSON.stringify(other) === JSON.stringify(job)));
      const before = on('before');
      const after = on('after');
      return [
        ...without(before, after).map((job): UnrunJob => ({ queue, job, why: 'cancelled' })),
        ...without(after, before).map(
          (job): UnrunJob => ({ queue, job, why: job.state === 'delayed' ? 'delayed' : 'no worker' }),
        ),
        ...lanes
          .filter(({ job, attempts }) => attempts === 0 || !queue.writingJobs.has(job.name))
          .map(
            ({ job, attempts, stored = 'done' }): UnrunJob => ({
              queue,
              job: { ...job, state: stored },
              why: attempts === 0 ? 'no worker' : 'no write',
            }),
          ),
      ];
    });
  }

  /** Replaces the queues' own data with a row for each job that is compared by its payload. `ids` are those of the jobs. */
  withoutQueues(all: readonly RowChange[]): { changes: RowChange[]; ids: string[] } {
    const queues = this.#options.testbed.traffic.queues.all;
    const { own = [], others = [] } = Object.groupBy(all, (change) =>
      queues.some((queue) => queue.owns(change)) ? 'own' : 'others',
    );
    const rows = this.unrun
      .filter(({ queue }) => queue.isDedicated)
      .map(({ queue, job: { name, payload, state }, why }) => ({
        role: queue.role,
        table: `job ${name}`,
        isJob: true,
        [why === 'cancelled' ? 'before' : 'after']: { payload, failed: state === 'failed' },
      }));
    const numbers = this.jobs.flatMap(({ job }) => /(?<=^|:)\d{5,}$/.exec(job.id) ?? []);
    return { changes: [...others, ...rows], ids: [...idsOf({ changes: own }), ...numbers] };
  }

  /** @throws what an inspection has run into */
  requireIntact(): void {
    if (this.#error !== undefined) throw this.#error;
  }

  /** Looks for what an answered step has caused. Never rejects. */
  async inspect(step: Step): Promise<void> {
    const { traffic } = this.#options.testbed;
    const { mocks } = this.#options.testbed.state;
    const queues = traffic.queues.all.filter(({ role }) => role === step.role);
    try {
      for (const webhook of (await mocks.find(({ name }) => name === step.role)?.takeWebhooks()) ?? [])
        this.#addWebhook(webhook);
      const { connection, statements } = step.exchange;
      const names = statements.flatMap((statement) => step.queue?.queue.format.nameIn?.(statement) ?? []);
      this.#names.set(connection, [...(this.#names.get(connection) ?? []), ...names]);
      if (queues.length === 0 || (connection.isInTransaction && step.queue?.use !== 'fetch' && step.kind !== 'end'))
        return;
      const changes = await traffic.database(step.role).changes();
      this.#changes.set(step.role, changes);
      for (const queue of queues) this.#update(queue, this.#jobsOf(queue, 'after'), step);
      this.#names.delete(connection);
    } catch (error) {
      this.#error ??= error;
      this.#host.onChange();
    }
  }

  /** A delayed job stays delayed, however long the execution takes. Only a retry is awaited. */
  #jobsOf(queue: Queue, side: 'before' | 'after'): Job[] {
    return queue.jobsIn(this.#changes.get(queue.role) ?? [], side).map((job) => {
      if (job.dueMs === undefined || this.jobs.some((lane) => lane.job.id === job.id)) return job;
      const key = `${job.id} ${job.dueMs}`;
      if (job.state === 'delayed') this.#delayed.add(key);
      return this.#delayed.has(key) && job.state === 'ready' ? { ...job, state: 'delayed' } : job;
    });
  }

  #update(queue: Queue, jobs: readonly Job[], step: Step): void {
    const { showsEnd, custom } = queue.format;
    const unmatched = [...jobs];
    // Another job may get the id of one that has been removed.
    const lanes = this.jobs.filter(
      (lane) => lane.queue === queue && !(lane.stored === undefined && (showsEnd || lane.job.isAnonymous)),
    );
    const fetched = lanes.filter(({ isTaken, stored }) => isTaken && stored === 'ready');
    const attemptsBefore = this.#attempts;
    // Of equal elements, the oldest is gone first.
    for (const lane of lanes.toReversed()) {
      const at = unmatched.findIndex(({ id }) => id === lane.job.id);
      this.#setState(lane, at < 0 ? undefined : unmatched.splice(at, 1)[0]!.state);
    }
    // A poll may return several rows, of which the worker claims one.
    if (custom === 'table' && fetched.some(({ stored }) => stored === 'active'))
      for (const lane of fetched)
        if (lane.stored === 'ready' && lane.counts.size === 0 && !lane.hasSteps) lane.putBack();
    if (custom === 'table' && step.queue?.use === 'fetch')
      this.#takeFetched(lanes, step, rowCountOf(step) - (this.#attempts - attemptsBefore));
    for (const job of unmatched) {
      const isKnown = !job.isAnonymous && lanes.some((lane) => lane.job.id === job.id);
      if (!isKnown && (job.state === 'ready' || job.state === 'active') && queue.hasWorkerFor(job))
        this.#addJob(queue, job, step);
    }
  }

  get #attempts(): number {
    return this.lanes.reduce((sum, { attempts }) => sum + attempts, 0);
  }

  #setState(lane: JobLane, state: Job['state'] | undefined): void {
    const { stored: earlier, queue } = lane;
    if (state === earlier) return;
    lane.stored = state;
    lane.isQuiet = false;
    const isWaiting = state === 'ready' || state === 'delayed';
    if (!isWaiting && !lane.isTaken) this.#take(lane);
    // In a table, a lease looks like a delay.
    if (isWaiting && (queue.format.custom !== 'table' || earlier === 'active')) lane.isTaken = false;
    if (state === 'failed') this.#host.transcript.note(lane.request, 'response', 'the job fails, and is not retried');
    this.#host.onChange();
  }

  #takeFetched(lanes: readonly JobLane[], fetch: Step, count: number): void {
    const { summary } = defined(fetch.exchange.reply, 'the server has replied');
    const scoreOf = (lane: JobLane): number =>
      2 * Number(summary.split(/[ ,=]/).includes(lane.job.id)) + Number(!lane.isTaken);
    const waiting = lanes.filter(
      (lane) => !lane.isSettled && !lane.hasSteps && !lane.isInApplication && lane.queue.mayTake(fetch, lane.job),
    );
    for (const lane of waiting.sort((a, b) => scoreOf(b) - scoreOf(a)).slice(0, Math.max(0, count))) this.#take(lane);
  }

  #take(lane: JobLane): void {
    if (lane.attempts > 0) this.#host.transcript.note(lane.request, 'request', 'the queue delivers the job again');
    lane.take(nowMs(this.#options.time));
    this.#host.onChange();
    if (lane.attempts > maxAttempts)
      throw new Undrained(`${lane.origin.name} was delivered more than ${maxAttempts} times`, lane.queue);
  }

  #addJob(queue: Queue, job: Job, { exchange }: Step): void {
    const label = this.#names.get(exchange.connection)?.shift() ?? job.name;
    const origin = this.#originOf(`job ${job.name}`, job.payload);
    if (origin === undefined) return;
    const lane = new JobLane(this.#options.profile.laneOf(origin.key), { ...origin, name: `job ${label}` }, queue, job);
    this.#add(lane);
    if (job.state === 'active') this.#take(lane);
  }

  #addWebhook(webhook: WebhookLane['webhook']): void {
    const { method = 'POST', path, body = null } = webhook.request;
    const { profile, testbed } = this.#options;
    const origin = this.#originOf(
      `webhook ${shapeOf({ text: `${method} ${path.split('?')[0]}`, parameters: [] }, 'http')}`,
      body as Data,
    )!;
    // As through a load balancer, it need not reach the instance that made the call.
    const nodes = testbed.processes.nodesOf(webhook.to);
    const node = nodes[(nodes.indexOf(origin.cause.node) + 1) % nodes.length]!;
    this.#add(new WebhookLane(profile.laneOf(origin.key), node, origin, webhook));
  }

  #originOf(name: string, payload: Data): Origin | undefined {
    const cause = this.#host.current();
    if (cause === undefined) return undefined;
    // A name may contain an id.
    const kind = name.replaceAll(/[\w-]*\d{3}[\w-]*/g, '?');
    const { length } = this.lanes.filter(({ origin }) => origin.cause === cause && origin.kind === kind);
    return { cause, name, kind, payload, key: `${cause.origin?.key ?? cause.request} > ${kind} #${length + 1}` };
  }

  #add(lane: JobLane | WebhookLane): void {
    if (this.lanes.push(lane) > maxLanes)
      throw new Undrained(`the requests caused more than ${maxLanes} jobs and webhooks`, this.jobs.at(-1)?.queue);
    this.#host.onLane(lane);
  }
}
