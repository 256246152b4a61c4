/** Learns which values are generated, from the differences between repetitions of a serial order. */
import { type Ignored, type Item, itemOfResponse, itemOfRow, leavesOf } from './items.ts';
import type { Outcome } from './outcome.ts';
import { Tokenizer } from './tokens.ts';
import type { Tolerances } from './tolerances.ts';

type Words = Map<string, Set<string>>;

export class GeneratedValues {
  /** The locations whose values are compared up to a renaming. */
  readonly renamed = new Set<string>();
  /** Those of them where a value can recur, as one that is derived from the second. Equal values then mean nothing. */
  readonly recurring = new Set<string>();
  /** The locations of measured durations, which are not compared. */
  readonly durations = new Set<string>();
  /** The locations of numbers whose last decimal places vary, as in a token bucket. They are compared rounded. */
  readonly drifting = new Set<string>();
  /** The locations whose times vary. Elsewhere, a number that resembles a time may be an amount. */
  readonly clocks: Set<string>;
  /** No order has been repeated, so only the ids from sequences are known to be generated. */
  readonly isPreliminary: boolean;
  /** The locations of words such as `INV-7-f3a9`, in which the number is not generated. */
  readonly #numbered = new Set<string>();
  /** By location, the words that are not generated, such as the ids of older rows. */
  readonly #constants: Words = new Map();

  /** Each group has the repetitions of one order. */
  constructor(
    groups: readonly (readonly Outcome[])[],
    ignored: Ignored,
    tolerances: Tolerances,
    knownClocks: Iterable<string> = [],
  ) {
    this.clocks = new Set(knownClocks);
    this.isPreliminary = groups.every(({ length }) => length === 1);
    const samples = groups
      .filter(({ length }) => length > 1)
      .map((group) => group.map((one) => sampleOf(one, ignored)));
    const all = samples.flat();
    const varying = varyingIn(samples.map((group) => group.map(({ words }) => words)));
    // A value that is derived from the second may be in every sample, but in fewer rows of one.
    for (const [location, word] of entriesOf(varyingIn(samples.map((group) => group.map(({ repeated }) => repeated)))))
      if (varying.has(location) && word.length >= minRecurringLength && looksRandom([word]))
        add(varying, location, word);
    for (const location of varyingIn(samples.map((group) => group.map(({ times }) => times))).keys())
      this.clocks.add(location);
    for (const [location, word] of all.flatMap(({ oldWords }) => entriesOf(oldWords)))
      varying.get(location)?.delete(word);
    for (const [location, word] of all.flatMap(({ words, oldWords }) => [words, oldWords].flatMap(entriesOf)))
      if (!varying.get(location)?.has(word)) add(this.#constants, location, word);

    const candidates = [...varying].flatMap(([location, words]) =>
      words.size === 0 ? [] : [{ location, words: [...words] }],
    );
    /** Whether that part of the words is the same in all repetitions. */
    function isConstant(location: string, partOf: (word: string) => string): boolean {
      const partsIn = ({ words }: { words: Words }): Words =>
        new Map([[location, new Set(Array.from(words.get(location) ?? [], partOf))]]);
      return varyingIn(samples.map((group) => group.map(partsIn))).size === 0;
    }
    const generated = new Set(all.flatMap(({ ids }) => [...ids]));
    for (const { location, words } of candidates) {
      // Whatever its name, such a value comes from state that a restore does not reach.
      if (all.some(({ oldWords }) => oldWords.has(location)) && movesInSteps(words)) continue;
      const isKnown = words.every((word) => generated.has(word));
      if (words.every(isDuration) && tolerances.matches('duration', location)) this.durations.add(location);
      else if (tolerances.has('drift') && words.every(isLongFraction) && isConstant(location, rounded))
        this.drifting.add(location);
      else if (!isKnown && (looksRandom(words) || tolerances.matches('id', location)))
        for (const word of words) generated.add(word);
    }
    // Any other difference, such as a balance that keeps falling, shows state that a restore does not reach.
    for (const { location, words } of candidates.filter(({ words }) => words.some((word) => generated.has(word)))) {
      const recurs = (word: string): boolean =>
        all.filter((sample) => sample.words.get(location)?.has(word)).length > 1;
      this.renamed.add(location);
      if (words.every(prefixOf) && isConstant(location, prefixOf)) this.#numbered.add(location);
      if (words.some((word) => word.length >= minRecurringLength && recurs(word))) this.recurring.add(location);
    }
  }

  fixedPartOf(location: string, word: string): string {
    return this.#numbered.has(location) ? prefixOf(word) : '';
  }

  withoutDrift(location: string, word: string): string {
    return this.drifting.has(location) ? rounded(word) : word;
  }

  has(location: string, word: string): boolean {
    return this.renamed.has(location) && !this.#constants.get(location)?.has(word);
  }
}

const prefixOf = (word: string): string => /^([a-z]+[-_/])*(\d+[-_/])+/i.exec(word)?.[0] ?? '';

export const comparedDecimals = 3;

const isDuration = (word: string): boolean => /^[\d.]+[mµn]?s?$/.test(word);

/** An amount of money has fewer decimal places. */
const isLongFraction = (word: string): boolean => /^-?\d+\.\d{9,}$/.test(word);

const rounded = (word: string): string =>
  /^-?\d+\.\d+$/.test(word) ? `${Number(Number(word).toFixed(comparedDecimals))}` : word;

/** A shorter word cannot hold the time. */
const minRecurringLength = 6;

function sampleOf(outcome: Outcome, ignored: Ignored) {
  const tokenizer = new Tokenizer(outcome);
  const rows = (side: 'before' | 'after'): Item[] =>
    outcome.changes.flatMap((change) => (change[side] ? [itemOfRow(change, change[side])] : []));
  const responses = outcome.responses.flatMap((one, at) => (one?.kind === 'ok' ? [itemOfResponse(one, at)] : []));
  function tokensIn(items: readonly Item[]): Record<'words' | 'repeated' | 'times', Words> {
    const found = { words: new Map(), repeated: new Map(), times: new Map() };
    for (const { location, value } of items.flatMap((item) => leavesOf(item, ignored))) {
      const tokens = value === null || typeof value === 'boolean' ? [] : tokenizer.tokensOf(String(value));
      for (const { kind, text } of tokens) {
        if (kind === 'time') add(found.times, location, text);
        if (kind === 'word') add(found.words.get(location)?.has(text) ? found.repeated : found.words, location, text);
      }
    }
    return found;
  }
  return {
    ids: tokenizer.ids,
    oldWords: tokensIn(rows('before')).words,
    ...tokensIn([...rows('after'), ...responses]),
  };
}

const entriesOf = (words: Words): (readonly [string, string])[] =>
  [...words].flatMap(([location, own]) => Array.from(own, (word) => [location, word] as const));

/** The words that some repetition of their order lacks. */
function varyingIn(groups: readonly (readonly Words[])[]): Words {
  const varying: Words = new Map();
  for (const group of groups)
    for (const [location, word] of group.flatMap(entriesOf))
      if (!group.every((sample) => sample.get(location)?.has(word))) add(varying, location, word);
  return varying;
}

/** The numbers are equally far apart, as those of a running total. Random ones and durations rarely are. */
function movesInSteps(words: readonly string[]): boolean {
  const numbers = words.map(Number).sort((a, b) => a - b);
  const steps = numbers.slice(1).map((number, at) => number - numbers[at]!);
  return steps.length >= 3 && steps.every((step) => step === steps[0]);
}

function looksRandom(words: readonly string[]): boolean {
  const isMixed = (word: string): boolean =>
    /[a-z]/i.test(word) && (/\d|[a-z][A-Z].*[a-z][A-Z]/.test(word) || word.length > 15);
  const numbers = words
    .map((word) => word.replaceAll(/\D/g, '').replace(/^0+|0+$/g, ''))
    .filter(({ length }) => length > 4);
  return words.some(isMixed) || new Set(numbers.map((digits) => digits.slice(0, 2))).size > 1;
}

function add(words: Words, location: string, word: string): void {
  words.set(location, (words.get(location) ?? new Set<string>()).add(word));
}
