/** Finds the random parts of file names by comparing runs: a fixed name recurs in another run, and a random one does not. */

import type { CrashRecord, ObservedPoint } from '../../../store/crash-record.ts';
import { defined } from '../../../support/defined.ts';
import {
  fileWords,
  generalize,
  randomPatternOf,
  randomPatternsIn,
  stableFormOf,
  templatesOf,
  withPlainStars,
} from '../file-names.ts';

/** A name in one directory. */
interface Sighting {
  readonly name: string;
  readonly run: number;
}

const isInSeveralRuns = (sightings: readonly Sighting[]): boolean => new Set(sightings.map(({ run }) => run)).size > 1;

const firstOfEach = <T>(groups: readonly (readonly T[])[]): T[] => groups.flatMap((group) => group.slice(0, 1));

/** `runs` has the file names of each run. Returns the `known` random patterns, and those of the other names. */
export function randomPatternsOf(runs: readonly (readonly string[])[], known: readonly string[] = []): string[] {
  const patterns = [...known];
  let paths = runs.flatMap((own, run) => own.map((path) => ({ names: path.split('/'), run })));
  // Directories come first, because a pattern includes theirs.
  for (let depth = 0; paths.length > 0; depth++) {
    const directoryOf = (names: string[]): string =>
      depth === 0 ? '' : `${generalize(names.slice(0, depth).join('/'), patterns)}/`;
    for (const [directory, own] of Map.groupBy(paths, ({ names }) => directoryOf(names))) {
      const sightings = own
        .map(({ names, run }) => ({ name: defined(names[depth], 'each remaining path has this depth'), run }))
        .filter(({ name }) => randomPatternOf(directory, name, known) === undefined);
      patterns.push(...patternsInDirectory(sightings).map((pattern) => directory + pattern));
    }
    paths = paths.filter(({ names }) => names.length > depth + 1);
  }
  return patterns;
}

function patternsInDirectory(sightings: readonly Sighting[]): string[] {
  const byForm = [...Map.groupBy(sightings, ({ name }) => stableFormOf(name)).values()];
  const fixed = firstOfEach(byForm.filter(isInSeveralRuns)).map(({ name }) => name);
  const unique = firstOfEach(byForm.filter((own) => !isInSeveralRuns(own)));
  return familiesOf(unique).map((family) => {
    const template = commonTemplateOf(family);
    const exceptions = fixed
      .filter((name) => templatesOf(name).some(({ text }) => text === template))
      .map(stableFormOf)
      // Now and then, a random part looks like a number in both runs.
      .filter((form) => form !== withPlainStars(template));
    return [template, ...exceptions.sort()].join('!');
  });
}

/** Groups the names that one generator has probably made. Its alphabet may include `_` and `-`, but no dot. */
function familiesOf(sightings: readonly Sighting[]): Sighting[][] {
  const options = sightings.flatMap((sighting) =>
    templatesOf(sighting.name, '.').map((template) => ({ ...sighting, ...template })),
  );
  const largestFirst = [...Map.groupBy(options, ({ text }) => text).values()].sort((a, b) => b.length - a.length);
  const assigned = new Set<string>();
  return largestFirst.flatMap((group) => {
    const family = group.filter(({ name }) => !assigned.has(name));
    if (!isInSeveralRuns(family)) return [];
    for (const { name } of family) assigned.add(name);
    const byPrefix = [...Map.groupBy(family, ({ part }) => /^[a-z]+[-_]/i.exec(part)?.[0]).values()];
    return byPrefix.every(isInSeveralRuns) ? byPrefix : [family];
  });
}

/** The longest one. It keeps only whole words, so it does not depend on letters that a few names share by chance. */
function commonTemplateOf(family: readonly Sighting[]): string {
  const [first, ...others] = family.map(({ name }) => templatesOf(name).map(({ text }) => text));
  const common = defined(first, 'a family has a name').filter((text) => others.every((own) => own.includes(text)));
  const [longest] = common.sort((a, b) => b.length - a.length);
  return defined(longest, 'the names of a family share a template');
}

/** The points of a run, as it would have named them if it had known the patterns. */
export function pointsWithPatterns(
  { at, points, fileNames = [] }: CrashRecord,
  patterns: readonly string[],
): ObservedPoint[] {
  const own = randomPatternsIn(at);
  const renamed = new Map(fileNames.map((path) => [generalize(path, own), generalize(path, patterns)]));
  const all = points.map((point) => ({
    ...point,
    step: point.step.replaceAll(fileWords, (word) => renamed.get(word) ?? word),
  }));
  return firstOfEach([...Map.groupBy(all, ({ moment, step }) => `${moment} ${step}`).values()]);
}
