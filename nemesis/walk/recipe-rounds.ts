/**
 * Takes the steps of a recipe again and again in one cluster. The first round has the original choices, and later ones
 * replace a share of them and vary the delays.
 */
import { logBetween, pick, type RandomSource } from '../random.ts';
import { scenarios } from '../scenarios/catalogue.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { delayAllLinks, drawConditions } from './conditions.ts';
import { backToBack, type Episodes, openingStep, slowDown, withFault } from './episodes.ts';
import { restartAll } from './node-steps.ts';
import { healStep, operateStep, type RecipeStep, tokenOf } from './recipe-steps.ts';
import { neededFaultsOf, playScenario } from './scenario-steps.ts';
import { steps } from './steps.ts';
import type { WalkVariant } from './variant.ts';
import type { Variation, Walker } from './walker.ts';

interface Episode {
  readonly episodes: Episodes;
  readonly walker: Walker;
  readonly over: AbortSignal;
}

interface StepKind {
  /** One fault of each list must be part of the walk. */
  readonly needs: readonly (readonly string[])[];
  readonly scenario?: Scenario;
  take(episode: Episode): Promise<unknown>;
}

/** The `slow down` before an operation, which has other choices than that of other episodes. */
export const delayLinksStep = 'delay-all-links';

const alternatives: Readonly<Record<string, readonly string[]>> = {
  kill: ['kill', 'power'],
  damage: ['disk', 'data-loss'],
};
const anyOf = (fault: string): readonly string[] => alternatives[fault] ?? [fault];

const ofScenario = (scenario: Scenario): StepKind => ({
  needs: neededFaultsOf(scenario).map(anyOf),
  scenario,
  take: ({ episodes, walker }) => episodes.attempt(walker, scenario.name, () => playScenario(scenario, walker)),
});

const kinds = new Map<string, StepKind>([
  ...steps.map((step): [string, StepKind] => [
    tokenOf(step.name),
    { needs: [anyOf(step.needs)], take: ({ episodes, walker }) => episodes.takeStep(walker, step) },
  ]),
  [
    tokenOf(openingStep),
    { needs: [anyOf('kill')], take: ({ episodes, walker }) => episodes.attempt(walker, openingStep, restartAll) },
  ],
  [
    tokenOf(slowDown),
    {
      needs: [['link', 'slow-disk', 'lost-reply']],
      take: ({ episodes, walker }) => episodes.attempt(walker, slowDown, drawConditions),
    },
  ],
  [
    delayLinksStep,
    { needs: [['link']], take: ({ episodes, walker }) => episodes.attempt(walker, slowDown, delayAllLinks) },
  ],
  [
    tokenOf(backToBack),
    {
      needs: [['admin']],
      take: ({ episodes, walker }) => episodes.attempt(walker, backToBack, () => episodes.runBackToBack(walker)),
    },
  ],
  [
    operateStep,
    {
      needs: [['admin', 'membership']],
      take: async ({ episodes, walker, over }) => episodes.keepOperating(walker, over),
    },
  ],
  ...scenarios
    .filter(({ leaderless }) => !leaderless)
    .map((scenario): [string, StepKind] => [scenario.name, ofScenario(scenario)]),
]);

const memberChanges = ['replace a member', 'remove a member', 'add a member', 'transfer leadership'];

/** The names of admin actions are known only once the cluster runs. */
function kindOf(name: string): StepKind | undefined {
  const isAdmin = new RegExp(`^${tokenOf(withFault('admin action NAME')).replace('NAME', '.+')}$`).test(name);
  if (!isAdmin && !memberChanges.some((change) => tokenOf(withFault(change)) === name)) return kinds.get(name);
  return {
    needs: [[isAdmin ? 'admin' : 'membership']],
    take: ({ episodes, walker }) => episodes.disturbNamed(walker, (other) => tokenOf(withFault(other)) === name),
  };
}

export const scenariosIn = (recipe: readonly RecipeStep[]): Scenario[] =>
  recipe.flatMap(({ name }) => kinds.get(name)?.scenario ?? []);

const unknownStep = (name: string, known: readonly string[]): string =>
  `unknown step "${name}"; expected ${known.join(', ')}`;

/** Undefined if a walk with these faults can follow the variant. */
export function problemOfVariant(variant: WalkVariant, faults: readonly string[]): string | undefined {
  const { recipe, firstScenario, preferred = [] } = variant;
  if (recipe !== undefined) return problemOfRecipe(recipe, faults);
  const fits = (name: string): boolean => {
    const kind = kindOf(name);
    return kind !== undefined && (kind.scenario === undefined) === (firstScenario === undefined);
  };
  const unknown = preferred.find((name) => !fits(name));
  return unknown === undefined ? undefined : unknownStep(unknown, [...kinds.keys()].filter(fits));
}

/** Undefined if a walk with these faults can take all the steps. */
export function problemOfRecipe(recipe: readonly RecipeStep[], faults: readonly string[]): string | undefined {
  const active = recipe.filter(({ name }) => name !== healStep);
  for (const { name } of active) {
    const kind = kindOf(name);
    if (kind === undefined) return unknownStep(name, [...kinds.keys(), healStep]);
    const missing = kind.needs.find((some) => !some.some((fault) => faults.includes(fault)));
    if (missing !== undefined) return `the step ${name} needs the fault ${missing.join(' or ')}; add it to the list`;
  }
  return active.length === 0 ? `expected a step other than ${healStep}` : undefined;
}

/** The shares of a round's choices that are drawn again. */
const newShares = [0, 0.1, 0.3, 1];
const maxStretch = 1.5;
const usualSparedShare = 0.4;

function variationOf({ seed }: RecipeStep, newShare: number | undefined, random: RandomSource): Variation {
  return {
    seed,
    vary: (original) => () => {
      // The original stream always advances, so that the later choices stay the same.
      const choice = original();
      return random() < (newShare ?? 0) ? random() : choice;
    },
    stretch: () => (newShare === undefined ? 1 : logBetween(random, 1 / maxStretch, maxStretch)),
  };
}

interface Round {
  readonly episodes: Episodes;
  /** On the whole cluster. */
  readonly walker: Walker;
  readonly random: RandomSource;
  readonly isFirst: boolean;
  readonly recover: () => Promise<void>;
}

/** Each episode starts with `recover`, so the last one leaves its faults active. */
export async function takeRound(recipe: readonly RecipeStep[], round: Round): Promise<void> {
  const { episodes, walker: whole, random, isFirst, recover } = round;
  const newShare = isFirst ? undefined : pick(random, newShares);
  for (const part of episodesOf(recipe)) {
    await recover();
    const { group } = part.find((step) => step.group !== undefined) ?? {};
    const found = whole.whole.groups?.().find(({ name }) => tokenOf(name) === group);
    if (group !== undefined && found === undefined) {
      episodes.reportError(`the cluster has no group ${group}`);
      await whole.sleep(1, 2);
      continue;
    }
    const walker = whole.forEpisode(found, scenariosIn(part).length > 0 ? 1 : usualSparedShare, random);
    const over = new AbortController();
    try {
      for (const step of part) {
        walker.variation = variationOf(step, newShare, random);
        await kindOf(step.name)?.take({ episodes, walker, over: over.signal });
      }
      // Some steps leave their fault to the next one.
      await walker.sleep(0.1, 1.5);
    } finally {
      over.abort('the episode is over');
    }
  }
}

function episodesOf(recipe: readonly RecipeStep[]): RecipeStep[][] {
  const end = recipe.findIndex(({ name }) => name === healStep);
  const parts = end < 0 ? [[...recipe]] : [recipe.slice(0, end), ...episodesOf(recipe.slice(end + 1))];
  return parts.filter(({ length }) => length > 0);
}
