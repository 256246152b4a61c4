import { test } from 'vitest';
import type { RunRequest } from '../../../../harness/run/plan.ts';
import { simulate } from '../../environments/simulation.ts';
import { explainDamaged } from './explain-damaged.ts';

const requests: Readonly<Record<string, Partial<RunRequest>>> = {
  watch: { system: 'examples/change-feed/change-feed.yaml', nodes: 1, options: { 'slow-readers': 'off' } },
  requests: { system: 'test/harness/extensions/simulation/simulator/runtime/shop/shop.yaml', options: {} },
};

test.each(Object.keys(requests))('every violation in a damaged history of %s is explained', async (workload) => {
  const request = { workload, nodes: 3, rate: 30, timeLimit: '3s' };
  await explainDamaged(await simulate({ ...request, ...requests[workload] }));
});
