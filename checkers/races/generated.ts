/** Learns which values are generated, from the differences between repetitions of a serial order. */
import { type Ignored, type Item, itemOfResponse, itemOfRow, partsOf } from './items.ts';
import type { Outcome } from './outcome.ts';
import { Tokenizer } from './tokens.ts';

type Words = Map<string, Set<string>>;

const idName =
  /(^|[._-])(ids?|code|otp|pin|token|nonce|number|no|seq|ref|reference|random|salt|slug)$|[a-z](I[dD]s?|Code|Number|Token)$/;
const durationName = /(took|elapsed|duration|latency|timing|time|ttl|expires_?in|[._]ms)[^.]*$/i;

export class GeneratedValues {
  /** The locations whose values are compared up to a renaming. */
  readonly renamed = new Set<string>();
  /** The locations of measured durations, which are not compared. */
  readonly durations = new Set<string>();
  /** By location, the words that are not generated, such as the ids of older rows. */
  readonly #constants: Words = new Map();

  /** Each group has the repetitions of one order. */
  constructor(groups: readonly (readonly Outcome[])[], ignored: Ignored) {
    const varying: Words = new Map();
    const ids = new Set<string>();
    for (const group of groups.filter(({ length }) => length > 1)) {
      const samples = group.map((outcome) => {
        const tokenizer = new Tokenizer(outcome);
        const rows = (side: 'before' | 'after'): Item[] =>
          outcome.changes.flatMap((change) => (change[side] ? [itemOfRow(change, change[side])] : []));
        const responses = outcome.responses.flatMap((one, at) => (one?.kind === 'ok' ? [itemOfResponse(one, at)] : []));
        for (const id of tokenizer.ids) ids.add(id);
        addWords(this.#constants, rows('before'), tokenizer, ignored);
        return addWords(new Map(), [...rows('after'), ...responses], tokenizer, ignored);
      });
      for (const [location, words] of samples.flatMap((sample) => [...sample]))
        for (const word of words)
          add(samples.every((sample) => sample.get(location)?.has(word)) ? this.#constants : varying, location, word);
    }
    const candidates = Array.from(varying, ([location, words]) => ({
      location,
      words: [...words].filter((word) => !this.#constants.get(location)?.has(word)),
    }));
    for (const { location, words } of candidates) {
      if (durationName.test(location) && words.every((word) => /^[\d.]+[mµn]?s?$/.test(word)))
        this.durations.add(location);
      else if (idName.test(location) || looksRandom(words)) for (const word of words) ids.add(word);
    }
    // Any other difference, such as a balance that keeps falling, shows state that a restore does not reach.
    for (const { location, words } of candidates) if (words.some((word) => ids.has(word))) this.renamed.add(location);
  }

  has(location: string, word: string): boolean {
    return this.renamed.has(location) && !this.#constants.get(location)?.has(word);
  }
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

function addWords(words: Words, items: readonly Item[], tokenizer: Tokenizer, ignored: Ignored): Words {
  for (const { leaves } of items.flatMap((item) => partsOf(item, ignored)))
    for (const { location, value } of leaves)
      if (typeof value === 'string' || typeof value === 'number')
        for (const { kind, text } of tokenizer.tokensOf(String(value))) if (kind === 'word') add(words, location, text);
  return words;
}
