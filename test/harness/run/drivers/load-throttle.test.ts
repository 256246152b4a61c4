import { expect, test } from 'vitest';
import { LoadThrottle } from '../../../../harness/run/drivers/load-throttle.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { each, stagger } from '../../../../harness/workloads/generator/combinators.ts';

/** The operations per second of a load at rate 100, after samples with these delays of the timers. */
function rateAfter(delaysMs: number[]) {
  const throttle = new LoadThrottle(100);
  for (const delayMs of delaysMs) throttle.onSample({ fromNs: 0, toNs: 1e9, ticks: 1, delayMs });
  const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: randomFrom(1, 'load') };
  const reads = each(() => ({ f: 'read' }));
  let generator = throttle.limit(stagger(100, reads));
  let operations = 0;
  while (context.nowNs < 100e9) {
    const next = generator.next(context);
    if (next.kind === 'done') break;
    if (next.kind === 'wait') context.nowNs = next.untilNs!;
    else operations++;
    generator = next.rest;
  }
  return { rate: operations / 100, notes: throttle.notes };
}

test.each([
  ['stays on a quiet machine', [1, 10, 1], 100, []],
  ['halves with each overloaded sample', [50, 50], 25, [expect.stringContaining('for 1 s, down to 25 of 100')]],
  ['has a floor', Array(9).fill(50), 15, [expect.stringContaining('down to 15')]],
  ['recovers', [50, 1, 1, 1, 1, 1], 100, [expect.stringContaining('for 4 s, down to 50')]],
])('the rate %s', (_, delaysMs, rate, notes) => {
  expect(rateAfter(delaysMs)).toEqual({ rate: expect.closeTo(rate, -1), notes });
});
