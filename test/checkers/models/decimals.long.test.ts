import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { models } from '../../../checkers/models/models.ts';
import { checkSequential } from '../../../checkers/sequential/sequential.ts';
import { explainable } from '../linearizability/brute-force.ts';
import { generated } from '../linearizability/generated.ts';
import { objects } from '../linearizability/objects.ts';
import { type Call, record } from '../linearizability/recording.ts';
import { sweep } from '../sweep.ts';

const counter = models.get('counter')!;

function addsThenRead(amounts: readonly number[], total: number) {
  const at = (i: number) => ({ outcome: 'ok', invokedAt: 2 * i, returnedAt: 2 * i + 1 }) as const;
  const adds = amounts.map((input, i): Call => ({ f: 'add', input, ...at(i) }));
  return record([...adds, { f: 'read', output: total, ...at(amounts.length) }]);
}

describe.each(['counter', 'kv'])('%s', (name) => {
  const model = models.get(name)!;

  test('a history in tenths, cents or millionths gets the same verdict as in integers', () => {
    const object = objects.find(({ model }) => model === name)!;
    const property = fc.property(
      fc.noBias(fc.integer()),
      fc.constantFrom(1, 2, 6),
      fc.constantFrom(1, 7),
      (seed, places, unit) => {
        const whole = generated(object, seed, 8);
        const scaled = JSON.parse(
          JSON.stringify(whole.map(({ input, output, result }) => ({ input, output, result }))),
          (_, value) => (typeof value === 'number' ? Number(`${value * unit}e-${places}`) : value),
        );
        const history = record(whole.map((call, at) => ({ ...call, ...scaled[at] })));
        const expected = explainable(object, whole, { failedCas: 'ignore' }) ? 'pass' : 'violation';
        for (const searchOnly of [false, true]) {
          expect(checkLinearizability(model, history, { searchOnly, vacuous: 'pass' }).verdict.kind).toBe(expected);
        }
      },
    );
    fc.assert(property, { seed: 31, numRuns: sweep(500) });
  });

  test('0.7 + 0.1 is 0.8, and not 0.81', () => {
    expect(checkLinearizability(model, addsThenRead([0.7, 0.1], 0.8)).verdict.kind).toBe('pass');
    expect(checkSequential(model, addsThenRead([0.7, 0.1], 0.8)).verdict.kind).toBe('pass');
    expect(checkLinearizability(model, addsThenRead([0.7, 0.1], 0.81)).verdict.kind).toBe('violation');
  });
});

test('a counter that adds in binary floating point passes', () => {
  const cents = fc.array(
    fc.integer({ min: -999, max: 999 }).map((amount) => amount / 100),
    { minLength: 1, maxLength: 30 },
  );
  const property = fc.property(cents, (amounts) => {
    const total = amounts.reduce((sum, amount) => sum + amount, 0);
    expect(checkLinearizability(counter, addsThenRead(amounts, total)).verdict.kind).toBe('pass');
    expect(checkLinearizability(counter, addsThenRead(amounts, total + 0.01), { explain: 0 }).verdict.kind).toBe(
      'violation',
    );
  });
  fc.assert(property, { seed: 31, numRuns: sweep(200) });
});

test('a missing cent is a violation in a large total too', () => {
  const { verdict } = checkLinearizability(counter, addsThenRead([1e12, 0.46], 1000000000000.45));
  expect(verdict.kind).toBe('violation');
});

test('the linear-time monitor decides decimal amounts', () => {
  const tenths = Array.from({ length: 30 }, () => 0.1);
  const keyOf = (total: number) => checkLinearizability(counter, addsThenRead(tenths, total)).perKey[0];
  expect(keyOf(3)).toMatchObject({ kind: 'pass', procedure: 'counter' });
  expect(keyOf(2.9)).toMatchObject({ kind: 'violation', procedure: 'counter' });
});

test.each([
  [[0.7, 0.1], 0.9, '0.8'],
  [[100], 5, '100'],
])(
  'after the additions %j have returned, the explanation of a read of %d names only their sum',
  (amounts, read, sum) => {
    const [key] = checkLinearizability(counter, addsThenRead(amounts, read)).perKey;
    if (key?.kind !== 'violation') throw new Error('expected a violation');
    expect([...key.explanation.paragraph.matchAll(/counter was ([\d.]*\d)/g)].map(([, state]) => state)).toEqual([sum]);
  },
);
