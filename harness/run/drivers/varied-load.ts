/** Lets a random walk raise the rate of operations, or stop them, for a short time. */
import { nsPerMs, type Time } from '../../support/time.ts';
import { staggerBy } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';

export class VariedLoad {
  readonly #time: Pick<Time, 'nowNs'>;
  readonly #mayIdle: boolean;
  #factor = 1;
  #untilNs = 0;

  constructor(time: Pick<Time, 'nowNs'>, mayIdle = true) {
    this.#mayIdle = mayIdle;
    this.#time = time;
  }

  /** See `Stage.varyLoad`. An idle period is not cut short, because the clients' timer is already set. */
  readonly vary = (factor: number, forMs: number): void => {
    if (this.#currentFactor === 0 || (factor === 0 && !this.#mayIdle)) return;
    this.#factor = factor;
    this.#untilNs = this.#time.nowNs() + Math.round(forMs * nsPerMs);
  };

  pace(perSecond: number, inner: Generator): Generator {
    return this.#withIdlePeriods(staggerBy(() => perSecond * (this.#currentFactor || 1), inner));
  }

  get #currentFactor(): number {
    return this.#time.nowNs() < this.#untilNs ? this.#factor : 1;
  }

  #withIdlePeriods(inner: Generator): Generator {
    const generator: Generator = {
      next: (context) => {
        if (this.#currentFactor === 0) return { kind: 'wait', untilNs: this.#untilNs, rest: generator };
        const next = inner.next(context);
        return next.kind === 'done' ? next : { ...next, rest: this.#withIdlePeriods(next.rest) };
      },
      update: (completed) => this.#withIdlePeriods(inner.update(completed)),
    };
    return generator;
  }
}
