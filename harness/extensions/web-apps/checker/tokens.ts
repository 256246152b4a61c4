/** Finds the times in a value, and the words that may be generated. */
import { idsOf, type Outcome } from './outcome.ts';

export interface Token {
  readonly kind: 'punctuation' | 'word' | 'time';
  readonly text: string;
  /** Of a time. Its zone does not matter, since it is only compared with others of its location. */
  readonly ms?: number;
}

const special =
  /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)|\b(\d\d?:\d\d:\d\d(?:\.\d+)?)|([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})|(?<![a-z\d.])\d{5,}(?:\.\d+)?(?![a-z\d])/gi;
/** Includes the alphabets of Base64 and of password hashes, so that a random token is always one word. */
const word = /([\w+/=.$%~-]+)/;

/** Its punctuation varies too, so it must be one word. */
const isRandomPassword = (text: string): boolean =>
  text.length <= 128 &&
  new Set(text.match(/[^\w\s"'{}:;,./-]/g)?.filter((one) => one <= '~')).size >= 4 &&
  !/[a-z]{9}|^\w+:\/\/|[a-z]{3} [a-z]{3}/.test(text);

/** Some applications replace the `+` and `/` of Base64 with other signs. */
const isCustomBase64 = (text: string): boolean => /^[a-z\d!$*]{32,256}$/i.test(text) && /[!*]/.test(text);

const dayMs = 86_400_000;

/** Seconds, milliseconds, microseconds or nanoseconds since 1970. A Snowflake id resembles the last, years apart. */
function epochMs(text: string, nowMs: number): number | undefined {
  const isNear = (ms: number, at: number): boolean => Math.abs(ms - nowMs) < (at < 3 ? 1100 : 1) * dayMs;
  return [1e3, 1, 1e-3, 1e-6].map((factor) => Number(text) * factor).find(isNear);
}

export class Tokenizer {
  /** The values that sequences gave to the new rows. */
  readonly ids: ReadonlySet<string>;
  readonly #nowMs: number;

  constructor(outcome: Outcome) {
    this.ids = new Set(idsOf(outcome));
    this.#nowMs = outcome.startMs;
  }

  tokensOf(text: string): Token[] {
    if (isRandomPassword(text) || isCustomBase64(text)) return [{ kind: 'word', text }];
    const tokens: Token[] = [];
    let from = 0;
    const addWordsUpTo = (to: number): void => {
      for (const [at, piece] of text.slice(from, to).split(word).entries())
        if (piece !== '') tokens.push({ kind: at % 2 === 1 ? 'word' : 'punctuation', text: piece });
    };
    for (const match of text.matchAll(special)) {
      const [found, day = '1970-01-01', timeOfDay = match[3], , uuid] = match;
      const ms =
        timeOfDay === undefined
          ? epochMs(found, this.#nowMs)
          : Date.parse(`${day}T${timeOfDay.replace(/^\d:/, '0$&')}Z`);
      const isWord = uuid !== undefined || this.ids.has(found);
      if (!isWord && !Number.isFinite(ms)) continue;
      addWordsUpTo(match.index);
      tokens.push(isWord ? { kind: 'word', text: found } : { kind: 'time', text: found, ms: ms! });
      from = match.index + found.length;
    }
    addWordsUpTo(text.length);
    return tokens;
  }
}
