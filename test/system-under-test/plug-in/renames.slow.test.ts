import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { engineFor } from '../../harness/environments/engine/need-engine.ts';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());
beforeEach(async (context) => void (await engineFor(context)));

test.each([
  ['yes', 'pass', '--time-limit=10s'],
  ['no', 'violation', '--stop-on-violation'],
])('directory synced after a rename: %s; after power losses: %s', async (syncs, expected, until) => {
  const { verdict, why } = await summaryOfRun(
    ...(['--system', join(import.meta.dirname, 'renames/renames.yaml'), '--nodes', '1'] as const),
    ...(['--workload', 'register', '--nemesis', 'power', '--environment', 'docker', '--rate', '50'] as const),
    ...([until, '--seed', '1', '--option', `syncs-folder=${syncs}`, '--store', store.path] as const),
  );
  expect(verdict, why).toBe(expected);
  const archive = join(store.path, 'latest/.data/n1/data.tar');
  expect(existsSync(archive)).toBe(expected === 'violation');
  // A power loss may have left no file in it.
  if (expected === 'violation') expect((await execa('tar', ['-tf', archive])).stdout).toMatch(/^data\/$/m);
});
