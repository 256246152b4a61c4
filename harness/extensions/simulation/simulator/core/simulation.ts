import { EventQueue, ScheduledEvent } from '../../../../support/event-queue.ts';
import { nsPerMs, type Time } from '../../../../support/time.ts';

/** Every simulated wall clock starts at 2026-01-01 UTC. */
export const epochMs = Date.UTC(2026, 0, 1);

/** Calls `step` until `isSettled`, and rejects if the simulation cannot continue. */
export type Driver = (isSettled: () => boolean) => Promise<void>;

/**
 * Virtual time, in whole nanoseconds. It advances only when everything that can happen now has happened. With one
 * thread and one queue, the same program always sees the same times.
 */
export class Simulation implements Time {
  readonly #queue = new EventQueue();
  #nowNs = 0;
  #order = 0;
  #driver: Driver | undefined;
  #realWork: Promise<void> | undefined;

  nowNs(): number {
    return this.#nowNs;
  }

  nowMs(): number {
    return this.#nowNs / nsPerMs;
  }

  after(delayMs: number, run: () => void): ScheduledEvent {
    // Round up so that no timer fires early, but tolerate floating-point error in a whole number of nanoseconds.
    const delayNs = Math.max(0, Math.ceil(delayMs * nsPerMs - roundingNs));
    const event = new ScheduledEvent(this.#nowNs + delayNs, this.#order++, run);
    this.#queue.push(event);
    return event;
  }

  /**
   * Runs `act` in the next nanosecond, before any other event due then. A replay that acts at the same time therefore
   * sees the same state, regardless of the other events at that time and their order.
   */
  atOnce<T>(act: () => T | Promise<T>): Promise<T> {
    return new Promise((resolve) => {
      this.#queue.push(
        new ScheduledEvent(this.#nowNs + 1, this.#order++ - Number.MAX_SAFE_INTEGER, () => resolve(act())),
      );
    });
  }

  /** Advances time to the next event and runs it. @throws if there is none */
  step(): void {
    const next = this.#queue.take();
    if (next === undefined) throw new Error('the simulation is stuck: no event is due, but work is still waiting');
    this.#nowNs = Math.max(this.#nowNs, next.atNs);
    next.run!();
  }

  /** Waits for real I/O without advancing virtual time. Only before `useDriver`. */
  waitFor<T>(realWork: Promise<T>): Promise<T> {
    const done = (): void => {
      this.#realWork = undefined;
    };
    this.#realWork = realWork.then(done, done);
    return realWork;
  }

  /** Replaces the loop of `drive`, from the next event on. */
  useDriver(driver: Driver): void {
    this.#driver = driver;
  }

  /** Advances time until `work` settles. Rejects if the queue is empty while `work` is still pending. */
  drive<T>(work: Promise<T>): Promise<T> {
    let settled = false;
    const done = work.finally(() => {
      settled = true;
    });
    done.catch(() => undefined);
    return new Promise((resolve, reject) => {
      // `runTicks` has no effect inside a microtask, so every batch starts from the event loop.
      const scheduleBatch = (): void => void setImmediate(runBatch);
      const runBatch = (): void => {
        try {
          for (let left = eventsPerBatch; left > 0 && !settled && !this.#isHandedOver; left--) {
            this.step();
            runTicks();
          }
        } catch (error) {
          reject(error);
          return;
        }
        if (settled) resolve(done);
        else if (this.#realWork !== undefined) void this.#realWork.then(scheduleBatch);
        else if (this.#driver !== undefined) resolve(this.#driver(() => settled).then(() => done));
        else scheduleBatch();
      };
      scheduleBatch();
    });
  }

  get #isHandedOver(): boolean {
    return this.#realWork !== undefined || this.#driver !== undefined;
  }
}

/** Runs Node's queue of ticks and the microtasks until both are empty, and then reports unhandled rejections. */
export const { _tickCallback: runTicks } = process as unknown as { _tickCallback(): void };

/** Between batches, the event loop handles signals and messages from other threads. */
const eventsPerBatch = 1024;
/** Larger than the floating-point error of a time under a day in milliseconds, and far below a nanosecond. */
const roundingNs = 1e-2;
