/** Lets the real workers take the jobs of an execution, one fetch at a time, and waits for what they do. */

import { defined } from '../../../../support/defined.ts';
import { nowMs } from '../../../../support/time.ts';
import { settleMs } from '../attribution/silence.ts';
import { Undrained } from '../errors.ts';
import type { ExecutionOptions } from '../execution/execution-options.ts';
import type { Lane } from '../execution/lane.ts';
import type { Progress } from '../execution/progress.ts';
import type { Gate } from '../queues/gate.ts';
import { mayBlock, type Queue } from '../queues/queue.ts';
import { whileBusy } from '../traffic/race-time.ts';
import type { Step } from '../traffic/step.ts';
import type { CausedWork } from './caused-work.ts';
import type { JobLane } from './job-lane.ts';

/** Polls that overlap, as with setInterval, would pile up until they use all connections of a pool. */
const maxHeldPolls = 5;
const tickMs = 2;

/** A worker that is about to claim a job needs no waking. */
const claimsFirst = (fetches: readonly Step[]): Step[] =>
  fetches.toSorted((a, b) => Number(mayBlock(a)) - Number(mayBlock(b)));

export class Workers {
  /** After a fault, a worker may be silent because it is reconnecting. */
  isFaulted = false;
  readonly #options: ExecutionOptions;
  readonly #work: CausedWork;
  readonly #progress: Progress;
  readonly #gate: Gate;
  readonly #lanes: () => Lane[];
  /** The number of blocking pops that waited before any job started. */
  readonly #idlePops = new Map<Queue, number>();
  /** The jobs that could not start, each with the condition for another try. */
  readonly #waiting = new Map<JobLane, () => boolean>();

  constructor(options: ExecutionOptions, work: CausedWork, progress: Progress, lanes: () => Lane[]) {
    this.#lanes = lanes;
    this.#options = options;
    this.#work = work;
    this.#progress = progress;
    this.#gate = options.testbed.traffic.gate;
  }

  get limitMs(): number {
    return Math.max(this.#options.testbed.hangMs, this.#options.withinMs ?? 0);
  }

  /** Beyond the interval of its polls, for a busy worker to ask for another job. */
  get #freeSlotMs(): number {
    return this.#options.testbed.silence.briefMs;
  }

  /** Lets the worker fetch until it has the job, or has to wait. It may also take older jobs, or a batch. @throws Undrained */
  async start(lane: JobLane): Promise<void> {
    const { time, testbed } = this.#options;
    const startMs = nowMs(time);
    let changedMs = startMs;
    let fetchedMs = startMs;
    while (!lane.isTaken && !lane.isLeft) {
      const { count } = this.#progress;
      const isWorkerFree = this.#runningBeside(lane).length === 0;
      if (!this.#isBehindStep(lane) && this.#fetchFor(lane)) {
        if (isWorkerFree) this.#recordPollWait(lane, nowMs(time) - fetchedMs);
        await this.settle();
        fetchedMs = nowMs(time);
      } else if (await this.#mustWait(lane, nowMs(time) - changedMs)) return;
      else await this.#tick();
      if (count !== this.#progress.count) changedMs = nowMs(time);
      if (lane.isTaken || !isWorkerFree) continue;
      // A scheduled job may occupy the worker.
      if (nowMs(time) - fetchedMs > this.#freeSlotMs + lane.queue.pollMs) testbed.traffic.release();
      lane.isLeft = lane.stored === 'ready' && lane.queue.isExhaustedSince(changedMs) && lane.origin.cause.isDone;
      if (nowMs(time) - startMs > this.limitMs) throw this.#undrained(lane);
    }
    lane.hasMoved = true;
    await this.settle();
  }

  /** Whether another lane has to move before the job can start. */
  async #mustWait(lane: JobLane, waitedMs: number): Promise<boolean> {
    const { queue, job, origin } = lane;
    const { fullWorkers } = this.#options.profile;
    const waitUntil = (isOver: () => boolean): true => {
      this.#waiting.set(lane, isOver);
      lane.waitsForWorker = true;
      return true;
    };
    if (this.#isBehindStep(lane)) return waitUntil(() => !this.#isBehindStep(lane));
    const running = this.#runningBeside(lane);
    // Its cause may have yet to notify the worker.
    if (running.length === 0 && !(queue.format.custom !== undefined && origin.cause.hasSteps)) return false;
    const { position } = origin.cause;
    const load = [
      job.channel,
      job.name,
      running.length === 0 ? position : running.map((other) => other.job.channel).sort(),
    ].join('\n');
    const overdueMs = waitedMs - (fullWorkers.has(load) ? 0 : this.#freeSlotMs + queue.pollMs);
    if (overdueMs < 0 || (job.dueMs ?? 0) > Date.now()) return false;
    if (!(await this.#progress.staysSilent(settleMs, 0)) || this.#canFetch(lane, overdueMs) || this.#isBehindStep(lane))
      return false;
    fullWorkers.add(load);
    if (running.length === 0) return waitUntil(() => origin.cause.position !== position || origin.cause.isDone);
    lane.hasWaitedForWorker = true;
    return waitUntil(() => running.some(({ isRunning }) => !isRunning));
  }

  #runningBeside(lane: JobLane): JobLane[] {
    return this.#work.jobs.filter((other) => other.queue === lane.queue && other.isRunning);
  }

  /** Before the step is added to its lane. */
  onStep(lane: JobLane, { exchange }: Step, isAlone: boolean): void {
    const { profile, time } = this.#options;
    const { from } = exchange.connection.link;
    if (!lane.hasSteps && !this.isFaulted && (isAlone || !lane.isQuiet))
      profile.recordGap(lane.position, nowMs(time) - lane.resumedMs);
    if (lane.queue.workers.has(from)) lane.node = from;
    // Celery fetches more jobs than it can start.
    if (lane.isQuiet && lane.counts.size === 0 && !isAlone && this.#work.jobs.length > 1)
      lane.hasWaitedForWorker = true;
    lane.isQuiet = false;
  }

  /** Waits until each job that has started has sent a statement, has ended, or is silent. */
  async settle(): Promise<void> {
    const { time, profile, testbed } = this.#options;
    const { fullMs, briefMs, graceMs } = testbed.silence;
    for (;;) {
      this.#passIdlePolls(maxHeldPolls);
      if (this.#gate.isBusy) await whileBusy(time, () => this.#gate.isBusy);
      this.#work.requireIntact();
      const { jobs } = this.#work;
      const lane = jobs.find(({ isInApplication }) => isInApplication);
      if (lane === undefined) break;
      const isCrowded = jobs.some((other) => other !== lane && other.isRunning);
      // At its start, a job may be silent only because it waits for another.
      const place = `${lane.position}\n${lane.counts.size === 0 && isCrowded}`;
      const firstMs = lane.isSettled || lane.stored !== 'active' ? fullMs : briefMs;
      // The job may have ended here in one execution, and continued in another.
      const knownMs = lane.isSettled && profile.expectsMore(lane) ? graceMs : 0;
      const isKnown = profile.quiet.has(place) && !this.isFaulted;
      if (
        !(await this.#progress.staysSilent(settleMs, 2 * profile.gapMs(lane.position) + (isKnown ? knownMs : firstMs)))
      )
        continue;
      if (!isKnown && !isCrowded && this.#occupiesFetcher(lane)) continue;
      lane.isQuiet = true;
      if (!this.isFaulted && ((lane.stored !== 'active' && !lane.hasOpenWork) || isCrowded)) profile.quiet.add(place);
    }
    for (const [lane, isOver] of this.#waiting) if (isOver() && this.#waiting.delete(lane)) lane.waitsForWorker = false;
  }

  /**
   * No lane can move, so this waits for a slow job, a retry or a redelivery.
   * @throws Undrained
   */
  async untilProgress(
    lanes: readonly JobLane[],
    isReference: boolean,
    onWait: (waitedMs: number) => Promise<void>,
  ): Promise<void> {
    const { time } = this.#options;
    const { count } = this.#progress;
    const startMs = nowMs(time);
    while (count === this.#progress.count) {
      const passedOver = lanes.find(
        ({ queue, stored, isTaken }) => isTaken && stored === 'ready' && queue.isExhaustedSince(startMs),
      );
      if (isReference && passedOver !== undefined) {
        passedOver.queue.keepsFinishedRows = true;
        return;
      }
      if (nowMs(time) - startMs > this.limitMs) throw this.#undrained(lanes[0]!);
      for (const lane of lanes) if (!lane.isRunning || this.isFaulted) this.#fetchFor(lane);
      this.#passIdlePolls(0);
      await this.#tick();
      await onWait(nowMs(time) - startMs);
    }
  }

  /** Sends the polls of a team's own table that can find no job, if there are more than `max`. */
  #passIdlePolls(max: number): void {
    const polls = this.#gate.held.filter(({ queue }) => queue!.queue.format.custom === 'table');
    const waiting = this.#work.jobs.filter(({ stored }) => stored === 'ready');
    for (const poll of polls.length > max ? polls : [])
      if (!waiting.some(({ queue, job }) => queue.mayTake(poll, job))) this.#gate.send(poll);
  }

  /** Most workers ask for the next job only when they have finished one. */
  #occupiesFetcher({ queue, stored, resumedMs }: JobLane): boolean {
    const isOverdue = nowMs(this.#options.time) - resumedMs > this.limitMs;
    return (
      stored === undefined && !isOverdue && !this.isFaulted && this.#heldPops(queue) < (this.#idlePops.get(queue) ?? 0)
    );
  }

  #heldPops(queue: Queue): number {
    return [...this.#gate.held, ...this.#gate.fetching].filter(
      (step) => defined(step.queue, 'a step of a queue names it').queue === queue && queue.isWait(step),
    ).length;
  }

  #recordPollWait({ queue }: JobLane, ms: number): void {
    const { pollWaitsMs } = this.#options.profile;
    if (queue.format.settings.poll === undefined) return;
    pollWaitsMs.set(queue, (pollWaitsMs.get(queue) ?? 0) + ms);
    queue.pollMs = Math.max(queue.pollMs, ms);
  }

  #fetchFor({ queue, job, stored }: JobLane): boolean {
    const gate = this.#gate;
    const wanted = gate.held.filter((step) => queue.mayTake(step, job));
    // The workers of several channels may share a connection.
    const fetch = claimsFirst(gate.held).find(
      ({ exchange }) => exchange.isNext && wanted.some((step) => step.exchange.connection === exchange.connection),
    );
    if (fetch === undefined || gate.isBusy) return false;
    if (mayBlock(fetch)) {
      // A pop that finds nothing stays in the server, and would take the next job unseen.
      const isPending = gate.fetching.some((step) => queue.mayTake(step, job));
      if (isPending || (stored !== 'ready' && !queue.format.showsEnd)) return false;
    }
    if (!this.#idlePops.has(queue)) this.#idlePops.set(queue, this.#heldPops(queue));
    gate.send(fetch);
    return true;
  }

  /** A worker that keeps asking without taking the job has a limit of its own. */
  #canFetch({ queue, job }: JobLane, overdueMs: number): boolean {
    return (
      overdueMs < this.#freeSlotMs && this.#gate.held.some((step) => queue.mayTake(step, job) && step.exchange.isNext)
    );
  }

  /** A statement of the worker waits behind a lane's held step, on the connection that they share. */
  #isBehindStep({ queue }: JobLane): boolean {
    const held = this.#lanes().flatMap((lane) => Array.from(lane.held, ({ exchange }) => exchange.connection));
    return [...this.#gate.held, ...this.#gate.unanswered].some(
      ({ queue: used, exchange }) => used!.queue === queue && !exchange.isNext && held.includes(exchange.connection),
    );
  }

  async #tick(): Promise<void> {
    await this.#progress.comesWithin(tickMs);
    this.#options.checkLimits();
    this.#work.requireIntact();
  }

  #undrained({ origin, queue, attempts, stored, hasOpenWork }: JobLane): Undrained {
    const { poll, retry } = queue.format.settings;
    const limit = `${this.limitMs / 1000} s`;
    if (attempts === 0)
      return new Undrained(
        `no worker took ${origin.name} within ${limit}; see the worker's log${poll ? `, or lower ${poll}` : ''}`,
        queue,
      );
    if ((stored === 'active' || hasOpenWork) && !this.isFaulted)
      return new Undrained(
        `${origin.name} was silent for ${limit} without ending; if it is only slow, raise the race's 'within' or --request-timeout`,
        queue,
      );
    return new Undrained(
      `${origin.name} was not delivered again within ${limit}; raise the race's 'within' or --request-timeout, or lower ${retry}`,
      queue,
    );
  }
}
