import { expect, test } from 'vitest';
import { excerpt } from '../../../checkers/models/excerpt.ts';
import { show } from '../../../checkers/models/value.ts';

const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, i) => from + i);
const text = (items: readonly number[]): string => items.map((item) => `<${item}>`).join('');

test('short values, and values that are unrelated to the others, are shown as usual', () => {
  expect(excerpt('abc', ['abd'])).toBe('"abc"');
  expect(excerpt(7, [8])).toBe('7');
  const long = text(numbers(10, 90));
  expect(excerpt(long, [long, '<5>', 3, null, ''])).toBe(show(long));
});

test('a long string is shortened to where it differs from another, and its end', () => {
  const whole = text(numbers(10, 90));
  const gap = text([...numbers(10, 50), ...numbers(51, 90)]);
  expect(excerpt(whole, [gap])).toBe('"…7><48><49><50><51><52><5…<87><88><89>"');
  expect(excerpt(gap, [whole])).toBe('"…7><48><49><51><52><53><5…<87><88><89>"');
  expect(excerpt(text(numbers(10, 89)), [whole])).toBe('"…<86><87><88>"');
});

test('a long value keeps the other values that it contains', () => {
  expect(excerpt(text(numbers(10, 90)), ['<10>', '<41>', '<40>'])).toBe('"<10>…<40><41>…<87><88><89>"');
  expect(excerpt([...numbers(10, 90), 40], [40])).toBe('[…,40,…,89,40]');
});

test('a long list is shortened by items', () => {
  expect(excerpt(numbers(10, 90), [numbers(10, 50)])).toBe('[…,48,49,50,51,…,88,89]');
});
