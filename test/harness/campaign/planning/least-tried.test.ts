import fc from 'fast-check';
import { expect, test } from 'vitest';
import { LeastTried } from '../../../../harness/campaign/planning/least-tried.ts';

test('each choice is taken in proportion to its weight, from the start', () => {
  const weights = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 6 });
  const property = fc.property(fc.nat(), weights, fc.integer({ min: 1, max: 4 }), (seed, given, rounds) => {
    const tried = new LeastTried(seed);
    const counts = given.map(() => 0);
    const question = { subject: 'any', choices: [...given.keys()], weightOf: (at: number) => given[at]! };
    for (let left = rounds * given.reduce((sum, weight) => sum + weight); left > 0; left--)
      counts[tried.pick(question)]!++;
    expect(counts).toEqual(given.map((weight) => rounds * weight));
  });
  fc.assert(property, { seed: 1 });
});

test('a choice soon meets each earlier choice, also if the two have the same period', () => {
  for (let seed = 0; seed < 50; seed++) {
    const tried = new LeastTried(seed);
    const pairs = ['a', 'b', 'a', 'b', 'a', 'b'].map(
      (other) => other + tried.pick({ subject: 'any', choices: ['x', 'y'], beside: [other] }),
    );
    expect(new Set(pairs).size).toBe(4);
  }
});
