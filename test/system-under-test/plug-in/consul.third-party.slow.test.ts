import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { canTrace } from '../../harness/environments/tracer/traced.ts';
import { summaryOfRun, temporaryStore } from '../../support/command-line.ts';

vi.setConfig({ testTimeout: 400_000 });

const store = temporaryStore();
afterAll(store.remove);

const canRun = canTrace && spawnSync('sh', ['-c', 'command -v consul']).status === 0;
if (!canRun) console.warn('skipped: Consul needs Linux on x86-64, and consul on the PATH (conda-forge package consul)');

async function expectPass(settings: string) {
  const summary = await summaryOfRun('--system', 'consul', '--store', store.path, ...settings.split(' '));
  expect(summary.verdict, summary.why).toBe('pass');
  return summary;
}

test.runIf(canRun)('a partition of local Consul servers cuts both Raft and gossip', async () => {
  const { dir } = await expectPass(
    '--workload register --nodes 3 --rate 50 --nemesis partition:leader-alone=7s --time-limit 14s',
  );
  const logs = ['n1', 'n2', 'n3'].map((node) => readFileSync(join(dir, `${node}.log`), 'utf8'));
  expect(logs.filter((log) => log.includes('election won')).length).toBeGreaterThan(1);
  expect(logs.join('')).toContain('no acks received');
});

test.runIf(canRun)("Consul's locks pass", async () => {
  await expectPass('--workload lock --nodes 1 --concurrency 3 --rate 100 --time-limit 3s');
});
