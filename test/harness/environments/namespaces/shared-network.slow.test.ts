import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { faultline, summaryOfRun, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';
import { hasNamespaces } from './agents.ts';

const system = join(import.meta.dirname, 'tickets.yaml');

function flags(more: string): string[] {
  const store = temporaryStore();
  onTestFinished(store.remove);
  return [
    '--system',
    system,
    '--store',
    store.path,
    ...`--workload counter --seed 1 --time-limit 2s ${more}`.split(' '),
  ];
}

describe.runIf(hasNamespaces)('a system whose lock needs one shared network', () => {
  test('is not accused, and only its own run is stored', async () => {
    const { verdict, why, dir } = await summaryOfRun(...flags('--rate 100'));
    expect([verdict, why]).toEqual(['undecided', expect.stringMatching(/--network proxies.*which may explain/)]);
    expect(JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8')).network).toBe('namespaces');
    expect(readdirSync(dirname(dir)).filter((name) => name !== 'latest')).toHaveLength(1);
  });

  test.each(['--option locking=none', '--network namespaces'])('has a violation with %s', async (more) => {
    expect((await summaryOfRun(...flags(`--rate 100 ${more}`))).verdict).toBe('violation');
  });

  test('gets proxies for its campaign', nightly, async () => {
    const { stderr, code } = await faultline('campaign', ...flags('--for 1s'));
    expect(stderr).toContain('network: proxies, because short runs without faults failed in namespaces');
    expect(code, stderr).not.toBe(1);
  });

  test('gets the remedy from the check, which then passes', nightly, async () => {
    expect((await faultline('system', 'check', system)).stdout).toContain('pass --network proxies');
    const { stdout, code } = await faultline('system', 'check', system, '--network', 'proxies');
    expect(code, stdout).toBe(0);
  });
});
