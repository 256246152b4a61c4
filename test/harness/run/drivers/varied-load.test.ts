import { expect, test } from 'vitest';
import { VariedLoad } from '../../../../harness/run/drivers/varied-load.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { each } from '../../../../harness/workloads/generator/combinators.ts';

test.each([0, 1, 4])('a factor of %i holds for its time, and then the usual rate returns', (factor) => {
  let nowNs = 0;
  const load = new VariedLoad({ nowNs: () => nowNs });
  let generator = load.pace(
    1000,
    each(() => ({ f: 'read' })),
  );
  const random = randomFrom(1, 'load');
  const perSecond = [0, 0];
  load.vary(factor, 1000);
  while (nowNs < 2e9) {
    const next = generator.next({ nowNs, free: [0], workers: 1, processOf: () => 0, random });
    if (next.kind === 'done') throw new Error('the load ended');
    generator = next.rest;
    if (next.kind === 'wait') nowNs = next.untilNs!;
    else perSecond[Math.floor(nowNs / 1e9)]!++;
  }
  expect(perSecond.map((count) => Math.round(count / 1000))).toEqual([factor, 1]);
});
