import { expect, test } from 'vitest';
import { conclude } from '../../../../harness/run/verdict/conclude.ts';
import { type LoadStats, weakCoverage } from '../../../../harness/run/verdict/weak-coverage.ts';

const load: LoadStats = {
  counts: { read: { ok: 90, failed: 5, unknown: 5 } },
  requestedRate: 1500,
  opsPerSecond: 1400,
  indeterminateShare: 0.1,
};
const reasonsFor = (change: Partial<LoadStats>) => weakCoverage({ ...load, ...change }).map(({ what }) => what);

test('a normal load is not weak evidence', () => {
  expect(reasonsFor({})).toEqual([]);
  expect(reasonsFor({ counts: { read: { ok: 10, failed: 90, unknown: 0 } } })).toEqual([]);
});

test('one successful read in twelve is weak evidence', () => {
  expect(reasonsFor({ counts: { read: { ok: 100, failed: 1000, unknown: 100 } } })).toEqual([
    '100 of 1,200 read operations succeeded',
  ]);
});

test('conditional operations may fail without weakening the evidence', () => {
  const counts = { cas: { ok: 1, failed: 1000, unknown: 0 }, acquire: { ok: 1, failed: 1000, unknown: 0 } };
  expect(reasonsFor({ counts } as never)).toEqual([]);
});

test('clients that mostly get no response are weak evidence', () => {
  expect(reasonsFor({ indeterminateShare: 0.934 })).toEqual([
    'clients spent 93% of their time in operations with an unknown outcome',
  ]);
});

test('a small fraction of the requested rate is weak evidence, unless it is still high', () => {
  const message = 'achieved 88 of the requested 1,500 operations per second';
  expect(reasonsFor({ opsPerSecond: 88.4 })).toEqual([message]);
  expect(reasonsFor({ opsPerSecond: 88.4, requestedRate: undefined } as never)).toEqual([]);
  expect(reasonsFor({ opsPerSecond: 3000, requestedRate: 1_000_000 })).toEqual([]);
});

test('a pass on weak evidence is reported as such and stays a pass', () => {
  const coverage = weakCoverage({ ...load, indeterminateShare: 0.7 });
  const { verdict, why } = conclude([], coverage);
  expect(verdict).toBe('pass');
  expect(why).toMatch(/^no violation, but on weak evidence: clients spent 70% /);
});
