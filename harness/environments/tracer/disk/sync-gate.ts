import { tracedStops } from '../../../support/process-table.ts';

/** Few enough that their median soon shows a delay. */
const recentSyncs = 3;

/** Delays or blocks the syncs of one incarnation, and measures them. */
export class SyncGate {
  delayMs = 0;
  isStalled = false;
  readonly #proceed: (thread: number) => void;
  /** By thread. */
  readonly #held = new Map<number, { readonly sinceMs: number; readonly timer: NodeJS.Timeout | undefined }>();
  #durationsMs: readonly number[] = [];

  constructor(proceed: (thread: number) => void) {
    this.#proceed = proceed;
  }

  get isActive(): boolean {
    return this.isStalled || this.delayMs > 0;
  }

  get medianMs(): number {
    return this.#durationsMs.toSorted((a, b) => a - b)[this.#durationsMs.length >> 1] ?? 0;
  }

  get waitingMs(): number {
    const [oldest] = this.#held.values();
    return oldest === undefined ? 0 : performance.now() - oldest.sinceMs;
  }

  onSynced(durationMs: number): void {
    this.#durationsMs = [...this.#durationsMs, durationMs].slice(-recentSyncs);
  }

  hold(thread: number): void {
    // Node's timers can fire a millisecond early.
    const timer = this.isStalled ? undefined : setTimeout(() => this.#release(thread), this.delayMs + 1);
    this.#held.set(thread, { sinceMs: performance.now(), timer });
    if (this.isStalled) tracedStops.set(thread, 'held');
  }

  releaseAll(): void {
    this.isStalled = false;
    for (const thread of this.#held.keys()) this.#release(thread);
  }

  #release(thread: number): void {
    clearTimeout(this.#held.get(thread)?.timer);
    this.#held.delete(thread);
    tracedStops.delete(thread);
    this.#proceed(thread);
  }
}
