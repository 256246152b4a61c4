import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { engineFor } from '../../harness/environments/engine/need-engine.ts';
import { faultline, summaryOfRun, temporaryStore } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const system = join(import.meta.dirname, 'versions/versions.yaml');
const baseArgs = ['--system', system, '--workload', 'register', '--nodes', '1', '--rate', '100', '--store', store.path];
const upgrade = (versions: string, ...more: readonly string[]) =>
  summaryOfRun(...baseArgs, '--nemesis', 'upgrade', '--time-limit', '6s', '--option', `version=${versions}`, ...more);

describe('an upgrade', () => {
  nightlyFor('docker').for(['local', 'docker'])(
    'stops a node gracefully and starts the other version: %s',
    async (where, context) => {
      if (where === 'docker') await engineFor(context);
      const { verdict, why, dir } = await upgrade('1..2', '--environment', where);
      expect(verdict, why).toBe('pass');
      const versions = readFileSync(join(dir, 'n1.log'), 'utf8').match(/(?<=version )\d/g);
      expect(versions?.join('')).toMatch(/^1(21)+$/);
    },
  );

  test('finds a version that forgets the data of the previous version', async () => {
    const { verdict, why } = await upgrade('1..3');
    expect(verdict, why).toBe('violation');
    expect(why).toMatch(/not linearizable/);
  });

  test('finds a version that does not start', async () => {
    const { verdict, why } = await upgrade('1..broken');
    expect(verdict, why).toBe('violation');
    expect(why).toContain('this version cannot start');
  });

  test.each([
    [['--nemesis', 'upgrade'], /specify the option.*options of 'versions': version/],
    [['--nemesis', 'kill', '--option', 'version=1..2'], /add upgrade to --nemesis/],
    [['--nemesis', 'upgrade', '--option', 'version=1..1'], /two different ones/],
    [['--nemesis', 'upgrade', '--option', 'version=1..4'], /value of option 'version'.*'4'/],
  ])('%j is refused', async (more, reason) => {
    const { code, stderr } = await faultline('run', ...baseArgs, ...more);
    expect(stderr).toMatch(reason);
    expect(code).toBe(64);
  });
});
