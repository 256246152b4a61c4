import fc from 'fast-check';
import { expect, test } from 'vitest';
import { baselineOf } from '../../../../harness/findings/replay/baseline.ts';
import { progressOf } from '../../../../harness/findings/replay/hits.ts';
import { doubtsOfReplay } from '../../../../harness/findings/replay/judge-replays.ts';
import { cleanReplaysNeeded, exposureNeeded, intervalOf, luckOf } from '../../../../harness/findings/replay/luck.ts';
import type { Finding } from '../../../../harness/store/run-record.ts';
import { sampleVerdict } from '../../store/sample-run.ts';

const onesIn = (bits: number): number => bits.toString(2).replaceAll('0', '').length;

test('the luck is the share of all placements of the failures that spare the later replays', () => {
  const counts = fc.tuple(fc.integer({ min: 1, max: 7 }), fc.nat(7), fc.nat(5));
  fc.assert(
    fc.property(counts, ([replays, some, clean]) => {
      const failed = Math.min(some, replays);
      const placements = Array.from({ length: 2 ** (replays + clean) }, (_, bits) => bits).filter(
        (bits) => onesIn(bits) === failed,
      );
      const lucky = placements.filter((bits) => bits < 2 ** replays);
      expect(luckOf({ failed, replays }, clean)).toBeCloseTo(lucky.length / placements.length, 12);
    }),
    { seed: 1 },
  );
});

test.each([
  [10, 3],
  [7, 7],
  [3, 33],
  [0, undefined],
])('after %i failures in 10 replays, a fix needs %s clean ones', (failed, needed) => {
  expect(cleanReplaysNeeded({ failed, replays: 10 })).toBe(needed);
});

const runWith = (unmet: object[], reads = 6, findings: object[] = []) =>
  ({
    record: { operations: { load: { read: { ok: reads } } } },
    verdict: sampleVerdict({
      verdict: 'undecided',
      findings: findings as Finding[],
      coverage: unmet.map((check) => ({ ok: false, what: 'unmet', ...check })),
    }),
  }) as never;

const whyNotClean = (...parts: Parameters<typeof doubtsOfReplay>) => doubtsOfReplay(...parts)[0]?.what;

test('an undecided replay counts as clean only if it tested about as much as the run that failed', () => {
  const small = [{ name: 'enough read' }, { name: 'pause took hold' }];
  const why = (...parts: Parameters<typeof runWith>) =>
    whyNotClean(runWith(...parts), baselineOf(runWith([...small, { name: 'recovered' }])));
  expect(why(small)).toBeUndefined();
  expect(why(small, 2)).toBe('2 read operations succeeded, but 6 in the run that failed');
  expect(why([], 6, [{ verdict: 'undecided', why: 'out of time' }])).toBe('out of time');
  for (const check of [
    { name: 'recovered' },
    { name: 'ready' },
    { name: 'kill took hold' },
    { name: 'pause took hold', cause: 'missed' },
    { name: 'replayed faults', cause: 'missed' },
  ])
    expect(why([check]), check.name).toBe('unmet');
});

test('a checker that lacks operations matters only if it found the violation', () => {
  const replay = runWith([{ name: 'enough read' }], 6, [{ checker: 'order', verdict: 'undecided', why: 'no reads' }]);
  const failedIn = (checker: string) => ({ ...baselineOf(runWith([])), checkers: [checker] });
  expect(doubtsOfReplay(replay, failedIn('order')).map(({ kind }) => kind)).toEqual(['untested-check']);
  expect(doubtsOfReplay(replay, failedIn('loss')).map(({ kind }) => kind)).toEqual(['weaker-check']);
});

test('it does not matter if another checker that found the violation could decide', () => {
  const findings = [
    { checker: 'order', verdict: 'undecided', why: 'no reads' },
    { checker: 'loss', verdict: 'pass', why: '' },
  ] as const;
  const failed = { ...baselineOf(runWith([])), checkers: ['loss', 'order'] };
  expect(doubtsOfReplay(runWith([{ name: 'enough read' }], 6, [...findings]), failed)).toEqual([]);
});

test.each([
  { name: 'every replayed fault took hold', doubt: 'missed-role', what: 'kill at 1.0 s' },
  { name: 'every fault took hold', doubt: 'outside-server', what: 'n1 uses a server' },
  { name: 'replayed admin action compact took hold', cause: 'missed', what: 'status 404' },
])('a blind replay counts only if the run that failed was blind in the same way: $name', (check) => {
  const missed = runWith([check]);
  expect(whyNotClean(missed, baselineOf(runWith([])))).toBe(check.what);
  expect(whyNotClean(missed, baselineOf(missed))).toBeUndefined();
});

// Half of the quantiles of the chi-squared distribution, from printed tables.
test.each([
  [0, 0, 2.996],
  [1, 0.051, 4.744],
  [3, 0.818, 7.754],
  [10, 5.425, 16.962],
  [50, 38.965, 63.287],
])('%i failures have the interval %d to %d', (failed, low, high) => {
  expect(intervalOf(failed)).toEqual([expect.closeTo(low, 2), expect.closeTo(high, 2)]);
});

test.each([1, 3, 10])('after %i failures, an unchanged bug rarely survives the hits that confirm a fix', (failed) => {
  // With the same rate in both phases, each failure falls into the measurement with this probability.
  expect((1 / (1 + exposureNeeded(failed))) ** failed).toBeLessThan(0.02);
});

test('a fix needs each kind of hit that can have caused the failures', () => {
  const rate = { failed: 10, replays: 12, seconds: 300, hits: { 'step restart': 100, 'new leader': 40, rare: 2 } };
  expect(progressOf({ 'step restart': 500 }, rate)).toMatchObject({ name: 'new leader', share: 0, needed: 23 });
  expect(progressOf({ 'step restart': 56, 'new leader': 23 }, rate).share).toBe(1);
  expect(progressOf({ 'step restart': 500 }, { ...rate, hits: {} }).share).toBe(0);
});

test('operations alone confirm no fix, even if every run failed within its first step', () => {
  const rate = { failed: 10, replays: 10, seconds: 30, hits: { 'operation add': 300, 'any step or fault': 0 } };
  expect(progressOf({ 'operation add': 9000 }, rate)).toMatchObject({ share: 0, needed: 6 });
});

test('other faults than the measured ones confirm no fix', () => {
  const rate = { failed: 10, replays: 10, seconds: 30, hits: { 'step restart': 3, 'any step or fault': 3 } };
  expect(progressOf({ 'fault pause': 50, 'any step or fault': 50 }, rate).share).toBe(0);
  expect(progressOf({ 'step restart': 6, 'any step or fault': 6 }, rate).share).toBe(1);
});
