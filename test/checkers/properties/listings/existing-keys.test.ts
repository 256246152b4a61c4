import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ExistingKeys } from '../../../../checkers/properties/listings/existing-keys.ts';
import { KeyStates } from '../../../../checkers/properties/listings/key-states.ts';

const change = fc.record({ gap: fc.integer({ min: 1, max: 20 }), length: fc.option(fc.nat(9)), isWrite: fc.boolean() });

/** Changes begin and end at even positions. */
const key = fc.array(change, { maxLength: 5 }).map((changes) => {
  let invokedAt = 0;
  return new KeyStates(
    changes.map(({ gap, length, isWrite }, op) => {
      invokedAt += 2 * gap;
      return { op, value: isWrite ? op : null, invokedAt, completedAt: invokedAt + 2 + 2 * (length ?? Infinity) };
    }),
  );
});

test('a key is found if and only if it cannot have been absent throughout the window', () => {
  const property = fc.property(fc.array(key, { maxLength: 30 }), fc.nat(60), fc.nat(15), (keys, start, length) => {
    const window = { from: 2 * start + 1, until: 2 * (start + length) + 3 };
    const isWhole = ({ from, until }: typeof window) => from === window.from && until === window.until;
    const expected = [...keys.keys()].filter((rank) => !keys[rank]!.absentIn(window).some(isWhole));
    const existing = new ExistingKeys(keys);
    expect(existing.during(window, expected.length)).toEqual(expected);
    expect(existing.during(window, expected.length - 1)).toBeUndefined();
  });
  fc.assert(property, { seed: 1, numRuns: 1000 });
});
