/** Counts the steps of a walk, so that it takes the least tried next. */
import type { RandomSource } from '../random.ts';
import { tokenOf } from './recipe-steps.ts';

/** A step that the end of the walk interrupts does not count. */
export type StepCount = { readonly tried: number; readonly completed: number };

export interface Candidate {
  readonly name: string;
  /** It comes before all others until it has been tried. */
  readonly isKey?: boolean | undefined;
  /** It is taken twice as often. */
  readonly isFrequent?: boolean | undefined;
}

/** A scenario that the cluster does not follow takes its time and tests little, so it counts as this many tries. */
const missCost = 3;

export const effortOf = ({ tried, completed }: StepCount): number => completed + missCost * (tried - completed);

const untried: StepCount = { tried: 0, completed: 0 };

/** Its order of steps depends on no outcome, so that a seed takes the same steps at any timing. */
export class StepTally {
  /** By name. Includes the steps that were possible, but never tried. */
  readonly counts: Record<string, StepCount> = {};
  readonly #preferred: readonly string[];
  readonly #pairs = new Map<string, number>();
  #previous: string | undefined;

  /** `preferred` has tokens. */
  constructor(preferred: readonly string[] = []) {
    this.#preferred = preferred;
  }

  /** Notes that these steps are possible. */
  offer(names: readonly string[]): void {
    for (const name of names) this.counts[name] ??= untried;
  }

  count(name: string, hasCompleted: boolean): void {
    const { tried, completed } = this.#countOf(name);
    this.counts[name] = { tried: tried + 1, completed: completed + Number(hasCompleted) };
    if (this.#previous !== undefined) this.#pairs.set(this.#pairWith(name), this.#timesAfterPrevious(name) + 1);
    this.#previous = name;
  }

  /** The next step follows no other. */
  beginEpisode(): void {
    this.#previous = undefined;
  }

  /** Whether it is a key step or a preferred one, and has not been tried. */
  isDue({ name, isKey }: Candidate): boolean {
    return this.#countOf(name).tried === 0 && (isKey === true || this.#isPreferred(name));
  }

  /**
   * The due steps, and then the least tried, alone and after the previous step. Chance adds up to `spread` tries to
   * each. A preferred step is taken more often during the whole walk.
   */
  ranked<One extends Candidate>(candidates: readonly One[], random: RandomSource, spread = 1): One[] {
    const scored = candidates.map((candidate) => {
      const { name, isKey, isFrequent } = candidate;
      const tries = this.#countOf(name).tried + this.#timesAfterPrevious(name) + spread * random();
      const weight = 1 + Number(isFrequent === true) + Number(this.#isPreferred(name));
      const urgency = this.isDue(candidate) ? 1 + Number(isKey === true) : 0;
      return { candidate, urgency, score: tries / weight };
    });
    return scored.sort((a, b) => b.urgency - a.urgency || a.score - b.score).map(({ candidate }) => candidate);
  }

  /** The scenario with the least effort so far. Among equals, the preferred ones come first, and then the given order. */
  nextScenario<One extends Candidate>(scenarios: readonly One[]): One | undefined {
    const preferred = this.#preferred.flatMap((token) => scenarios.filter(({ name }) => name === token));
    const effort = ({ name }: One): number => effortOf(this.#countOf(name));
    return [...preferred, ...scenarios].sort((a, b) => effort(a) - effort(b))[0];
  }

  #countOf(name: string): StepCount {
    return this.counts[name] ?? untried;
  }

  #isPreferred(name: string): boolean {
    return this.#preferred.includes(tokenOf(name));
  }

  #pairWith(name: string): string {
    return `${this.#previous} > ${name}`;
  }

  #timesAfterPrevious(name: string): number {
    return this.#pairs.get(this.#pairWith(name)) ?? 0;
  }
}
