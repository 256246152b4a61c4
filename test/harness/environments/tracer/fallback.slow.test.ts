/** A system that cannot be traced fails with the remedy, and is never started again without the tracer. */

import { chmodSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { platformObstacle } from '../../../../harness/environments/tracer/build.ts';
import { calls } from '../../../../harness/environments/tracer/system-calls.ts';
import { faultline, temporaryStore } from '../../../support/command-line.ts';
import { engineFor } from '../engine/need-engine.ts';

const store = temporaryStore();
afterAll(store.remove);

const fixture = join(import.meta.dirname, '../hits');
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

describe.runIf(platformObstacle() === undefined)('the tracer', () => {
  test.for(['local', 'docker'])('is named if a node exits under it: %s', async (environment, context) => {
    if (environment === 'docker') await engineFor(context);
    const { stdout, stderr, code } = await faultline(
      'run',
      ...wrapped(environment, refusal),
      '--environment',
      environment,
    );
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toMatch(/exit code 3.*already traced.* set FAULTLINE_TRACER=off/);
    expect(code).toBe(3);
  });

  test('can be turned off for such a node', async () => {
    vi.stubEnv('FAULTLINE_TRACER', 'off');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { stdout } = await faultline('run', ...wrapped('off', refusal), '--json');
    expect(JSON.parse(stdout).skippedFaults).toContainEqual(
      expect.objectContaining({ name: 'clock', reason: expect.stringContaining('FAULTLINE_TRACER is off') }),
    );
  });

  test('is named if it dies during the load', async () => {
    const killTracer = 'kill -9 $(awk "/^TracerPid/ { print \\$2 }" /proc/$$/status)';
    const atRestart = after(`${isUntraced} || mkdir started || ${killTracer}`);
    const { stderr, code } = await faultline('run', ...wrapped('dying', atRestart));
    expect(stderr).toMatch(/tracing n1 failed: .*SIGKILL.* set FAULTLINE_TRACER=off/);
    expect(code).toBe(3);
  });

  test('is named with the call that it denied, if a fault needs it', async () => {
    // io_setup with invalid arguments fails with another error than ENOSYS, which is 38.
    const needsAio = after(`perl -e 'syscall(${calls.io_setup}, 0, 0); exit($! == 38)' || exit 4`);
    const { stderr, code } = await faultline('run', ...wrapped('aio', needsAio, 'power'));
    expect(stderr).toMatch(/exit code 4.* denied them Linux AIO.*FAULTLINE_TRACER=off, and choose faults/);
    expect(code).toBe(3);
  });

  test('is not blamed for a missing program', async () => {
    const { stderr } = await faultline('run', ...wrapped('missing', ['no-such-program']));
    expect(stderr).toMatch(/node n1 did not start: .*program 'no-such-program' not found/);
    expect(stderr).not.toContain('FAULTLINE_TRACER');
  });
});
