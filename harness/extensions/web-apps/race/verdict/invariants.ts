import type { Invariant, Observation } from '../../../../../system-under-test/contract/application.ts';
import { TimeLimit } from '../../../../client/time-limit.ts';
import { nowMs, sleep } from '../../../../support/time.ts';
import type { Testbed } from '../application/testbed.ts';
import { Undecided } from '../errors.ts';

export interface BrokenInvariant extends Observation {
  readonly name: string;
}

const timeoutMs = 15_000;
export const pollMs = 100;

/** Evaluates the system's invariants after the executions of one race. */
export class RaceInvariants {
  /** These read the responses to the load, and a race has none. */
  readonly skipped = new Set<string>();
  /** By name, whether any evaluation had values to check. */
  readonly #hadValues = new Map<string, boolean>();
  readonly #testbed: Testbed;
  readonly #checkLimits: () => void;

  constructor(testbed: Testbed, checkLimits: () => void) {
    this.#testbed = testbed;
    this.#checkLimits = checkLimits;
  }

  get vacuous(): readonly string[] {
    return [...this.#hadValues].flatMap(([name, hadValues]) => (hadValues || this.skipped.has(name) ? [] : [name]));
  }

  /** With `waits`, background work runs until those with a deadline hold. @throws Undecided if one cannot be evaluated */
  async firstBroken(invariants: readonly Invariant[], waits: boolean): Promise<BrokenInvariant | undefined> {
    const { time } = this.#testbed;
    const startMs = nowMs(time);
    const open = new Set(invariants.filter(({ withinMs }) => waits || withinMs === undefined));
    for (;;) {
      for (const invariant of open) {
        const { name, withinMs } = invariant;
        const isDue = nowMs(time) - startMs >= (withinMs ?? 0);
        const failure = await this.#failureOf(invariant);
        if (failure !== undefined && isDue) return { ...failure, name };
        if (failure === undefined && withinMs !== undefined) open.delete(invariant);
      }
      if ([...open].every(({ withinMs }) => withinMs === undefined)) return undefined;
      this.#checkLimits();
      await this.#testbed.runBackground();
      await sleep(time, pollMs);
      await this.#testbed.traffic.pause();
    }
  }

  /** The evaluation that ends a run rejects if it has no values. */
  async #evaluate(invariant: Invariant): Promise<Observation> {
    const { readers } = this.#testbed;
    if (this.#hadValues.get(invariant.name)) return invariant.evaluate(readers, false);
    const seen = await invariant.evaluate(readers, true).catch(() => undefined);
    this.#hadValues.set(invariant.name, seen !== undefined);
    return seen ?? invariant.evaluate(readers, false);
  }

  async #failureOf(invariant: Invariant): Promise<Observation | undefined> {
    const { name, place } = invariant;
    if (this.skipped.has(name)) return undefined;
    const limit = new TimeLimit(this.#testbed.time);
    const seen = await limit
      .within(timeoutMs, this.#evaluate(invariant))
      .catch(({ message }: Error) =>
        Promise.reject(new Undecided(`${place}: invariant "${name}" cannot be evaluated: ${message}`)),
      )
      .finally(() => limit.close());
    if (seen.usesResponses) this.skipped.add(name);
    return seen.holds || seen.usesResponses ? undefined : seen;
  }
}
