import fc from 'fast-check';
import { expect, test } from 'vitest';
import { EdnParser } from '../../../checkers/history/formats/edn-reader.ts';
import { EdnError } from '../../../checkers/history/formats/edn-text.ts';

function parse(text: string): unknown {
  const parser = new EdnParser(text);
  try {
    return [parser.next(), parser.remaining, parser.reachedEnd];
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    return [error.message, error.line, error.column, parser.reachedEnd];
  }
}

const keys = fc.constantFrom(':f', ':value', ':a-1', ':a/b', ':final?', ':constructor', ':__proto__', '"f"', '1');
const numbers = ['0', '7', '007', '-1', '1.5', '12N', '1/2', '999999999999999', '9007199254740993'];
const others = ['nil', 'nils', ':nil', ':ok', ':a.b', 'true', '""', '"a,}"', '"a\\"b"', '"a\nb"', '[1]', '#_1', ''];
const entries = fc.array(fc.tuple(keys, fc.constantFrom(...numbers, ...others), fc.constantFrom(' ', ', ', '\n', '')));

// A tab after a key keeps the entry from the parser's fast path.
test('a map reads the same with spaces as with tabs, also if it is malformed or truncated', () => {
  const property = fc.property(entries, fc.constantFrom('{', '#:n{'), fc.nat(8), (fields, open, cut) => {
    const whole = `${open}${fields.map(([key, value, gap]) => `${key} ${value}${gap}`).join('')}}`;
    const text = whole.slice(0, whole.length - Math.max(0, cut - 4));
    const withTabs = JSON.stringify(parse(text.replaceAll(' ', '\t'))).replaceAll('\\t', ' ');
    expect(JSON.stringify(parse(text))).toBe(withTabs);
  });
  fc.assert(property, { seed: 1, numRuns: 2000 });
});
