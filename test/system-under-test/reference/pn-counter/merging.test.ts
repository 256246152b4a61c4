import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bugs } from '../../../../system-under-test/reference/pn-counter/bugs.ts';
import { rules, type Tally, zeroTally } from '../../../../system-under-test/reference/pn-counter/rules.ts';

const tally: fc.Arbitrary<Tally> = fc.record({ added: fc.nat(99), taken: fc.nat(99) });
const settings = { numRuns: 300, seed: 1 };

test('merging the reports of one actor tolerates reordering and duplication', () => {
  const { merged } = rules;
  fc.assert(
    fc.property(tally, tally, tally, (a, b, c) => {
      expect(merged(a, a)).toEqual(a);
      expect(merged(a, b)).toEqual(merged(b, a));
      expect(merged(merged(a, b), c)).toEqual(merged(a, merged(b, c)));
    }),
    settings,
  );
});

test('a later tally supersedes an earlier one after any updates', () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: -9, max: 9 })), fc.nat(20), (deltas, at) => {
      const count = (some: readonly number[]) => some.reduce((sum, delta) => rules.after(sum, delta), zeroTally);
      const earlier = count(deltas.slice(0, at));
      const later = count(deltas);
      expect(rules.merged(later, earlier)).toEqual(later);
      expect(later.added - later.taken).toBe(deltas.reduce((sum, delta) => sum + delta, 0));
    }),
    settings,
  );
});

test('every rule has a planted bug', () => {
  expect(new Set(bugs.flatMap(({ wrong }) => Object.keys(wrong)))).toEqual(new Set(Object.keys(rules)));
});
