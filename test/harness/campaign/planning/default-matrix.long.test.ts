import { expect, onTestFinished, test } from 'vitest';
import { expandCampaign } from '../../../../harness/campaign/planning/campaign-file.ts';
import { defaultMatrix } from '../../../../harness/campaign/planning/default-matrix.ts';
import { argumentsOf } from '../../../../harness/run/plan.ts';
import { faultline, temporaryStore } from '../../../support/command-line.ts';

test.each([
  [['lease-wall-clock'], /^violation: .*stale read/m],
  [[], /^pass: .*every kind of fault took effect/m],
])('the default campaign tests the leases of raft-kv, with the bugs %j', async (bugs, verdict) => {
  const store = temporaryStore();
  onTestFinished(store.remove);
  const plans = expandCampaign(defaultMatrix(), 1, { environment: 'simulated' }).flat();
  const { request } = plans.find(({ nemesis }) => nemesis === 'skewed-leader')!;
  const args = argumentsOf({ ...request, bugs, options: { reads: 'lease' } });
  expect((await faultline(...args, '--store', store.path)).stdout).toMatch(verdict);
});
