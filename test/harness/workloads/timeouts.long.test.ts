/** Unknown outcomes multiply the orders that a checker must consider, so no workload may pile them up on one key. */
import { describe, expect, test } from 'vitest';
import { judge } from '../../../checkers/checker.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { workloads } from '../../../harness/workloads/catalogue.ts';
import { sweep } from '../../checkers/sweep.ts';
import { singleCopyHistory } from './single-copy.ts';

const hangs: Record<string, (nowMs: number, dice: number) => number> = {
  'most requests hang': (_, dice) => (dice < 0.7 ? 5000 * dice : 0),
  'all requests hang for three seconds in four': (nowMs, dice) =>
    nowMs % 4000 > 1000 ? 4000 - (nowMs % 4000) + 20 * dice : 0,
};
/** The budget is in clock reads, so that it does not depend on the machine. */
const maxClockReads = 20_000;
const seeds = Array.from({ length: sweep(2) }, (_, at) => at + 1);
const requestBased = workloads.filter(({ object }) => object !== 'feed' && object !== 'request');

describe.each(requestBased.map((workload) => [workload.name, workload] as const))('workload %s', (_, workload) => {
  test.each(Object.keys(hangs))('is checked within its limits if %s', async (name) => {
    for (const seed of seeds) {
      const conditions = {
        workers: Math.min(75, workload.concurrencyMax ?? 75),
        loadSeconds: 12,
        hangMs: hangs[name]!,
      };
      const read = readHistory(await singleCopyHistory(workload, 'none', seed, 75, conditions), { format: 'jsonl' });
      if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
      let now = 0;
      const limits = { timeMs: maxClockReads, memoryBytes: 2 ** 30, now: () => now++ };
      for (const { verdict } of judge(workload.checkers(), read.history, limits)) {
        expect(verdict.kind).not.toBe('violation');
        expect(JSON.stringify(verdict)).not.toMatch(/out of (time|memory)/);
      }
    }
  });
});
