import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { needs } from '../../plug-in/need-program.ts';

const file = join(import.meta.dirname, 'store.yaml');
const store = temporaryStore();
afterAll(() => store.remove());

const short = ['--rate', '60', '--time-limit', '6s', '--store', store.path];
const deletes = ['--workload', 'deletes', '--nemesis', 'admin', '--option', 'settle-ms=200', ...short];

test('a compaction that drops tombstones is a violation, and its fix passes', async () => {
  const [buggy, fixed] = await Promise.all([
    summaryOfRun('--system', file, ...deletes, '--option', 'compaction=drop-tombstones'),
    summaryOfRun('--system', file, ...deletes),
  ]);
  expect(buggy).toMatchObject({ verdict: 'violation', why: expect.stringContaining('its delete was acknowledged') });
  expect(fixed.verdict, fixed.why).toBe('pass');
});

test('one failing action prevents a pass, and system check locates it', async () => {
  const path = join(store.path, 'store.yaml');
  copyFileSync(join(import.meta.dirname, 'store.mjs'), join(store.path, 'store.mjs'));
  writeFileSync(path, `${readFileSync(file, 'utf8')}  snapshot:\n    run: { command: ['false'] }\n`);
  const [run, check] = await Promise.all([
    faultline('run', '--json', '--system', path, ...deletes),
    faultline('system', 'check', path),
  ]);
  expect(JSON.parse(run.stdout).verdict).toBe('undecided');
  expect(run.stdout).toContain("admin action 'snapshot' is unproven");
  expect(check.stdout).toMatch(
    /ok {2}the admin action compact .*\nno {2}the admin action snapshot .*\n.*store\.yaml:15/,
  );
  expect(check.stdout).toContain('ok  a deleted key reads as null');
});

describe('etcd', () => {
  beforeEach(needs('etcd'));

  test('keeps deleted keys deleted during compactions and defragmentations', async () => {
    const { verdict, why } = await summaryOfRun('--system', 'etcd', '--nodes', '3', ...deletes);
    expect(verdict, why).toBe('pass');
  });

  test('changes its members through functions and a command', async () => {
    const system = ['--config', join(import.meta.dirname, 'etcd.config.ts'), '--system', 'etcd-actions'];
    const load = ['--workload', 'register', '--nodes', '3', '--nemesis', 'membership:replace'];
    const { verdict, why } = await summaryOfRun(...system, ...load, ...short);
    expect(verdict, why).toBe('pass');
  });
});
