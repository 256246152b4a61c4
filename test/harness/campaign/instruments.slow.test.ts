import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';
import { nightlyFor } from '../../support/nightly.ts';

const system = join(import.meta.dirname, '../../testdata/systems/forwarding/system.yaml');
const load = '--workload register --nemesis none --rate 100 --time-limit 2s --seed 1'.split(' ');

function newStore() {
  const store = temporaryStore();
  onTestFinished(store.remove);
  return store.path;
}

const campaign = (store: string, ...flags: string[]) =>
  faultline('campaign', '--system', system, ...load, '--store', store, ...flags);

nightlyFor('behind-proxy').each([
  ['always', 1, /stale/],
  ['behind-proxy', 2, /does not work behind proxies/],
])('without namespaces, a campaign with the defect %s exits with %d', async (defect, expected, text) => {
  vi.stubEnv('FAULTLINE_NAMESPACES', 'off');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, stdout } = await campaign(newStore(), '--option', `defect=${defect}`);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(text);
  expect(code).toBe(expected);
});

test('a password in an option is neither stored nor printed, and a replay asks for it', async () => {
  const store = newStore();
  const password = 'correct-horse-battery';
  const options = ['--option', 'defect=always', '--option', `password=${password}`];
  const { stdout, stderr } = await campaign(store, ...options, '--junit', join(store, 'junit.xml'));
  expect(stdout).toContain('stale');
  expect(stdout + stderr).not.toContain(password);
  const paths = globSync(join(store, '**/*')).filter((path) => statSync(path).isFile());
  expect(paths.filter((path) => path.endsWith('schedule.json'))).not.toEqual([]);
  expect(paths.filter((path) => readFileSync(path, 'latin1').includes(password))).toEqual([]);

  const without = await faultline('replay', 'latest', '--store', store);
  expect([without.code, without.stderr]).toEqual([64, expect.stringContaining('--option password=VALUE')]);
  const given = await faultline('replay', 'latest', '--store', store, '--option', `password=${password}`);
  expect(given.code, given.stderr).toBe(1);
});
