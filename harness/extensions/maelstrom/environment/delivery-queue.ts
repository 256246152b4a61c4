import { EventQueue, ScheduledEvent } from '../../../support/event-queue.ts';
import { nsPerMs, type Time } from '../../../support/time.ts';

/** Runs callbacks in the order of their due times, with one timer. Node's timers order only those of equal delay. */
export class DeliveryQueue {
  readonly #time: Time;
  readonly #queue = new EventQueue();
  #order = 0;
  #timer: { cancel(): void } | undefined;
  #isClosed = false;

  constructor(time: Time) {
    this.#time = time;
  }

  readonly schedule = (delayMs: number, run: () => void): void => {
    if (this.#isClosed) return;
    if (delayMs <= 0) {
      run();
      return;
    }
    const event = new ScheduledEvent(this.#time.nowNs() + Math.ceil(delayMs * nsPerMs), this.#order++, run);
    this.#queue.push(event);
    if (this.#queue.first === event) this.#wait();
  };

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  #wait(): void {
    const { first } = this.#queue;
    this.#timer?.cancel();
    if (first === undefined || this.#isClosed) return;
    this.#timer = this.#time.after(Math.max(0, first.atNs - this.#time.nowNs()) / nsPerMs, () => {
      const nowNs = this.#time.nowNs();
      while ((this.#queue.first?.atNs ?? Number.POSITIVE_INFINITY) <= nowNs) this.#queue.take()!.run!();
      this.#wait();
    });
  }
}
