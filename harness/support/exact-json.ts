/** Parses the JSON of the system under test: responses, messages, calls and stored values. */
import {
  exactNumber,
  isLargeInteger,
  parseJson,
  parseWithExactIntegers,
} from '../../checkers/history/tables/exact-number.ts';
import type { Json } from '../../system-under-test/contract/json.ts';

/**
 * A number becomes a string where the value of a `bigint` or `numeric` column does: if it is an integer beyond 2^53, or
 * has more digits than a double holds. So different numbers stay different, and an id is the same wherever it is read.
 * @throws SyntaxError
 */
export const parseExactJson = (text: string): Json =>
  parseJson(text, (numeral) => (isLargeInteger(numeral) ? numeral : exactNumber(numeral))) as Json;

/** For the JSON columns that invariants read. They compute with decimals, such as an average, so those stay numbers. */
export const parseJsonColumn = (text: string): Json => parseWithExactIntegers(text) as Json;

/** Returns a text that is not JSON as it is. */
export function jsonOrText(text: string, parse = parseExactJson): Json {
  try {
    return parse(text);
  } catch {
    return text;
  }
}
