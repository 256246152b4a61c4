import { expect, test } from 'vitest';
import type { CampaignRun } from '../../../../harness/campaign/record/record.ts';
import { skippedInCampaign } from '../../../../harness/campaign/summary/skipped-faults.ts';
import { skippedFaultLines } from '../../../../harness/report/skipped-text.ts';
import { inapplicableFaults, selectFaults, withoutLeader } from '../../../../harness/run/drivers/select-faults.ts';
import { defaults, plan, type RunRequest } from '../../../../harness/run/plan.ts';
import { faultKinds } from '../../../../nemesis/faults/catalogue.ts';
import type { NemesisReport } from '../../../../nemesis/nemesis.ts';
import { FakeCluster } from '../../../nemesis/fake-cluster.ts';
import { VirtualTime } from '../../../nemesis/virtual-time.ts';

const planOf = (request: Partial<RunRequest>) =>
  plan({ ...defaults, workload: 'register', nemesis: 'all', seed: 1, bugs: [], options: {}, ...request });
const namesOf = (list: readonly { name: string }[]) => list.map(({ name }) => name).sort();

test.each([
  [{ system: 'raft-kv' }, 'stale-leader', /scenarios reach such states/],
  [{ system: 'etcd' }, 'skewed-leader', /no other fault may overlap it/],
  [{ system: 'etcd', timeLimit: '10s' }, 'stale-leader', /too short/],
  [{ system: 'etcd' }, 'stale-leader', /no node reports/],
  [{ system: 'etcd', nodes: 1 }, 'partition', /one node/],
  [{ system: 'redlock', workload: 'unfenced-lock' }, 'clock', /documented limit/],
])('with %j, each fault is either selected or explained', (request, fault, reason) => {
  const planned = planOf(request);
  const roles = { names: ['leader'], nodesIn: async () => [] };
  const cluster = Object.assign(new FakeCluster(new VirtualTime(), planned.nodes.length), { roles });
  const { faults, skipped } = withoutLeader(planned, selectFaults(planned, cluster));
  expect(namesOf([...faults, ...skipped])).toEqual(namesOf(faultKinds));
  expect(skipped.find(({ name }) => name === fault)?.reason).toMatch(reason);
});

test.each([
  [{ nemesis: 'all' }, ['inapplicable'], ['disk']],
  [{ nemesis: 'disk', hasDrawnFaults: true as const }, ['inapplicable'], ['disk']],
  [{ nemesis: 'disk' }, ['inapplicable'], []],
  [{ nemesis: 'all' }, ['inapplicable', 'unconfirmed'], []],
  [{ nemesis: 'all' }, ['inapplicable', 'bypassed'], []],
])('with %j, the misses %j skip %j', (request, kinds, expected) => {
  const evidence = kinds.map((kind) => ({ inject: { unmeasurable: kind !== 'bypassed', miss: { kind } } }));
  const report = { faults: [{ name: 'disk', evidence }] } as unknown as NemesisReport;
  expect(namesOf(inapplicableFaults(planOf(request), report))).toEqual(expected);
});

test('a fault that another workload had is not listed as skipped for the whole campaign', () => {
  const runs = [
    { workload: 'set', nemesis: 'clock', skippedFaults: [{ name: 'clock', reason: 'unread', remedy: 'none' }] },
    { workload: 'register', nemesis: 'clock' },
  ] as CampaignRun[];
  expect(namesOf(skippedInCampaign(runs))).toEqual(['clock (with set)']);
});

test('a campaign lists the faults that none of its runs of a workload had', () => {
  const skip = (name: string) => ({ name, reason: `no ${name} here`, remedy: 'go elsewhere' });
  const runs = [
    { workload: 'register', nemesis: 'all', skippedFaults: ['clock', 'client-pause', 'stale-leader'].map(skip) },
    { workload: 'register', nemesis: 'stale-leader' },
    { workload: 'fenced-lock', nemesis: 'all', skippedFaults: [skip('clock')] },
  ] as CampaignRun[];
  expect(skippedFaultLines(skippedInCampaign(runs))).toEqual([
    'skipped faults',
    '- clock: no clock here',
    '- client-pause (with register): no client-pause here',
    '    remedy: go elsewhere',
  ]);
});
