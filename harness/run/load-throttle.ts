import type { HostSample } from '../store/observations.ts';
import { nsPerSecond } from '../support/time.ts';
import type { Generator } from '../workloads/generator/generator.ts';

/** Mean delays of the harness's timers. A step of a walk lasts tens of milliseconds. */
const overloadedMs = 15;
const recoveredMs = 5;
const recoveryFactor = 1.25;
/** In operations per second. With fewer, the faults would overlap with too few operations. */
const minRate = 15;
/** So many seconds of load without a known outcome, and without a fault, suggest that the nodes have a backlog. */
const backlogSeconds = 3;
/** In operations per second. It leaves the nodes time for their backlog, and still shows when they serve again. */
const backoffRate = 5;

/** A time without faults in which a run waits for its cluster to serve. */
interface Outage {
  unknownOutcomes: number;
  hasBackedOff: boolean;
}

/**
 * Lowers the rate of a search's run while the harness falls behind, so that its faults stay on time. It also backs off
 * from a cluster that still executes requests whose clients have given up, because the full load would keep that going.
 */
export class LoadThrottle {
  readonly #fullRate: number;
  readonly #onBackoff: (note: string) => void;
  readonly #outages = new Set<Outage>();
  /** Halves with each backoff, so that the next fault leaves a smaller backlog. */
  #maxRate: number;
  #rate: number;
  #lowestRate: number;
  #throttledNs = 0;

  constructor(rate: number, onBackoff: (note: string) => void) {
    this.#fullRate = rate;
    this.#onBackoff = onBackoff;
    this.#maxRate = rate;
    this.#rate = rate;
    this.#lowestRate = rate;
  }

  onSample({ fromNs, toNs, ticks, delayMs }: Pick<HostSample, 'fromNs' | 'toNs' | 'ticks' | 'delayMs'>): void {
    if (this.#rate < this.#fullRate) this.#throttledNs += toNs - fromNs;
    const meanDelayMs = delayMs / Math.max(1, ticks);
    const factor = meanDelayMs > overloadedMs ? 0.5 : meanDelayMs < recoveredMs ? recoveryFactor : 1;
    this.#rate = Math.min(this.#fullRate, Math.max(minRate, factor * this.#rate));
    this.#lowestRate = Math.min(this.#lowestRate, this.#rate);
  }

  /** Timeouts are expected during a fault, so only those in such a wait count. Disposing of the result ends it. */
  awaitService(): Disposable {
    const outage = { unknownOutcomes: 0, hasBackedOff: false };
    this.#outages.add(outage);
    return { [Symbol.dispose]: () => this.#outages.delete(outage) };
  }

  get #isBackingOff(): boolean {
    return [...this.#outages].some(({ hasBackedOff }) => hasBackedOff);
  }

  #onUnknownOutcome(): void {
    if (this.#fullRate <= backoffRate) return;
    for (const outage of this.#outages) {
      outage.unknownOutcomes++;
      if (this.#isBackingOff || outage.unknownOutcomes < backlogSeconds * this.#maxRate) continue;
      outage.hasBackedOff = true;
      this.#maxRate = Math.max(minRate, this.#maxRate / 2);
      this.#onBackoff(
        'the rate was lowered, because requests kept ending without a known outcome after a fault had ended',
      );
    }
  }

  /** Operations that are meant to start together still do. */
  limit(inner: Generator, dueNs = 0, isPaired = false): Generator {
    const generator: Generator = {
      next: (context) => {
        if (context.nowNs < dueNs && !isPaired) return { kind: 'wait', untilNs: dueNs, rest: generator };
        const next = inner.next(context);
        if (next.kind === 'done') return next;
        if (next.kind === 'wait') return { ...next, rest: this.limit(next.rest, dueNs) };
        const rate = Math.min(this.#rate, this.#isBackingOff ? backoffRate : this.#maxRate);
        const gapNs = rate < this.#fullRate ? nsPerSecond / rate : 0;
        return { ...next, rest: this.limit(next.rest, Math.max(dueNs, context.nowNs) + gapNs, next.isPaired) };
      },
      update: (completed) => {
        if (completed.type === 'info') this.#onUnknownOutcome();
        return this.limit(inner.update(completed), dueNs, isPaired);
      },
    };
    return generator;
  }

  get notes(): string[] {
    const seconds = Math.round(this.#throttledNs / nsPerSecond);
    if (seconds === 0) return [];
    return [
      `the machine was overloaded, so the rate was lowered for ${seconds} s, down to ${Math.round(this.#lowestRate)} of ${this.#fullRate} operations per second`,
    ];
  }
}
