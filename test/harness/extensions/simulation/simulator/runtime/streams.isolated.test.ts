import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatedRun } from '../../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, type RunRequest } from '../../../../../../harness/run/plan.ts';

const request: RunRequest = {
  ...defaults,
  system: join(import.meta.dirname, '../../../../../../examples/change-feed/change-feed.yaml'),
  workload: 'watch',
  environment: 'simulated',
  rate: 30,
  timeLimit: '8s',
  bugs: [],
  options: {},
  seed: 1,
  nemesis: 'lost-reply,connection-reset',
};

test('streams that lose replies or are reset recover, and a seed gives the same history', async () => {
  const { verdict, history } = await simulatedRun(request);
  expect(verdict.verdict, verdict.why).toBe('pass');
  expect(history).toContain('"ended":"reset"');
  expect((await simulatedRun(request)).history).toBe(history);
});
