import type { Protocol } from '../../databases/statements/exchange.ts';
import { JobLane } from '../jobs/job-lane.ts';
import type { Queue } from '../queues/queue.ts';
import type { Step } from '../traffic/step.ts';
import { contentOf, type Lane } from './lane.ts';

/** When the application sends something, by the state of a lane. Races with the same requests can share it. */
export class Timing {
  /** The states in which nothing more came from the application. */
  readonly settled = new Set<string>();
  /** The states of a request in which it has been seen to wait for another, outside the database. */
  readonly waiting = new Set<string>();
  readonly gapsMs = new Map<string, number>();
}

/** What the executions of a race have shown of its requests. Later ones then wait only for what is known to come. */
export class SerialProfile {
  readonly settled: Timing['settled'];
  readonly waiting: Timing['waiting'];
  /** The nodes that work for requests without receiving them, such as another service. */
  readonly helpers: Set<string>;
  /** The shapes in which a request's statements cannot be told from background work. */
  readonly adopted = new Set<string>();
  /** The keys of the jobs and webhooks, in the order of their lanes. */
  readonly caused: string[] = [];
  /** The positions after which a job has stayed silent. Unlike `settled`, they are learned again before a finding is reported. */
  readonly quiet = new Set<string>();
  /** The sets of running jobs with which a worker has taken no further one. */
  readonly fullWorkers = new Set<string>();
  /** The states in which a request waits for another lane, such as its own job. */
  readonly waitsForOthers = new Set<string>();
  /** The total time spent waiting for each queue's polls. */
  readonly pollWaitsMs = new Map<Queue, number>();
  readonly #requests: number;
  readonly #gapsMs: Timing['gapsMs'];
  /** By position, the shapes that have followed it, each with its protocol. */
  readonly #successors = new Map<string, Map<string, Protocol>>();
  readonly #contents = new Set<string>();
  /** By request, its last enqueue after its response. */
  readonly #lateEnqueues = new Map<number, [shape: string, count: number]>();
  readonly #maxCounts = new Map<string, number>();

  constructor(helpers: readonly string[], requests: number, timing = new Timing()) {
    this.settled = timing.settled;
    this.waiting = timing.waiting;
    this.#gapsMs = timing.gapsMs;
    this.helpers = new Set(helpers);
    this.#requests = requests;
  }

  laneOf(key: string): number {
    if (!this.caused.includes(key)) this.caused.push(key);
    return this.#requests + this.caused.indexOf(key);
  }

  /** In a serial execution, where the sender is certain. */
  recordStep(lane: Lane, step: Step): void {
    const successors = this.#successors.get(lane.position) ?? new Map<string, Protocol>();
    this.#successors.set(lane.position, successors.set(step.shape, step.exchange.connection.protocol));
    this.#contents.add(`${lane.request}\n${contentOf(step)}`);
    const count =
      (lane.counts.get(step.shape) ?? 0) + [...lane.held].filter(({ shape }) => shape === step.shape).length;
    if (step.queue?.use === 'enqueue' && lane.answer !== undefined)
      this.#lateEnqueues.set(lane.request, [step.shape, count]);
    this.#maxCounts.set(step.shape, Math.max(count, this.#maxCounts.get(step.shape) ?? 0));
  }

  /** The shortest gap counts, because a sleep has a lower bound and a cold start does not repeat. */
  recordGap(state: string, ms: number): void {
    this.#gapsMs.set(state, Math.min(ms, this.#gapsMs.get(state) ?? Infinity));
  }

  /** How long the request stays in this state when it is alone. */
  gapMs(state: string): number {
    return this.#gapsMs.get(state) ?? 0;
  }

  expectsMore({ position }: Lane): boolean {
    return this.#successors.has(position);
  }

  /** A debounced enqueue follows a timer, and not the previous statement, so no gap predicts it. */
  expectsLateEnqueue({ request, counts, isDone }: Lane): boolean {
    const [shape = '', count = 0] = this.#lateEnqueues.get(request) ?? [];
    return isDone && (counts.get(shape) ?? 0) < count;
  }

  expectsRedis({ position }: Lane): boolean {
    return [...(this.#successors.get(position)?.values() ?? [])].includes('redis');
  }

  expects(lane: Lane, { shape }: Step): boolean {
    return this.#successors.get(lane.position)?.has(shape) === true;
  }

  /** The lane that most likely sent the step. Several are possible if one has released a mutex that another awaited. */
  likeliest(lanes: readonly Lane[], step: Step, current: Lane | undefined): Lane | undefined {
    // A job that is silent may have ended.
    const isActive = (lane: Lane): boolean =>
      lane.isInApplication ||
      (lane instanceof JobLane &&
        lane.isQuiet &&
        !lane.hasSteps &&
        (lane.isRunning || (lane.counts.size === 0 && this.expects(lane, step))));
    const scoreOf = (lane: Lane): number =>
      [
        lane === current || isActive(lane),
        this.expects(lane, step),
        lane.origin === undefined && this.#contents.has(`${lane.request}\n${contentOf(step)}`),
        lane.isInApplication,
      ].reduce((score, holds) => 2 * score + Number(holds), 0);
    const preferenceOf = (lane: Lane): number => lane.affinityTo(step) || Number(lane === current) / 2;
    return lanes.toSorted((a, b) => scoreOf(b) - scoreOf(a) || preferenceOf(b) - preferenceOf(a))[0];
  }

  /** The request polls, as for a lock in Redis, and would go on for as long as the others are held. */
  isSpinning({ next, repeats }: Lane): boolean {
    return next !== undefined && (repeats.get(next.shape) ?? 0) > (this.#maxCounts.get(next.shape) ?? 1);
  }
}
