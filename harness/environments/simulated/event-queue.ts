/** A callback scheduled at a virtual time. */
export class ScheduledEvent {
  readonly atNs: number;
  /** Breaks ties between events with the same time: the lowest runs first. */
  readonly order: number;
  /** Cleared on cancellation, so that the closure can be garbage-collected. */
  run: (() => void) | undefined;

  constructor(atNs: number, order: number, run: () => void) {
    this.atNs = atNs;
    this.order = order;
    this.run = run;
  }

  cancel(): void {
    this.run = undefined;
  }
}

/** A binary min-heap of events, by time and then by order. Push and take are O(log n). */
export class EventQueue<Event extends ScheduledEvent = ScheduledEvent> {
  readonly #heap: Event[] = [];
  /** The time of each event in the heap, so that most comparisons need not load the events. */
  readonly #times: number[] = [];

  /** The next event, which may have been cancelled. */
  get first(): Event | undefined {
    return this.#heap[0];
  }

  /** In no particular order. */
  get events(): readonly Event[] {
    return this.#heap;
  }

  push(event: Event): void {
    let at = this.#heap.push(event) - 1;
    this.#times.push(event.atNs);
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!this.#isBefore(at, parent)) break;
      this.#swap(at, parent);
      at = parent;
    }
  }

  /** Removes and returns the next event that has not been cancelled. */
  take(): Event | undefined {
    let first = this.#pop();
    while (first !== undefined && first.run === undefined) first = this.#pop();
    return first;
  }

  #pop(): Event | undefined {
    const length = this.#heap.length - 1;
    if (length < 0) return undefined;
    this.#swap(0, length);
    this.#times.pop();
    const first = this.#heap.pop();
    for (let at = 0, child = 1; child < length; at = child, child = 2 * at + 1) {
      if (child + 1 < length && this.#isBefore(child + 1, child)) child++;
      if (!this.#isBefore(child, at)) break;
      this.#swap(at, child);
    }
    return first;
  }

  #isBefore(a: number, b: number): boolean {
    const times = this.#times;
    return times[a]! < times[b]! || (times[a] === times[b] && this.#heap[a]!.order < this.#heap[b]!.order);
  }

  #swap(a: number, b: number): void {
    const heap = this.#heap;
    const times = this.#times;
    const event = heap[a]!;
    heap[a] = heap[b]!;
    heap[b] = event;
    const time = times[a]!;
    times[a] = times[b]!;
    times[b] = time;
  }
}
