import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Digest } from '../../../../system-under-test/kit/service/digest.ts';

function digestOf(value: unknown): string {
  const digest = new Digest();
  digest.note(value);
  return digest.toString();
}

test('a value has the same digest after a round trip through JSON', () => {
  const leaves = [fc.constant(undefined), fc.double(), fc.integer(), fc.boolean(), fc.string()];
  fc.assert(
    fc.property(fc.anything({ values: leaves }), (value) => {
      expect(digestOf([value])).toBe(digestOf(JSON.parse(JSON.stringify([value]))));
    }),
    { seed: 1, numRuns: 500 },
  );
});

test('different values have different digests', () => {
  const similar = [
    0,
    '0',
    '',
    null,
    false,
    true,
    1,
    0.5,
    2 ** 32,
    [],
    {},
    [[]],
    [[], []],
    [[[]]],
    ['a', 'b'],
    ['ab', ''],
  ];
  const nested = [{ a: {}, b: 1 }, { a: { b: 1 } }, { a: 'b' }, { ab: '' }];
  const values = [...similar, ...nested, ...fc.sample(fc.jsonValue(), { seed: 1, numRuns: 2000 })];
  expect(new Set(values.map(digestOf)).size).toBe(new Set(values.map((value) => JSON.stringify(value))).size);
});
