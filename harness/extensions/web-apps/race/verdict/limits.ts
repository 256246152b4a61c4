/** Lists what an exploration has guessed, ignored or left out. */

import { formatList } from '../../../../diagnosis/grammar.ts';
import { guessTitle } from '../../../../store/race-record.ts';
import { counted } from '../../../../support/format.ts';
import { comparedDecimals } from '../../checker/generated.ts';
import { type GuessName, rules } from '../../checker/tolerances.ts';
import { claimsTitle, oneAtATimeTitle, silenceTitle, unawaitedTitle } from '../jobs/work-log.ts';
import { maxFreeLanes, type SearchCounts } from '../search/interleavings.ts';
import { maxTrailingReads } from '../search/search-shortcuts.ts';
import type { OpaqueValues } from './opaque-values.ts';
import type { OracleParts } from './oracle.ts';

interface Explored extends OracleParts {
  readonly opaque: OpaqueValues;
  readonly guesses: ReadonlySet<GuessName>;
  readonly counts: SearchCounts;
  /** The titles of findings. */
  readonly unconfirmed: readonly string[];
  readonly ignoredPatterns: readonly string[];
  readonly failingReads: readonly string[];
}

const maxListed = 4;

const heuristicTitle = 'left to faultline race --all-orders';
const trailingReadsText = `the conflicting reads after a request's last write, apart from the first ${maxTrailingReads}`;
const untrackedTitle = 'limits of tracking';
const unconfirmedTitle = "found with high ids, and could not be tried with the application's own";
const varyingTitle = 'not compared, because they differ between serial executions';
const driftingTitle = `rounded to ${comparedDecimals} decimal places, because the others differ between serial executions`;
const unjudgedTitle = 'could not be judged, because they are random or encrypted and no later read shows them';
const judgedByReadsTitle = 'random or encrypted, and judged only by what later reads show of them';
/** The limits that can change a verdict. */
export const seriousLimits = [
  heuristicTitle,
  untrackedTitle,
  unconfirmedTitle,
  varyingTitle,
  driftingTitle,
  unjudgedTitle,
  judgedByReadsTitle,
  oneAtATimeTitle,
  silenceTitle,
  unawaitedTitle,
  claimsTitle,
];

export function limitsOf(parts: Explored): string[] {
  const { testbed, race, serial, runner, invariants, opaque, counts } = parts;
  const { background, databases } = testbed.traffic;
  const { baseline, laterReads } = serial.specification;
  const { generated, ignored, varying, varyingBodies } = baseline;
  const steps = [...serial.latest.values()].flatMap(({ execution }) => execution.steps);
  const { diverged, wasCrowded } = counts;
  const { impossible } = serial;
  const { waiting } = runner.profile;
  const lists: Readonly<Record<string, readonly string[]>> = {
    'generated, and compared up to renaming': [...generated.renamed, ...[...runner.counters.values()].flat()],
    'generated values that recur, so references to them were not compared': [...generated.recurring],
    'not compared': parts.ignoredPatterns,
    [varyingTitle]: [
      ...new Set([...varying, ...laterReads.baseline.varying]),
      ...(varyingBodies.size > 0 ? ['the bodies of responses'] : []),
      ...(laterReads.baseline.varyingBodies.size > 0 ? ['the bodies of later reads'] : []),
    ],
    [driftingTitle]: [...generated.drifting],
    [judgedByReadsTitle]: [...opaque.judgedByReads],
    'later reads that never succeeded': parts.failingReads,
    [unjudgedTitle]: [...opaque.unjudged],
    [untrackedTitle]: [...databases.values()].flatMap((database) => database.limits?.() ?? []),
    [unconfirmedTitle]: parts.unconfirmed,
    "in 'ignore', but matching nothing that changed": ignored.unused,
    [background.isNeeded ? 'background work, which ran in any order' : 'left out as background work']: Array.from(
      background.shapes,
      (shape) => race.redactor.text(shape.length > 80 ? `${shape.slice(0, 80)}…` : shape),
    ),
    'invariants that need the responses to a load, and were skipped': [...invariants.skipped],
    'invariants that found no values, and so checked nothing': invariants.vacuous,
    'no request used': [...databases.keys()].filter((name) => !steps.some(({ role }) => role === name)),
    'could not be forced, because the statements differed': diverged === 0 ? [] : [counted(diverged, 'order')],
    'taken for a wait outside the database, because the application stayed silent':
      waiting.size === 0 ? [] : [`${counted(waiting.size, 'place')} in its code`],
    'left out of the reference, because the application could not follow them':
      impossible.size === 0 ? [] : [counted(impossible.size, 'serial order')],
    [heuristicTitle]: [
      ...(counts.hasOmittedReads ? [trailingReadsText] : []),
      ...(parts.shortcuts?.late.some(({ onlyReads }) => onlyReads)
        ? ['reads after a response that led to no write']
        : []),
    ],
    'counted as a preemption': wasCrowded
      ? [`a second switch out of turn, because there are more than ${maxFreeLanes} lanes`]
      : [],
    ...runner.work.limits(runner.profile),
  };
  const listed = Object.entries(lists).flatMap(([title, all]) =>
    all.length === 0 ? [] : `${title}: ${shortList(all)}`,
  );
  return [...guessesOf(parts), ...listed];
}

function guessesOf({ race, serial, guesses }: Explored): string[] {
  return [...serial.tolerances.matched].flatMap(([guess, names]) => {
    if (!guesses.has(guess)) return [];
    const shown = shortList(Array.from(names, (name) => `'${race.redactor.text(name)}'`).sort());
    const remedy = `add 'disable: [${guess}]' to the race, or use faultline race --disable ${guess} with a recording`;
    return `${guessTitle}: the rule '${guess}' took ${shown} for ${rules[guess].allows}; to turn it off, ${remedy}`;
  });
}

const shortList = (all: readonly string[]): string =>
  formatList(all.length > maxListed + 1 ? [...all.slice(0, maxListed), `${all.length - maxListed} more`] : all);
