import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import type { RunSummary } from '../../harness/store/run-summary.ts';
import { start, temporaryStore } from '../support/command-line.ts';
import { nightly } from '../support/nightly.ts';
import { commandsOfManual } from './commands.ts';

const [first] = commandsOfManual()
  .filter(({ page, line }) => page === 'README.md' && line.startsWith('npx faultline simulate '))
  .map(({ line }) => line.split(' ').slice(2));

// as-macos.cjs recognizes faultline's code by the paths of its sources.
const script = join(import.meta.dirname, '../../harness/cli/main.ts');
const faultline = (...args: string[]) => start(args, { script }).ended;

const store = temporaryStore();
beforeAll(() => {
  vi.stubEnv('NODE_OPTIONS', `--require "${join(import.meta.dirname, 'as-macos.cjs')}"`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  store.remove();
});

const onProcesses = ['run', '--system', 'antietcd', '--workload', 'register', '--nodes', '3', '--store', store.path];

test("the README's simulation finds and shrinks the crash with the code for macOS, and the replay is exact", {
  timeout: 400_000,
}, async () => {
  const { stdout, stderr, code } = await faultline(...first!, '--store', store.path, '--json');
  expect(code, stderr).toBe(1);
  const { violations, shrunk } = JSON.parse(stdout);
  expect(violations[0].why).toMatch(/crashed .* BUG: revision \d+ not locked/);
  expect(shrunk.to).toEqual({ actions: 1, operations: 2 });
  const replayed = await faultline('replay', 'latest', '--store', store.path, '--json');
  expect(JSON.parse(replayed.stdout)).toMatchObject([{ violations: 1, digest: shrunk.digest }]);
});

test('on processes, a pause is injected with the code for macOS', nightly, async () => {
  vi.stubEnv('FAULTLINE_ALLOW_OUTSIDE', 'all');
  const { stdout, stderr } = await faultline(
    ...onProcesses,
    '--nemesis',
    'pause',
    '--rate',
    '100',
    '--time-limit',
    '8s',
    '--json',
  );
  expect(stdout, stderr).not.toBe('');
  // Whether the bug shows is a matter of timing, and a crash may end the run before a pause is proven.
  const { verdict, infrastructureError, faults, opsPerSecond } = JSON.parse(stdout) as RunSummary;
  expect(infrastructureError).toBeUndefined();
  expect(faults).toMatchObject([{ name: 'pause' }]);
  expect(verdict === 'violation' || faults[0]!.proven > 0, stdout).toBe(true);
  expect(opsPerSecond).toBeGreaterThan(0);
});

test(
  'on processes, partitions are refused with the code for macOS, and the error names the alternative',
  nightly,
  async () => {
    const { code, stderr } = await faultline(...onProcesses, '--nemesis', 'partition');
    expect(stderr).toContain('--environment docker');
    expect(code).toBe(64);
  },
);
