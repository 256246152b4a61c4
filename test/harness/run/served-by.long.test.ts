import { expect, test } from 'vitest';
import type { SimulatedRun } from '../../../harness/extensions/simulation/seeds/one-run.ts';
import { simulate } from '../environments/simulation.ts';

const leaderOnly = { system: 'test/testdata/systems/leader-only.ts', nodes: 5, timeLimit: '8s' };

function shareOk({ record }: SimulatedRun): number {
  const counts = Object.values(record.operations.load!);
  const ok = counts.reduce((sum, count) => sum + count.ok, 0);
  return ok / counts.reduce((sum, count) => sum + count.ok + count.failed + count.unknown, 0);
}

test.each([
  ['register', 'kill:leader'],
  ['register', 'partition:leader-alone'],
  ['counter', 'kill:leader'],
])('clients of %s find the leader when only it serves, under %s', async (workload, nemesis) => {
  const run = await simulate({ ...leaderOnly, workload, nemesis, seed: 3 });
  expect(run.verdict).toMatchObject({ verdict: 'pass' });
  expect(shareOk(run)).toBeGreaterThan(0.8);
});

test('finding the leader is deterministic on virtual time', async () => {
  const request = { ...leaderOnly, nemesis: 'kill', seed: 4 };
  const one = await simulate(request);
  const other = await simulate(request);
  expect(other.history).toBe(one.history);
});
