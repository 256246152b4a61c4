import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { dispatchJobs } from '../../../../harness/campaign/execution/dispatch.ts';
import { judgeCampaign } from '../../../../harness/campaign/judge.ts';
import { mergeCampaignRecords } from '../../../../harness/campaign/merge/merge-records.ts';
import { type CampaignRequest, planCampaign } from '../../../../harness/campaign/plan.ts';
import { TimedRuns } from '../../../../harness/campaign/planning/timed-runs.ts';
import { gapsOf } from '../../../../harness/campaign/record/gaps.ts';
import type { CampaignRecord, CampaignRun } from '../../../../harness/campaign/record/record.ts';
import type { RunResult } from '../../../../harness/run/jobs/run-unit.ts';
import { summarise } from '../../../../harness/store/run-summary.ts';
import { writeProject } from '../../../support/project.ts';
import { sampleRun, sampleVerdict } from '../../store/sample-run.ts';

const verdictOf = (record: CampaignRecord) => judgeCampaign(record).verdict;

const startedAt = '2026-01-01T00:00:00.000Z';
const summary = summarise({ directory: 'run', reportPath: undefined, record: sampleRun(), verdict: sampleVerdict() });

/** One run at a time, each of which passes after 10 ms on a virtual clock. */
async function campaignFor(durationMs: number, request: Partial<CampaignRequest>, interruptAtMs = Infinity) {
  let nowMs = 0;
  const interrupt = new AbortController();
  const planned = planCampaign({ file: undefined, shard: undefined, freshSeed: 1, seed: 1, ...request });
  const timed = new TimedRuns(planned, () => durationMs - nowMs, { earlier: new Map() });
  const run = async (): Promise<RunResult> => {
    await setImmediate();
    nowMs += 10;
    if (nowMs >= interruptAtMs) interrupt.abort();
    return { startedAt, wallMs: 10, result: { kind: 'summary', summary } };
  };
  if (interruptAtMs === 0) interrupt.abort();
  const ended = await dispatchJobs([], {
    executor: { capacity: 1, run, withdraw: async () => ({ violations: new Map() }) },
    signal: interrupt.signal,
    more: () => timed.next()?.plan,
    admit: () => timed.admit(),
    onStart: () => undefined,
    onEnd: () => undefined,
  });
  const passed = { verdict: 'pass', workload: 'register', nemesis: 'none', command: [] };
  const runs = ended.map(({ plan }) => ({ ...passed, place: plan.seed - 1 }) as unknown as CampaignRun);
  const id = request.shard ?? 'whole';
  return {
    version: 2 as const,
    id,
    startedAt,
    command: [],
    runs,
    ...timed.recordFields(timed.expectedAtEnd(interrupt.signal.aborted)),
  };
}

function fileWithThreeEntries(): string {
  const entries = `
- { workloads: register, nemeses: none }
- { workloads: register, nemeses: none, nodes: 1 }
- { workloads: set, nemeses: kill, repeat: 5 }`;
  return join(writeProject({ 'campaign.yaml': entries }), 'campaign.yaml');
}

test('a pass needs each entry of a file, but not its repetitions', async () => {
  const file = fileWithThreeEntries();
  const short = await campaignFor(5, { file });
  expect(verdictOf(short)).toBe('undecided');
  expect(gapsOf(short).slice(0, 3)).toEqual([
    '2 of 3 runs were not executed',
    'never ran: raft-kv register none (run 2)',
    'never ran: raft-kv set kill (run 3)',
  ]);
  const enough = await campaignFor(25, { file });
  expect([verdictOf(enough), gapsOf(enough)]).toEqual(['pass', []]);
});

test.each([0, 20])('a campaign that is interrupted after %i ms is undecided', async (atMs) => {
  expect(verdictOf(await campaignFor(100_000, {}, atMs))).toBe('undecided');
});

test('shards merge into one campaign, which passes only with all of them', async () => {
  const file = fileWithThreeEntries();
  const shard = (index: number) => campaignFor(10 * index, { file, shard: `${index}/3` });
  const first = await shard(1);
  expect([verdictOf(first), gapsOf(first)]).toEqual(['pass', []]);
  const partial = mergeCampaignRecords([first, await shard(3)]);
  expect(partial.map(verdictOf)).toEqual(['undecided']);
  expect(partial.flatMap(gapsOf)).toContain('missing: shard 2 of 3');
  const whole = mergeCampaignRecords([...partial, await shard(2), first]);
  expect(whole.map((record) => [verdictOf(record), record.planned, gapsOf(record)])).toEqual([['pass', 6, []]]);
});

test('the extra runs of one shard do not hide an entry that another one has missed', async () => {
  const file = fileWithThreeEntries();
  const shards = [await campaignFor(5, { file, shard: '1/2' }), await campaignFor(50, { file, shard: '2/2' })];
  const merged = mergeCampaignRecords(shards);
  expect(merged.map(verdictOf)).toEqual(['undecided']);
  expect(merged.flatMap(gapsOf)).toContain('never ran: raft-kv set kill (run 3)');
});
