import type { HostSample } from '../../store/observations.ts';
import { nsPerSecond } from '../../support/time.ts';
import type { Generator } from '../../workloads/generator/generator.ts';

/** Mean delays of the harness's timers. A step of a walk lasts tens of milliseconds. */
const overloadedMs = 15;
const recoveredMs = 5;
const recoveryFactor = 1.25;
/** In operations per second. With fewer, the faults would overlap with too few operations. */
const minRate = 15;

/** Lowers the rate of a search's run while the harness falls behind, so that its faults stay on time. */
export class LoadThrottle {
  readonly #fullRate: number;
  #rate: number;
  #lowestRate: number;
  #throttledNs = 0;

  constructor(rate: number) {
    this.#fullRate = rate;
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

  /** Operations that are meant to start together still do. A companion has a `share` of the rate. */
  limit(inner: Generator, share = 1, dueNs = 0, isPaired = false): Generator {
    const generator: Generator = {
      next: (context) => {
        if (context.nowNs < dueNs && !isPaired) return { kind: 'wait', untilNs: dueNs, rest: generator };
        const next = inner.next(context);
        if (next.kind === 'done') return next;
        if (next.kind === 'wait') return { ...next, rest: this.limit(next.rest, share, dueNs) };
        const gapNs = this.#rate < this.#fullRate ? nsPerSecond / (share * this.#rate) : 0;
        return { ...next, rest: this.limit(next.rest, share, Math.max(dueNs, context.nowNs) + gapNs, next.isPaired) };
      },
      update: (completed) => this.limit(inner.update(completed), share, dueNs, isPaired),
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
