import type { CampaignRecord, CampaignRun } from '../../../../harness/campaign/record/record.ts';

export const reached = { leaderChanges: 4, restarts: 3, overlapMs: 900, situations: {}, logEvents: {} };
export const run = (changes: Partial<CampaignRun> = {}): CampaignRun => ({
  id: 'db-set/1',
  system: 'db',
  workload: 'set',
  nemesis: 'random-walk,partition,kill,pause',
  environment: 'local',
  bugs: [],
  seed: 7,
  nodes: 3,
  startedAt: '2027-01-01T00:00:00.000Z',
  verdict: 'pass',
  headline: '',
  kind: '',
  operations: 1500,
  command: [],
  checked: { guarantees: ['writes survive'], broken: [], operations: 1200 },
  reached: { ...reached, faults: { partition: 5, kill: 3, pause: 1 } },
  ...changes,
});

export const campaign = (runs: CampaignRun[], changes: Partial<CampaignRecord> = {}): CampaignRecord => ({
  version: 2,
  id: 'c',
  startedAt: '2027-01-01T00:00:00.000Z',
  endedAt: '2027-01-01T00:03:20.000Z',
  command: ['npx', 'faultline', 'campaign', '--seed', '7'],
  planned: runs.length,
  runs,
  ...changes,
});
