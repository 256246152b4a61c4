import { join } from 'node:path';
import { expect, test } from 'vitest';
import { searchCommand } from '../../../harness/extensions/simulation/environment/search-command.ts';
import { simulate } from '../environments/simulation.ts';

const system = join(import.meta.dirname, '../../testdata/stateless-locks/locks.yaml');
const usual = { system, workload: 'unfenced-lock', concurrency: '32', rate: 100, timeLimit: '8s' };

test.each([
  ['link:delay:app-store:40ms=6s', 1],
  ['link:delay:app-store:150ms=6s', 2],
])('%s shows a release that reads and then deletes, also in a replay', async (nemesis, seed) => {
  const request = { ...usual, nemesis, seed, options: { release: 'read-then-delete' } };
  const { verdict, schedule } = await simulate(request);
  expect(verdict.verdict, verdict.why).toBe('violation');
  expect(verdict.why).toContain('short-ending');
  expect((await simulate(request, { schedule: schedule! })).verdict.verdict).toBe('violation');
});

test('a walk passes with an atomic release', async () => {
  const { verdict } = await simulate({ ...usual, nemesis: 'random-walk,partition,pause,link', timeLimit: '15s' });
  expect(verdict.verdict, verdict.why).toBe('pass');
});

test('a campaign suggests a simulation only for a system that has one', async () => {
  const commandFor = (name: string) => searchCommand({ system: name, bugs: [], options: {} });
  expect(await commandFor(system)).toEqual(expect.arrayContaining(['simulate', system, '--swarm']));
  expect(await commandFor('redlock')).toContain('redlock');
  expect(
    await commandFor(join(import.meta.dirname, '../../system-under-test/plug-in/leases/leases.yaml')),
  ).toBeUndefined();
});
