/** What may follow the name of a walk, as in `random-walk:prefer:hold-messages` or `random-walk:scenarios:figure-8`. */
import { preferVariant } from '../fault-list.ts';
import { parseSteps, type RecipeStep } from './recipe-steps.ts';

export const scenariosVariant = 'scenarios';

export interface WalkVariant {
  /** The walk repeats these steps, instead of choosing its own. */
  readonly recipe?: readonly RecipeStep[];
  /** The walk runs scenarios, and skips this many at first. */
  readonly firstScenario?: number;
  /** The steps or scenarios to begin with, as tokens. Those that the run does not allow are ignored. */
  readonly preferred?: readonly string[];
}

/** `args` follow the walk's name. Undefined if they are no variant. */
export function walkVariantIn(args: readonly string[]): WalkVariant | undefined {
  const [kind, ...names] = args;
  const areNames = names.every((name) => /^[a-z][\w-]*$/.test(name));
  if (kind === preferVariant) return areNames && names.length > 0 ? { preferred: names } : undefined;
  if (kind === scenariosVariant) {
    if (areNames) return { firstScenario: 0, preferred: names };
    return /^\d{1,9}$/.test(names.join(':')) ? { firstScenario: Number(names[0]) } : undefined;
  }
  const recipe = parseSteps(args);
  return recipe && { recipe };
}
