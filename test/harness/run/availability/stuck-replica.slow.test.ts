import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline } from '../../../support/command-line.ts';

const store = mkdtempSync(join(tmpdir(), 'stuck-replica-'));
afterAll(() => rmSync(store, { recursive: true }));

async function walk(bug: string) {
  const { stdout, stderr } = await faultline(
    ...['run', '--system', join(import.meta.dirname, '../../../testdata/systems/small-raft/small-raft.yaml')],
    ...['--nemesis', 'random-walk:steps:pause-the-leader:heal:restart,pause,kill', '--option', `bug=${bug}`],
    ...'--workload register --nodes 3 --rate 20 --seed 1 --time-limit 30s --progress-within 5s'.split(' '),
    ...['--store', store, '--json'],
  );
  if (stdout === '') throw new Error(stderr);
  return JSON.parse(stdout);
}

test('a walk does not restart a replica that has stopped applying entries', async () => {
  const { verdict, why, notes } = await walk('stuck-after-pause');
  expect(notes).toContain('the load ended early, because a replica did not catch up');
  expect(why).toMatch(/n\d had applied \d+ of \d+/);
  // An overloaded machine may excuse it.
  expect(['violation', 'undecided']).toContain(verdict);
});
