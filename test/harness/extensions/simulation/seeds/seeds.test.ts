import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { SeedReport, SeedResult } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import {
  type SeedsOptions,
  seedRangeOfShard,
  simulateSeeds,
} from '../../../../../harness/extensions/simulation/seeds/seeds.ts';
import { keyOf, type Leftovers, NoResult } from '../../../../../harness/run/jobs/job.ts';
import type { RunRequest } from '../../../../../harness/run/plan.ts';
import { integer, randomFrom } from '../../../../../harness/support/random.ts';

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
  const outcomes = fc.array(outcome, { minLength: 1, maxLength: 25 });
  const small = fc.integer({ min: 1, max: 3 });
  const property = fc.asyncProperty(fc.scheduler(), outcomes, small, small, async (order, given, stopAfter, size) => {
    let isWithdrawn = false;
    const result = simulateSeeds({
      executor: {
        capacity: size ** 3,
        withdraw: async () => {
          isWithdrawn = true;
          return { violations: new Map() };
        },
        async run({ request: { seed } }) {
          await order.schedule(Promise.resolve());
          if (isWithdrawn || given[seed] === 'lost') throw new NoResult('none');
          if (given[seed] === 'throws') throw new Error(`seed ${seed}`);
          return { report: { seed, verdict: given[seed] } as SeedReport };
        },
      },
      from: 0,
      to: given.length - 1,
      stopAfter,
      signal: new AbortController().signal,
      requestOf: (seed) => ({ seed, options: {} }) as RunRequest,
    }).then(
      (reports) => reports.map(({ seed }) => seed),
      (error: Error) => error.message,
    );
    expect(await order.waitFor(result)).toEqual(inOrder(given, stopAfter));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

const requestOf = (seed: number) => ({ seed, options: {} }) as RunRequest;
const resultOf = (seed: number, verdict: string) => ({ report: { seed, verdict } as SeedReport });

async function verdictsOf(
  given: readonly string[],
  leftovers: Partial<Leftovers<SeedResult>>,
  more: Partial<SeedsOptions> = {},
) {
  const reports = await simulateSeeds({
    executor: {
      capacity: given.length,
      withdraw: async () => ({ violations: new Map(), ...leftovers }),
      async run({ request: { seed } }) {
        if (given[seed] === 'throws') throw new Error(`seed ${seed}`);
        return resultOf(seed, given[seed]!);
      },
    },
    from: 0,
    to: given.length - 1,
    stopAfter: 2,
    signal: new AbortController().signal,
    requestOf,
    ...more,
  });
  return reports.map(({ verdict }) => verdict);
}

test('a late violation replaces the pass of its seed, and one of another unit is ignored', async () => {
  const violations = new Map([
    ['another', resultOf(0, 'violation')],
    [keyOf({ kind: 'seed', request: requestOf(1) }), resultOf(1, 'violation')],
  ]);
  expect(await verdictsOf(['pass', 'pass', 'pass'], { violations })).toEqual(['pass', 'violation', 'pass']);
});

test('seeds do not pass if a violation may be missing', async () => {
  await expect(verdictsOf(['pass'], { doubt: 'no server' })).rejects.toThrow('no server');
  expect(await verdictsOf(['violation'], { doubt: 'no server' })).toEqual(['violation']);
});

test.for([
  ['violation', 'throws'],
  ['throws', 'violation'],
])('the error of a seed does not hide a violation: %s, %s', async (given) => {
  const errors: unknown[] = [];
  const onError = (error: unknown): void => void errors.push(error);
  expect(await verdictsOf(given, {}, { onError })).toEqual(['violation']);
  expect(errors).toEqual([new Error(`seed ${given.indexOf('throws')}`)]);
  await expect(verdictsOf(['pass', 'throws'], {}, { onError })).rejects.toThrow('seed 1');
});

test('shards cover every seed once, in contiguous ranges', () => {
  const random = randomFrom(11, 'shards');
  for (let round = 0; round < 200; round++) {
    const of = integer(random, 1, 9);
    const from = integer(random, 0, 100);
    const to = from + integer(random, 0, 30);
    const stretches = Array.from({ length: of }, (_, i) => seedRangeOfShard({ from, to }, { index: i + 1, of }));
    const seeds = stretches.flatMap((own) => Array.from({ length: own.to - own.from + 1 }, (_, i) => own.from + i));
    expect(seeds).toEqual(Array.from({ length: to - from + 1 }, (_, i) => from + i));
  }
});
