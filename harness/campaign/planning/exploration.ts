/** Chooses the steps that the next walk of a search begins with: the least tried, and those that led somewhere new. */
import { preferVariant, walkBaseFaults } from '../../../nemesis/fault-list.ts';
import { type RandomSource, shuffled, stream } from '../../../nemesis/random.ts';
import { scenarios } from '../../../nemesis/scenarios/catalogue.ts';
import { withFault } from '../../../nemesis/walk/episodes.ts';
import { tokenOf } from '../../../nemesis/walk/recipe-steps.ts';
import { canBeWalked } from '../../../nemesis/walk/scenario-steps.ts';
import { effortOf } from '../../../nemesis/walk/step-tally.ts';
import { steps } from '../../../nemesis/walk/steps.ts';
import { scenariosVariant } from '../../../nemesis/walk/variant.ts';
import type { Reached } from '../../store/reached.ts';

const stepsPerWalk = 3;
/** About as many as fit a walk of 30 s. */
const scenariosPerWalk = 6;
/** A step that reaches a new situation each time is tried this many times as often as one that never does. */
const maxWeight = 3;

const isScenario = (name: string): boolean => scenarios.some((scenario) => scenario.name === name);

/** Steps are known by their tokens. The same calls in the same order give the same answers. */
export class Exploration {
  readonly #random: RandomSource;
  /** See `effortOf`. */
  readonly #efforts = new Map<string, number>();
  /** The steps that some walk could have taken. */
  readonly #possible = new Set<string>();
  /** For each situation, the step of each time that a run reached it. */
  readonly #reachedBy = new Map<string, string[]>();
  /** The preferences of the walks that have not reported yet. */
  readonly #pending: (readonly string[])[] = [];

  constructor(seed: number) {
    this.#random = stream(seed, 'exploration');
  }

  /** Call it for each run that has ended. */
  add({ walk }: Reached): void {
    if (walk === undefined) return;
    const { preferred = [] } = walk;
    const at = this.#pending.findIndex((names) => names.join() === preferred.join());
    if (at !== -1) this.#pending.splice(at, 1);
    const own = new Map(Object.entries(walk.steps).map(([name, step]) => [tokenOf(name), step]));
    for (const [name, step] of own) {
      this.#possible.add(name);
      this.#spend(name, isScenario(name) ? effortOf(step) : step.tried);
      for (const situation of step.situations)
        this.#reachedBy.set(situation, [...(this.#reachedBy.get(situation) ?? []), name].slice(0, 2));
    }
    // Otherwise a step that the system does not allow would remain the least tried.
    for (const name of preferred) if (!own.has(name)) this.#spend(name, effortOf({ tried: 1, completed: 0 }));
  }

  /** The variant of `random-walk` for a run that is about to start. Undefined if it needs none. */
  variantFor(kind: 'steps' | 'scenarios', nodes: number): string | undefined {
    if (kind === 'scenarios')
      return this.#handOut(scenariosVariant, this.#best(this.#scenariosFor(nodes), scenariosPerWalk));
    // A single node has so few steps that each walk takes them all.
    if (nodes === 1) return undefined;
    // Only some runs have operations, so these would always be tried less than the other steps.
    const operations = [...this.#possible].filter((name) => name.endsWith(tokenOf(withFault(''))));
    return this.#handOut(preferVariant, [
      ...this.#best(this.#steps(), stepsPerWalk),
      ...this.#best(shuffled(this.#random, operations), 1),
    ]);
  }

  #handOut(variant: string, names: readonly string[]): string {
    this.#pending.push(names);
    return [variant, ...names].join(':');
  }

  /** Those that fit the fewest sizes come first, because other runs can take the rest. */
  #scenariosFor(nodes: number): string[] {
    const fitting = scenarios.filter((scenario) => canBeWalked(scenario) && scenario.sizes.includes(nodes));
    return shuffled(this.#random, fitting)
      .sort((a, b) => a.sizes.length - b.sizes.length)
      .map(({ name }) => name);
  }

  /** Each walk takes its key steps anyway. Until a walk has reported, only the usual faults are assumed. */
  #steps(): string[] {
    const choices = steps.filter(({ isKey }) => !isKey);
    const known = choices.filter(({ name }) => this.#possible.has(tokenOf(name)));
    const usual = choices.filter(({ needs }) => walkBaseFaults.includes(needs));
    return shuffled(this.#random, known.length >= stepsPerWalk ? known : usual).map(({ name }) => tokenOf(name));
  }

  /** Equal candidates keep their order. */
  #best(candidates: readonly string[], count: number): string[] {
    const pending = this.#pending.flat();
    const discoverers = [...this.#reachedBy.values()].filter(({ length }) => length === 1).flat();
    const scoreOf = (name: string): number => {
      const timesIn = (names: readonly string[]): number => names.filter((other) => other === name).length;
      const effort = this.#efforts.get(name) ?? 0;
      // The Good-Turing estimate of the chance that the next try reaches a new situation.
      const novelty = Math.min(1, timesIn(discoverers) / Math.max(1, effort));
      return effort / (1 + (maxWeight - 1) * novelty) + timesIn(pending);
    };
    return candidates
      .map((name) => ({ name, score: scoreOf(name) }))
      .sort((a, b) => a.score - b.score)
      .slice(0, count)
      .map(({ name }) => name);
  }

  #spend(name: string, effort: number): void {
    this.#efforts.set(name, (this.#efforts.get(name) ?? 0) + effort);
  }
}
