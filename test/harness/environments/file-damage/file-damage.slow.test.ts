import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);
const common = ['--store', store.path, '--workload', 'archive', '--rate', '200', '--time-limit', '10s', '--seed', '1'];
const systemAt = (path: string): string[] => [...common, '--system', join(import.meta.dirname, path)];

describe.skipIf(spawnSync('python3', ['--version']).status !== 0)('disk:flip on one node (needs Python)', () => {
  test.each([
    ['no-checksum', 'violation'],
    ['none', 'pass'],
  ])('with the bug %s is a %s', async (bug, verdict) => {
    const system = systemAt('../tracer/servers/system.yaml');
    const summary = await summaryOfRun(...system, '--option', `bug=${bug}`, '--nemesis', 'disk:flip');
    expect(summary.verdict).toBe(verdict);
  });
});

test('a node that served after its data was lost is not rolled back, and may stay down', async () => {
  const summary = await summaryOfRun(...systemAt('late-exit.yaml'), '--nemesis', 'data-loss');
  expect(summary.verdict).toBe('pass');
  expect(JSON.stringify(summary)).toMatch(/the final operations omit n\d, which did not recover/);
});

test('data-loss is refused for the only node', async () => {
  const { stderr } = await faultline('run', ...systemAt('late-exit.yaml'), '--nodes', '1', '--nemesis', 'data-loss');
  expect(stderr).toContain('no program survives');
});
