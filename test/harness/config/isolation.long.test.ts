import { expect, test } from 'vitest';
import { expandCampaign, maxCampaignRuns, parseCampaign } from '../../../harness/campaign/planning/campaign-file.ts';
import { defineSystem } from '../../../harness/config/define-system.ts';
import { registerSystem } from '../../../harness/config/in-use.ts';
import { simulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { swarmRequest } from '../../../harness/extensions/simulation/seeds/swarm.ts';
import { argumentsOf, defaults, plan, type RunRequest } from '../../../harness/run/plan.ts';
import { isolationOf } from '../../../harness/workloads/isolation.ts';

const request = (more: Partial<RunRequest>): RunRequest => ({
  ...defaults,
  workload: 'append',
  seed: 1,
  bugs: [],
  options: {},
  ...more,
});

const database = (name: string, isolation: string | ((options: Readonly<Record<string, string>>) => string)) =>
  registerSystem(
    defineSystem({
      name,
      isolation,
      options: {
        level: { summary: 'of transactions', default: 'serializable', values: ['serializable', 'read-committed'] },
      },
      start: () => ['true'],
      connect: () => undefined,
      operations: { 'list-txn': async () => [], read: async () => null, write: async () => undefined },
    }),
  );

test.each(['append', 'wr', 'write-skew', 'long-fork', 'multi-register'])(
  '%s is checked at the requested level',
  async (workload) => {
    const asked = request({
      workload,
      environment: 'simulated',
      timeLimit: '1s',
      rate: 100,
      nodes: 3,
      isolation: 'PL-SI',
    });
    const { record, verdict } = await simulatedRun(asked);
    expect([verdict.verdict, record.isolation]).toEqual(['pass', 'snapshot-isolation']);
    expect(verdict.findings[0]!.details).toMatchObject({
      isolation: 'snapshot-isolation',
      strongest: ['strict-serializable'],
    });
    expect(argumentsOf(plan(asked).request).join(' ')).toContain('--isolation PL-SI');
  },
);

test('a system declares its level, and the request overrides it', () => {
  const system = database('by-option', ({ level }) => level!);
  const levelOf = (more: Partial<RunRequest>) => isolationOf(plan(request({ system, ...more })).workload);
  expect(levelOf({})).toBe('serializable');
  expect(levelOf({ options: { level: 'read-committed' } })).toBe('read-committed');
  expect(levelOf({ isolation: 'strict-serializable' })).toBe('strict-serializable');
  expect(levelOf({ workload: 'register' })).toBeUndefined();
});

test('an unknown level, or one that nothing would check, is refused', () => {
  expect(() => plan(request({ isolation: 'snapshot' }))).toThrow(/unknown isolation level 'snapshot'/);
  expect(() => plan(request({ system: database('misspelt', 'SI') }))).toThrow(/isolation level of system 'misspelt'/);
  expect(() => plan(request({ workload: 'set', isolation: 'serializable' }))).toThrow(/found 'set'/);
  expect(() => expandCampaign([{ workloads: ['set'] }], 1, { isolation: 'serializable' })).toThrow(
    /no workload of this campaign/,
  );
});

test('campaigns and swarms apply the level to the workloads that check one', () => {
  const campaign = parseCampaign('workloads: [set, wr]\nnemeses: none\nisolation: serializable\n', 'c.yaml');
  expect(
    expandCampaign(campaign, 1)
      .flat()
      .map(({ isolation }) => isolation),
  ).toEqual([undefined, 'serializable']);
  expect(
    expandCampaign(campaign, 1, { isolation: 'causal' })
      .flat()
      .map(({ isolation }) => isolation),
  ).toEqual([undefined, 'causal']);
  const levels = Array.from(
    { length: 30 },
    (_, seed) => plan(swarmRequest({ system: 'raft-kv', isolation: 'causal' }, seed)).isolation,
  );
  expect(new Set(levels)).toEqual(new Set([undefined, 'causal']));
});

test('a duration or a campaign past its limit is refused before anything is planned', () => {
  expect(() => plan(request({ timeLimit: '51d' }))).toThrow(/limit on the duration of a run/);
  const nemeses = Array.from({ length: maxCampaignRuns / 10_000 + 1 }, () => 'no such fault');
  expect(() => expandCampaign([{ workloads: ['set'], nemeses, repeat: 10_000 }], 1)).toThrow(
    /size of a campaign\), found 110000/,
  );
});
