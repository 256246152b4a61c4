import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../checkers/history/operation.ts';
import { describeTransaction } from '../../../harness/diagnosis/describe-transaction.ts';
import { formatValue } from '../../../harness/diagnosis/describe-value.ts';

/** What is left of a text on a screen. */
const appearanceOf = (value: Value): string =>
  formatValue(value)
    .replaceAll(/[\p{Cf}\p{Variation_Selector}]/gu, '')
    .replaceAll(/\s+/g, ' ')
    .trim()
    .normalize();

test('different values never look the same', () => {
  const piece = fc.constantFrom(
    '1',
    'null',
    ' ',
    '\n',
    '\u00a0',
    '\u200b',
    '\ufe0f',
    '"',
    '\\',
    'é',
    'e\u0301',
    'x'.repeat(40),
  );
  const text = fc.array(piece, { maxLength: 4 }).map((pieces) => pieces.join(''));
  const value = fc.oneof(text, fc.constantFrom(1, 11, null, '[1]', [1]), fc.tuple(text));
  fc.assert(
    fc.property(fc.uniqueArray(value, { minLength: 100, selector: (one) => JSON.stringify(one) }), (values) => {
      expect(new Set(values.map(appearanceOf)).size).toBe(values.length);
    }),
    { seed: 1 },
  );
});

test.each(['New York', '値 "二"', 'https://example.com/users/17/avatar-v1.png'])('%s is shown as it is', (text) => {
  expect(formatValue(text)).toBe(text);
});

test('long lists that differ only at the start look different', () => {
  const readOf = (list: number[]) => describeTransaction([['r', 'x', list]], true);
  expect(readOf([1, 2, 3, 4, 5])).not.toBe(readOf([2, 1, 3, 4, 5]));
});
