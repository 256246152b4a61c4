/**
 * How crash points name files, so that the names recur in another run.
 *
 * A `*` replaces what a name itself shows to be generated. A `**` replaces a part that has differed between runs. A run
 * learns those from its `--at`, where each is a random pattern such as `data/state.**!state.backup`: a directory, a
 * template, and the names that fit the template but are not random.
 */

const uuid = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/gi;
/** As `mkstemp` and its equivalents generate them. */
const temporaryName = /(?<=\btmp[.-]?)\w{6,}/g;
const minRandomLength = 4;
const maxRecorded = 5000;

export const randomPart = '**';

const isNumber = (word: string): boolean => /^[\da-f]+$/i.test(word) && (/\d/.test(word) || word.length >= 8);

/** Misses many random words. Points that were printed with it must keep their meaning in `--at`. */
function looksRandom(word: string): boolean {
  if (word.length < 6 || /^[\da-f]+$/i.test(word)) return false;
  const changesOfClass = word.match(/\d(?=[a-z])|[a-z](?=\d)/gi)?.length ?? 0;
  return changesOfClass > 1 || /[a-z][A-Z]($|[^a-z])|[A-Z]{2}[a-z]/.test(word);
}

const replacing = (name: string, isGenerated: (word: string) => boolean): string =>
  name
    .replaceAll(uuid, '*')
    .replaceAll(temporaryName, '*')
    .replaceAll(/[a-z\d]+/gi, (word) => (isGenerated(word) ? '*' : word))
    .replaceAll(/[^\p{L}./_+@%=~$-]/gu, '*')
    .replaceAll(/\*([-_.]?\*)+/g, '*');

/** Replaces counters, names that look random, and the characters that would be ambiguous in `--at`, with `*`. */
export const patternOf = (name: string): string => replacing(name, (word) => isNumber(word) || looksRandom(word));

/** Like `patternOf`, without the rule whose result varies among the names that one generator makes. */
export const stableFormOf = (name: string): string => replacing(name, isNumber);

export interface Template {
  /** Such as `state.**`. */
  readonly text: string;
  /** What the `**` replaces. */
  readonly part: string;
}

/** The ways in which a part of one name, without its directory, could be random. It lies between these separators. */
export function templatesOf(name: string, separators = '._-'): Template[] {
  const boundaries = name.split('').flatMap((character, at) => (separators.includes(character) ? at : []));
  return [0, ...boundaries.map((at) => at + 1)].flatMap((start) =>
    [...boundaries, name.length].flatMap((end) => {
      const part = name.slice(start, end);
      if (part.length < minRandomLength || /\.|^\d+$/.test(part)) return [];
      return { text: stableFormOf(name.slice(0, start)) + randomPart + stableFormOf(name.slice(end)), part };
    }),
  );
}

/** Undefined unless the name has one of the random patterns. `directory` is generalized, and empty or ends in a slash. */
export function randomPatternOf(directory: string, name: string, patterns: readonly string[]): string | undefined {
  const own = patterns.filter((pattern) => pattern.slice(0, pattern.lastIndexOf('/') + 1) === directory);
  if (own.length === 0) return undefined;
  const longestFirst = templatesOf(name).sort((a, b) => b.text.length - a.text.length);
  for (const { text } of longestFirst)
    for (const pattern of own) {
      const [template, ...exceptions] = pattern.slice(directory.length).split('!');
      if (template === text && !exceptions.includes(stableFormOf(name))) return pattern;
    }
  return undefined;
}

/** The name of a file in a crash point. */
export function generalize(path: string, patterns: readonly string[]): string {
  let directory = '';
  for (const name of path.split('/'))
    directory = `${randomPatternOf(directory, name, patterns) ?? directory + patternOf(name)}/`;
  return directory.slice(0, -1);
}

/** The words of a point that may be file names. */
export const fileWords = /[^\s()]+/g;

export const randomPatternsIn = (at: string): string[] =>
  (at.match(fileWords) ?? []).flatMap((path) =>
    path
      .split('/')
      .flatMap((name, depth, names) => (name.includes(randomPart) ? names.slice(0, depth + 1).join('/') : [])),
  );

/** Writes random parts as `*`, as points do that were not compared between runs. */
export const withPlainStars = (text: string): string =>
  text.replaceAll(/(?<=\*\*[^\s/)]*)![^\s/)]+/g, '').replaceAll(/\*([-_.]?\*)+/g, '*');

/** For the text of `crash --at`, which may have either kind of star. */
export const containsText = (point: string, text: string): boolean =>
  point.includes(text) || withPlainStars(point).includes(text);

/** Names the files of one run, and collects their real names for a comparison with other runs. */
export class FileNames {
  readonly #patterns: readonly string[];
  /** Each file operation waits for its name. */
  readonly #cache = new Map<string, string>();
  /** One name for each stable form. */
  readonly #recorded = new Map<string, string>();

  constructor(patterns: readonly string[] = []) {
    this.#patterns = patterns;
  }

  /** Returns the file's name in a crash point. */
  record(path: string): string {
    const cached = this.#cache.get(path);
    if (cached !== undefined) return cached;
    const name = generalize(path, this.#patterns);
    if (this.#cache.size < maxRecorded) this.#cache.set(path, name);
    if (this.#recorded.size < maxRecorded) this.#recorded.set(stableFormOf(path), path);
    return name;
  }

  /** The names since the last call. */
  take(): string[] {
    const names = [...this.#recorded.values()];
    this.#recorded.clear();
    this.#cache.clear();
    return names;
  }
}
