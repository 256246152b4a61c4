/** Waits for workers outside an execution, where they run freely. */
import { nowMs, sleep, type Time } from '../../../../support/time.ts';
import { type Silence, settleMs } from '../attribution/silence.ts';
import type { Traffic } from '../traffic/traffic.ts';
import type { Queue } from './queue.ts';

export interface Observed {
  readonly time: Time;
  readonly traffic: Traffic;
  readonly hangMs: number;
  readonly silence: Silence;
  isBusy(nodes: readonly string[]): boolean;
}

const maxStartMs = 60_000;

/** A worker has no readiness check. It has started when it fetches, or if it has no known queue, when it stays silent. */
export async function untilFetching(testbed: Observed, nodes: readonly string[], signal: AbortSignal): Promise<void> {
  const { time, traffic } = testbed;
  const startMs = nowMs(time);
  for (let idleMs = 0; !signal.aborted && nowMs(time) - startMs < maxStartMs; await sleep(time, settleMs)) {
    const starting = nodes.filter((node) => !traffic.gate.fetchers.has(node));
    const isExpected = starting.some((node) => traffic.queues.workers.includes(node));
    if (!testbed.isBusy(starting)) idleMs += settleMs;
    if (starting.length === 0 || idleMs > (isExpected ? testbed.hangMs : testbed.silence.fullMs)) return;
  }
}

/** Lets the jobs of a setup or a recorded request finish, so that the next request starts from a repeatable state. */
export class Drain {
  /** How often there were jobs. */
  count = 0;
  readonly #testbed: Observed;
  readonly #signal: AbortSignal;
  /** The rows that no worker took. */
  readonly #left = new Set<string>();
  #enqueues = 0;

  constructor(testbed: Observed, signal: AbortSignal) {
    this.#testbed = testbed;
    this.#signal = signal;
  }

  /** Ids start again with the data. */
  reset(): void {
    this.#left.clear();
  }

  async wait(): Promise<void> {
    const { time, traffic, hangMs, silence } = this.#testbed;
    const { queues } = traffic;
    const startMs = nowMs(time);
    let pending = await this.#pending(startMs);
    if (pending.length === 0 && this.#enqueues === traffic.servedEnqueues) return;
    this.count++;
    const neededMs = queues.all.every(({ format }) => format.showsEnd) ? 0 : silence.briefMs;
    let { servedSteps } = traffic;
    for (let idleMs = 0; pending.length > 0 || idleMs < neededMs; pending = await this.#pending(startMs)) {
      if (this.#signal.aborted || nowMs(time) - startMs > hangMs) break;
      await sleep(time, settleMs);
      if (pending.length > 0 || traffic.contexts.hasOpenWork || servedSteps !== traffic.servedSteps) idleMs = 0;
      else if (!this.#testbed.isBusy(queues.workers)) idleMs += settleMs;
      servedSteps = traffic.servedSteps;
    }
    for (const id of pending) this.#left.add(id);
    this.#enqueues = traffic.servedEnqueues;
  }

  async #pending(sinceMs: number): Promise<string[]> {
    const all = await Promise.all(this.#testbed.traffic.queues.all.map((queue) => this.#pendingIn(queue, sinceMs)));
    return all.flat().filter((id) => !this.#left.has(id));
  }

  async #pendingIn(queue: Queue, sinceMs: number): Promise<string[]> {
    const jobs = queue.jobsIn(await this.#testbed.traffic.database(queue.role).changes(), 'after');
    const idsOf = (state: string): string[] =>
      jobs.filter((job) => job.state === state && queue.hasWorkerFor(job)).map(({ id }) => `${queue.name} ${id}`);
    const ready = idsOf('ready');
    const active = idsOf('active');
    if (active.length === 0 && queue.isExhaustedSince(sinceMs)) for (const id of ready) this.#left.add(id);
    return [...ready, ...active];
  }
}
