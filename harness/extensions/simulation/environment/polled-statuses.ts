import type { Statuses } from '../../../../system-under-test/contract/health.ts';
import { sleep, type Time } from '../../../support/time.ts';

const intervalMs = 500;

/**
 * A request changes a program's timers, connections and random numbers. Statuses are therefore requested on a fixed
 * schedule, whether or not a fault needs them, so that a replay without the nemesis sends the same requests.
 */
export class PolledStatuses {
  readonly #time: Time;
  readonly #query: () => Promise<Statuses>;
  #next: Promise<Statuses> | undefined;

  constructor(time: Time, query: () => Promise<Statuses>) {
    this.#time = time;
    this.#query = query;
  }

  /** Resolves with the result of the next round. Before `start`, no node has a status. */
  async next(): Promise<Statuses> {
    return this.#next ?? new Map();
  }

  /** Polls until the simulation ends. Idempotent. */
  start(): void {
    if (this.#next === undefined) this.#poll();
  }

  #poll(): void {
    const again = (): void => this.#poll();
    this.#next = sleep(this.#time, intervalMs).then(this.#query);
    this.#next.then(again, again);
  }
}
