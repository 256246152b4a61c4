import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { engineFor } from '../../harness/environments/engine/need-engine.ts';
import { faultline, summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';
import { needs } from './need-program.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const folder = join(import.meta.dirname, 'leases');

describe('a server in Python whose clock is set wrong in its container', () => {
  beforeEach(async (context) => void (await engineFor(context)));

  nightlyFor('monotonic').each([
    ['monotonic', 'pass', '--time-limit=8s'],
    ['wall', 'violation', '--stop-on-violation'],
  ])('and whose leases end by the %s clock: %s', async (clock, expected, until) => {
    const { verdict, why, faults } = await summaryOfRun(
      ...(['--system', join(folder, 'leases.yaml'), '--workload', 'lock', '--nodes', '3'] as const),
      ...(['--nemesis', 'clock', '--environment', 'docker', until, '--seed', '1'] as const),
      ...(['--option', `clock=${clock}`, '--store', store.path] as const),
    );
    expect(verdict, why).toBe(expected);
    expect(faults[0]!.proven).toBeGreaterThan(faults[0]!.injections / 2);
  });
});

test('a time in seconds is reported with its line', async (context) => {
  needs('python3')(context);
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const path = join(directory, 'leases.yaml');
  const right = readFileSync(join(folder, 'leases.yaml'), 'utf8');
  const wrong = right.replace('body.seconds * 1000', 'body.seconds').replace('server.py', join(folder, 'server.py'));
  writeFileSync(path, wrong.replace('[acquire, renew, release]', '[]'));
  const { stdout } = await faultline('system', 'check', path);
  const line = right.split('\n').findIndex((text) => text.startsWith('clock:')) + 1;
  expect(stdout).toMatch(
    new RegExp(`no  a node reports its clock\n\\s+${path}:${line}:\\d+: expected .*milliseconds.* 1\\d{9}\\.\\d+`),
  );
  rmSync(directory, { recursive: true });
});
