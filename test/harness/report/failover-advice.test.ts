import { expect, test } from 'vitest';
import { failoverAdvice } from '../../../harness/report/data/undecided.ts';

test.each([
  [2, { leaderChanges: 0 }, '--nemesis kill:leader=30s --time-limit 35s'],
  [29.9, {}, '--nemesis kill:one=60s --time-limit 65s'],
])('after an open outage of %d s, in a run with %j, the advice is %s', (seconds, leaders, advice) => {
  const write = { fromNs: 0, toNs: seconds * 1e9, healthy: [], unsuccessful: 1, isOpen: true } as const;
  const faults = [{ fault: 'partition', healthyMs: 1, outages: { write }, ...leaders }];
  expect(failoverAdvice([{ nodes: 3, okDuringFaults: 0, faults }] as never)).toContain(advice);
});
