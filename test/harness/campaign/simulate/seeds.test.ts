import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { SeedReport } from '../../../../harness/campaign/simulate/one-run.ts';
import { simulateSeeds } from '../../../../harness/campaign/simulate/seeds.ts';
import { NoResult } from '../../../../harness/campaign/work/unit.ts';
import type { RunRequest } from '../../../../harness/run/plan.ts';

const outcome = fc.constantFrom(...Array<string>(12).fill('pass'), 'violation', 'violation', 'lost', 'throws');

/** What one thread would return. */
function inOrder(outcomes: readonly string[], stopAfter: number): number[] | string {
  const seeds: number[] = [];
  let failures = 0;
  for (const [seed, what] of outcomes.entries()) {
    if (what === 'throws') return `seed ${seed}`;
    if (what !== 'lost') seeds.push(seed);
    if (what === 'violation' && ++failures === stopAfter) break;
  }
  return seeds;
}

test('the result does not depend on the order in which seeds finish, or on which are withdrawn', async () => {
  const [outcomes, small] = [fc.array(outcome, { minLength: 1, maxLength: 25 }), fc.integer({ min: 1, max: 3 })];
  const property = fc.asyncProperty(fc.scheduler(), outcomes, small, small, async (order, given, stopAfter, size) => {
    let isWithdrawn = false;
    const result = simulateSeeds({
      executor: {
        capacity: size ** 3,
        withdraw: () => {
          isWithdrawn = true;
        },
        async simulate({ request: { seed } }) {
          await order.schedule(Promise.resolve());
          if (isWithdrawn || given[seed] === 'lost') throw new NoResult('none');
          if (given[seed] === 'throws') throw new Error(`seed ${seed}`);
          return { report: { seed, verdict: given[seed] } as SeedReport };
        },
      },
      ...{ from: 0, to: given.length - 1, stopAfter, signal: new AbortController().signal },
      requestOf: (seed) => ({ seed }) as RunRequest,
    }).then(
      (reports) => reports.map(({ seed }) => seed),
      (error: Error) => error.message,
    );
    expect(await order.waitFor(result)).toEqual(inOrder(given, stopAfter));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
