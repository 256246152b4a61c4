import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import yargs from 'yargs';
import { planCampaign } from '../../../harness/campaign/plan.ts';
import { campaignOptions, runSettings } from '../../../harness/cli/campaign-options.ts';
import { temporaryStore } from '../../support/command-line.ts';

const directory = temporaryStore();
afterAll(directory.remove);

function planned(flags: string, entries?: object[]) {
  const file = entries && join(directory.path, 'campaign.yaml');
  if (file) writeFileSync(file, JSON.stringify(entries));
  const settings = runSettings(campaignOptions(yargs()).parseSync(flags));
  const campaign = planCampaign({ matrix: true, file, shard: undefined, freshSeed: 1, settings });
  const cells = campaign.runs.map(({ plan }) => `${plan.workload.name} ${plan.nemesis}`);
  return { ...campaign, cells, requests: campaign.runs.map(({ plan }) => plan.request) };
}

test('the settings reach every run of the default campaign, and the command that repeats it', () => {
  const flags = '--nodes 3 --concurrency 7 --rate 50 --bug stale-follower-read --option election-ms=400';
  const { requests, cells, command } = planned(flags);
  expect(cells).toHaveLength(planned('').cells.length);
  for (const request of requests)
    expect(request).toMatchObject({
      nodes: 3,
      concurrency: '7',
      rate: 50,
      bugs: ['stale-follower-read'],
      options: { 'election-ms': '400' },
    });
  expect(command.join(' ')).toBe(`npx faultline campaign ${flags} --seed 1 --matrix`);
});

test('each named workload runs once with each named nemesis', () => {
  const { cells } = planned('--workload register,lock --nemesis partition,clock --nemesis kill');
  expect(cells).toEqual(['register partition,clock', 'lock partition,clock', 'register kill', 'lock kill']);
});

test('one node gets no partition and no failover', () => {
  const { cells } = planned('--workload set --nodes 1');
  expect(cells).toEqual(['set all', 'set none', 'set kill', 'set pause', 'set clock']);
});

test('a short time limit keeps the failover', () => {
  expect(planned('--time-limit 3s').cells).toEqual(planned('').cells);
});

test('flags override a file, and options do so one by one', () => {
  const entry = { workloads: 'set', nemeses: 'kill', nodes: 5, options: { reads: 'lease', 'election-ms': 900 } };
  expect(planned('--nodes 3 --nemesis pause --option election-ms=400', [entry]).requests).toMatchObject([
    { workload: 'set', nemesis: 'pause', nodes: 3, options: { reads: 'lease', 'election-ms': '400' } },
  ]);
  expect(() => planned('--nodes 0', [entry])).toThrow('with --nodes 0: --nodes: 0 must be');
});

test("jobs applies to its own entry, and defaults to the first entry's", () => {
  const entries = [4, 1, undefined].map((jobs) => ({ workloads: 'set', nemeses: 'none', jobs }));
  expect(planned('', entries).runs.map(({ jobs }) => jobs)).toEqual([4, 1, 4]);
});
