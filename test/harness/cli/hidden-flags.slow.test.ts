import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { launcher } from '../../support/command-line.ts';

test('a run accepts the released hidden flags, and stops when its input ends', { timeout: 120_000 }, async () => {
  const store = mkdtempSync(join(tmpdir(), 'hidden-flags-'));
  onTestFinished(() => rmSync(store, { recursive: true, force: true }));
  const run = [
    'run',
    '--system',
    'raft-kv',
    '--workload',
    'register',
    '--nemesis',
    'kill',
    '--time-limit',
    '10m',
    '--store',
    store,
    '--json',
  ];
  const hidden = ['--campaign', 'nightly', '--drawn-faults', '--end-with-stdin'];
  const { exitCode, stdout } = await execa(process.execPath, [launcher, ...run, ...hidden], {
    input: '',
    reject: false,
  });
  expect(exitCode).toBe(2);
  expect(stdout).toContain('stopped with its campaign');
  expect(JSON.parse(readFileSync(join(store, 'latest/run.json'), 'utf8')).campaign).toBe('nightly');
});
