import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const choice = ['--system', 'raft-kv', '--workload', 'set', '--nemesis', 'kill', '--bug', 'ack-before-fsync'];
const size = ['--rate', '100', '--time-limit', '8s'];
const kept = ['--store', store.path];

test('a failing seed is shrunk, explained, stored, and replayed on virtual time and on real processes', async () => {
  const simulated = await faultline('simulate', ...choice, ...size, ...kept, '--seeds', '1', '--jobs', '1', '--json');
  expect(simulated.code).toBe(1);
  const { shrunk } = JSON.parse(simulated.stdout);
  expect(shrunk.from.operations).toBeGreaterThan(200);
  expect(shrunk.to).toEqual({ actions: 1, operations: 1 });
  expect(shrunk.story.join('\n')).toMatch(/client 0 adds \d+ to s\d+ at n1: ok\n.* n1 is killed\n/);

  const [, , , run] = shrunk.replay.split(' ');
  const again = await faultline('replay', run, ...kept, '--times', '10');
  expect(again.code).toBe(1);
  expect(again.stdout).toMatch(/^violation: .* lost\n[\s\S]* client 0 adds \d+ to s\d+ at n1: ok\n/);
  expect(again.stdout).toContain('a violation in 10 of 10 tries, the same history each time');

  const real = await faultline('replay', run, ...kept, '--environment', 'local', '--times', '3', '--json');
  expect(real.code).toBe(1);
  const [{ tries, violations }] = JSON.parse(real.stdout);
  expect(tries).toBe(3);
  expect(violations).toBeGreaterThan(0);
});

test('a seed is replayed with its simulation options, and missing options or runs are reported', async () => {
  const seed = await faultline('replay', '3', ...choice.slice(0, 6), ...size, ...kept, '--json');
  expect(seed.code).toBe(0);
  expect(JSON.parse(seed.stdout)).toMatchObject([{ tries: 1, violations: 0, run: { verdict: 'pass', seed: 3 } }]);
  const alone = await faultline('replay', '3', ...kept);
  expect(alone).toMatchObject({ code: 64, stderr: expect.stringContaining('missing --system') });
  const nothing = await faultline('replay', 'nowhere', ...kept);
  expect(nothing).toMatchObject({ code: 64, stderr: expect.stringContaining("'nowhere' is not a run") });
});
