/** The ways to make a recipe smaller: fewer steps, and fewer faults for them to use. */
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { walkBaseFaults } from '../../../nemesis/fault-list.ts';
import { problemOfRecipe } from '../../../nemesis/walk/recipe-rounds.ts';
import { healStep, type RecipeStep } from '../../../nemesis/walk/recipe-steps.ts';
import { isValidRequest } from '../../run/plan.ts';
import { listedFaults, nemesisOf, type Recipe, stepsOf } from '../../run/recipe.ts';
import { durationMs } from '../../support/units.ts';
import type { Part, Removed } from './parts.ts';
import type { Removal } from './removals.ts';
import type { Shrinkable } from './shrinkable.ts';

export function shrinkableRecipe(recipe: Recipe): Shrinkable<Recipe> {
  const steps = stepsOf(recipe).map((step, at) => ({ step, part: `step ${at}` as const }));
  const faults = listedFaults(recipe).map((fault, at) => ({ fault, part: `fault ${at}` as const }));
  const faultsLeft = (removed: Removed) => faults.filter(({ part }) => !removed.has(part));
  const namesLeft = (removed: Removed): string[] => faultsLeft(removed).map(({ fault }) => faultNameIn(fault));
  const isPossible = (step: RecipeStep, names: readonly string[]): boolean =>
    problemOfRecipe([step], names) === undefined;
  /** A step goes with the fault that it needs. */
  const stepsLeft = (removed: Removed) =>
    steps.filter(({ step, part }) => !removed.has(part) && isPossible(step, namesLeft(removed)));

  function without(removed: Removed): Recipe | undefined {
    const left = stepsLeft(removed);
    // Its faults would follow their own timings instead.
    if (steps.length > 0 && left.length === 0) return undefined;
    const kept = steps.filter((one) => left.includes(one) || one.step.name === healStep).map(({ step }) => step);
    const isBetween = (at: number): boolean =>
      (kept[at - 1]?.name ?? healStep) !== healStep && kept.slice(at).some(({ name }) => name !== healStep);
    const nemesis = nemesisOf(
      kept.filter(({ name }, at) => name !== healStep || isBetween(at)),
      faultsLeft(removed).map(({ fault }) => fault),
    );
    const request = { ...recipe.request, nemesis };
    return isValidRequest(request) ? { ...recipe, request } : undefined;
  }

  function reductions(removed: Removed): Removal[] {
    const left = stepsLeft(removed);
    const listed = faultsLeft(removed);
    const removal = (some: readonly { readonly part: Part }[], chance: number): Removal => ({
      parts: some.map(({ part }) => part),
      chance,
    });
    const othersThan = <One>(all: readonly One[], one: One): One[] => all.filter((other) => other !== one);
    const extras = listed.filter(({ fault }) => !walkBaseFaults.includes(faultNameIn(fault)));
    const dispensable = extras.filter(({ part }) => stepsLeft(new Set([...removed, part])).length === left.length);
    const half = Math.ceil(left.length / 2);
    return [
      removal(extras, 0.5),
      removal(dispensable, 0.6),
      removal(left.slice(0, half), 0.5),
      removal(left.slice(half), 0.25),
      ...left.map((one) => removal(othersThan(left, one), 0.6 / left.length)),
      ...left.map((one) => removal([one], 0.55)),
      ...listed.map((one) => removal(othersThan(listed, one), 0.4 / listed.length)),
      ...listed.map((one) => removal([one], 0.55)),
    ];
  }

  return {
    without,
    reductions,
    lengthMs: () => durationMs(recipe.request.timeLimit, 'timeLimit'),
    faults: (removed) => stepsLeft(removed).length + faultsLeft(removed).length / 2,
    weight: () => 1,
    wholeTimeOf: (ms) => ms,
    windows: () => [],
  };
}
