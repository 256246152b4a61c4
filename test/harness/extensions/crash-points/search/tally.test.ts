import { expect, test } from 'vitest';
import { SearchTally } from '../../../../../harness/extensions/crash-points/search/tally.ts';
import type { RunPlan } from '../../../../../harness/run/plan.ts';

const plansAt = (...points: string[]): RunPlan[] => points.map((at) => ({ request: { at } }) as RunPlan);

/** Each run takes a second, one at a time. Returns their labels. */
function execute(tally: SearchTally, plans: readonly RunPlan[], startMs: number): string[] {
  return plans.map((plan, index) => {
    tally.timeLeft.start(plan, startMs + 1000 * index);
    tally.timeLeft.end(plan, 1000, startMs + 1000 * (index + 1));
    return tally.count(plan, true);
  });
}

test('the total stays the same when the search adds runs', () => {
  const tally = new SearchTally();
  const labels = [plansAt('list'), plansAt('list'), plansAt('a', 'b'), plansAt('a', 'c'), plansAt('c')].flatMap(
    (batch) => {
      tally.add(batch);
      return execute(tally, batch, 0);
    },
  );
  expect(labels).toEqual(['observe', 'observe', '1/2', '2/2', '+1', '+2', '+3']);
  expect(tally.status()).toBe('2/2 done and 3 further');
});

test('the estimate omits the observation, and counts each expected run once', () => {
  const tally = new SearchTally();
  const observation = plansAt('list');
  const tests = plansAt('a', 'b', 'c');
  tally.add(observation);
  execute(tally, observation, 0);
  tally.add(tests);
  expect(tally.timeLeft.estimateMs(9000)).toBeUndefined();

  execute(tally, tests.slice(0, 2), 9000);
  tally.expect(['x', 'y']);
  tally.expect(['y']);
  expect(tally.timeLeft.estimateMs(11_000)).toBe(3000);

  execute(tally, tests.slice(2), 11_000);
  tally.add(plansAt('x', 'y'));
  expect(tally.timeLeft.estimateMs(12_000)).toBe(2000);
});
