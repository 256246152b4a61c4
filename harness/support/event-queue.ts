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

  /** The next event, which may have been cancelled. */
  get first(): Event | undefined {
    return this.#heap[0];
  }

  /** In no particular order. */
  get events(): readonly Event[] {
    return this.#heap;
  }

  push(event: Event): void {
    const heap = this.#heap;
    let at = heap.push(event) - 1;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!before(event, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = event;
  }

  /** Removes and returns the next event that has not been cancelled. */
  take(): Event | undefined {
    let first = this.#pop();
    while (first !== undefined && first.run === undefined) first = this.#pop();
    return first;
  }

  #pop(): Event | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++;
      if (!before(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
    return first;
  }
}

const before = (a: ScheduledEvent, b: ScheduledEvent): boolean =>
  a.atNs < b.atNs || (a.atNs === b.atNs && a.order < b.order);
