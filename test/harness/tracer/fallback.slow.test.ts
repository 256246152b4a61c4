/** A system that cannot be traced still runs under `all`. */

import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { RunSummary } from '../../../harness/store/run-summary.ts';
import { platformObstacle } from '../../../harness/tracer/build.ts';
import { calls } from '../../../harness/tracer/system-calls.ts';
import { faultline, summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { engineFor } from '../environments/engine/need-engine.ts';

const store = temporaryStore();
afterAll(store.remove);

const fixture = join(import.meta.dirname, '../environments/hits');
const isUntraced = 'grep -q "^TracerPid:.0" /proc/$$/status';

/** The arguments of a run whose server starts through `wrapper`. */
function wrapped(name: string, wrapper: readonly string[], nemesis = 'all'): string[] {
  const path = join(store.path, `${name}.yaml`);
  const words = wrapper.map((word) => `    - ${JSON.stringify(word)}\n`).join('');
  const system = readFileSync(join(fixture, 'system.yaml'), 'utf8');
  writeFileSync(
    path,
    system.replace('    - node\n', (line) => words + line),
  );
  copyFileSync(join(fixture, 'server.mjs'), join(store.path, 'server.mjs'));
  chmodSync(store.path, 0o755); // for the user in a container
  const settings = `--workload register --nodes 1 --concurrency 6 --rate 60 --seed 1 --time-limit 4s --nemesis ${nemesis}`;
  return ['--system', path, '--store', store.path, ...settings.split(' ')];
}

const after = (script: string): string[] => ['sh', '-c', `${script}; exec "$@"`, 'sh'];
const refusal = after(`${isUntraced} || { echo already traced; exit 3; }`);

describe.runIf(platformObstacle() === undefined)('an optional tracer', () => {
  test.for(['local', 'docker'])('is dropped for a node that exits under it: %s', async (environment, context) => {
    if (environment === 'docker') await engineFor(context);
    const { stdout } = await faultline('run', ...wrapped(environment, refusal), '--environment', environment, '--json');
    const summary: RunSummary = JSON.parse(stdout);
    // The run may be too short for all the faults of containers, so it need not pass.
    expect(summary.faults.find(({ name }) => name === 'kill')!.proven).toBeGreaterThan(0);
    expect(summary.skippedFaults!.find(({ name }) => name === 'clock')!.reason).toMatch(/exit code 3.*already traced/);
  });

  test('is dropped if it dies during the load', async () => {
    const killTracer = 'kill -9 $(awk "/^TracerPid/ { print \\$2 }" /proc/$$/status)';
    const atRestart = after(`${isUntraced} || mkdir started || ${killTracer}`);
    const { verdict, why, skippedFaults } = await summaryOfRun(...wrapped('dying', atRestart));
    expect(verdict, why).toBe('pass');
    expect(skippedFaults!.find(({ name }) => name === 'clock')!.reason).toMatch(/tracing n1 failed: .*SIGKILL/);
  });

  test('is kept if clock is named', async () => {
    const { stderr } = await faultline('run', ...wrapped('named', refusal, 'clock'));
    expect(stderr).toMatch(/n1 did not start: .*exit code 3.*already traced\. A second start succeeded without the/);
  });

  test('is named, with the call that it denied, if a node starts only without it', async () => {
    // io_setup with invalid arguments fails with another error than ENOSYS, which is 38.
    const needsAio = after(`perl -e 'syscall(${calls.io_setup}, 0, 0); exit($! == 38)' || exit 4`);
    const { stderr, code } = await faultline('run', ...wrapped('aio', needsAio, 'power'));
    expect(stderr).toMatch(/exit code 4.* succeeded without the tracer.* denied the program Linux AIO/);
    expect(code).toBe(3);
  });

  test('is not blamed for a node that exits in any case', async () => {
    const { stderr } = await faultline('run', ...wrapped('broken', after('echo no key; exit 5'), 'power'));
    expect(stderr).toMatch(/exit code 5; its log \S+ ends with: no key\n/);
  });

  test('does not change the error of a missing program', async () => {
    const { stderr } = await faultline('run', ...wrapped('missing', ['no-such-program']));
    expect(stderr).toContain("node n1 did not start: program 'no-such-program' not found");
  });
});
