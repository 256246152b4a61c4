/** A double represents every shorter numeral without loss. */
const minLongNumeralLength = 16;

/** A match includes a following colon, so that quotes cannot turn a numeral into a valid key. */
const numerals = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?(?:\s*:)?/g;

const integer = /^-?[1-9]\d*$/;
const notation = /^([+-]?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;

/** Numbers with a larger exponent are written in exponential notation. */
const maxExponent = 400;

/** Returns a string for a numeral that must not become a double. */
type NumeralParser = (numeral: string) => number | string;

/**
 * `JSON.parse` for values that will be compared. Numbers with more digits than a double can hold become strings, since
 * two that differ in the file must never look equal to a checker.
 *
 * Node 20 does not pass a number's source text to a reviver. lossless-json 4.3 takes twice as long on small responses
 * with 64-bit ids, and at least seven times as long on large ones.
 */
export const parseJson = (text: string, parseNumeral: NumeralParser = exactNumber): unknown =>
  JSON.parse(hasLongNumeral(text) ? withExactNumbers(text, parseNumeral) : text);

/** For values that expressions compute with: only integers beyond 2^53, such as 64-bit ids, become strings. */
export const parseWithExactIntegers = (text: string): unknown =>
  parseJson(text, (numeral) => (isLargeInteger(numeral) ? numeral : Number(numeral)));

export const isLargeInteger = (numeral: string): boolean =>
  integer.test(numeral) && !Number.isSafeInteger(Number(numeral));

/** Samples only every sixteenth character, since most lines have no run of digits that long. */
function hasLongNumeral(text: string): boolean {
  for (let at = minLongNumeralLength - 1; at < text.length; at += minLongNumeralLength) {
    if (!isNumeric(text.charCodeAt(at))) continue;
    let from = at;
    let to = at + 1;
    while (from > 0 && isNumeric(text.charCodeAt(from - 1))) from--;
    while (to < text.length && isNumeric(text.charCodeAt(to))) to++;
    if (to - from >= minLongNumeralLength) return true;
  }
  return false;
}

/** A digit or the decimal point. */
const isNumeric = (c: number): boolean => c >= 46 && c <= 57 && c !== 47;

/** Quotes the numerals that a double cannot represent. */
function withExactNumbers(json: string, parseNumeral: NumeralParser): string {
  const quoted = (numeral: string) => exactNumeral(numeral, parseNumeral);
  let exact = '';
  let copied = 0;
  for (let from = 0; from < json.length; ) {
    const quote = json.indexOf('"', from);
    const to = quote === -1 ? json.length : quote;
    if (to - from >= minLongNumeralLength) {
      exact += json.slice(copied, from) + json.slice(from, to).replace(numerals, quoted);
      copied = to;
    }
    from = quote === -1 ? to : endOfString(json, quote);
  }
  return exact + json.slice(copied);
}

/** Returns the offset after the string whose opening quote is at `quote`. */
function endOfString(json: string, quote: number): number {
  let end = json.indexOf('"', quote + 1);
  while (end !== -1 && isEscaped(json, end)) end = json.indexOf('"', end + 1);
  return end === -1 ? json.length : end + 1;
}

function isEscaped(json: string, at: number): boolean {
  let before = at;
  while (json.charCodeAt(before - 1) === 92) before--;
  return (at - before) % 2 === 1;
}

function exactNumeral(numeral: string, parseNumeral: NumeralParser): string {
  if (/^-?0\d|:/.test(numeral)) return numeral; // invalid JSON
  const exact = parseNumeral(numeral);
  return typeof exact === 'number' ? numeral : JSON.stringify(exact);
}

/**
 * Parses a decimal numeral. If a double cannot represent it, returns a canonical string, which is equal for equal
 * numbers.
 */
export function exactNumber(numeral: string): number | string {
  const number = Number(numeral);
  if (Number.isSafeInteger(number) && integer.test(numeral)) return number;
  const decimal = decimalOf(numeral);
  if (decimal === undefined) return numeral;
  if (decimal.digits === '') return 0;
  const { length } = decimal.digits;
  if (number === 0 || !Number.isFinite(number)) return textOf(decimal);
  if (length <= 15) return number; // up to 15 digits always round-trip
  if (decimal.exponent >= 0) return Number.isSafeInteger(number) ? number : textOf(decimal);
  // A program that prints a double writes either its shortest round-trip form or a fixed number of digits.
  const written = [String(number), length <= 100 ? number.toPrecision(length) : ''];
  return written.some((text) => isSame(decimalOf(text), decimal)) ? number : textOf(decimal);
}

/** The number `digits` × 10^`exponent`, where `digits` has no leading or trailing zeros. */
interface Decimal {
  readonly sign: string;
  readonly digits: string;
  readonly exponent: number;
}

function decimalOf(numeral: string): Decimal | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = notation.exec(numeral) ?? [];
  if (whole === undefined) return undefined;
  const all = `${whole}${fraction}`.replace(/^0+/, '');
  const digits = all.replace(/(?<!0)0+$/, '');
  return {
    sign: sign === '-' ? '-' : '',
    digits,
    exponent: Number(exponent) - fraction.length + all.length - digits.length,
  };
}

const isSame = (a: Decimal | undefined, b: Decimal): boolean =>
  a !== undefined && a.sign === b.sign && a.digits === b.digits && a.exponent === b.exponent;

function textOf({ sign, digits, exponent }: Decimal): string {
  if (Math.abs(exponent) > maxExponent) return `${sign}${digits}e${exponent}`;
  if (exponent >= 0) return `${sign}${digits}${'0'.repeat(exponent)}`;
  const padded = digits.padStart(1 - exponent, '0');
  return `${sign}${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}
