import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';

const store = temporaryStore();
afterAll(store.remove);

const system = join(import.meta.dirname, 'conditional-store.yaml');
const load = ['--system', system, ...'--workload register --rate 20 --concurrency 10 --time-limit 15s'.split(' ')];
const inStore = (...words: string[]) => faultline(...words, '--store', store.path);

async function json(...words: string[]) {
  const { stdout, stderr } = await inStore(...words, '--json');
  expect(stdout, stderr).not.toBe('');
  const parsed = JSON.parse(words[0] === 'campaign' ? stdout.split('\n')[0]! : stdout);
  return { ...(words[0] === 'replay' ? parsed[0].run : parsed), stderr };
}

const run = (...more: string[]) => json('run', ...load, '--environment', 'simulated', '--seed', '1', ...more);
const recordIn = (directory: string) => JSON.parse(readFileSync(join(directory, 'run.json'), 'utf8'));
const ignoredIn = (stderr: string) => Array.from(stderr.matchAll(/warning: --(.*?) is ignored/g), ([, flag]) => flag);

test('optional headers are omitted, and flags without effect are reported', async () => {
  const { verdict, stderr, dir } = await run('--nodes', '3', '--base-port', '4000');
  expect(verdict).toBe('pass');
  expect(ignoredIn(stderr)).toEqual(['nodes', 'base-port']);
  const checked = await inStore('check', dir, '--idle', '1s', '--per-key');
  expect([checked.code, ignoredIn(checked.stderr)]).toEqual([0, ['idle']]);
  expect((await inStore('check', 'latest', '--follow')).code).toBe(0);
});

test('a rejected status request is shown', async () => {
  const { verdict, why } = await run('--option', 'status=admin');
  expect(verdict).toBe('undecided');
  expect(why).toContain('n1 did not become ready within 15 s: the status request got HTTP 403 login required');
});

test('slow writes name the timeout, and a replay applies its flags', async () => {
  const hint = /timeout is 2 s; .*--request-timeout.*requestTimeout/;
  const { verdict, why, dir, stderr } = await run('--option', 'write-ms=2500');
  expect([verdict, ignoredIn(stderr)]).toEqual(['undecided', []]);
  expect(why).toMatch(hint);
  expect((await json('check', dir)).why).toMatch(hint);

  const fast = await json('replay', dir, ...'--option write-ms=1 --option nosuch=1 --system other --rate 1'.split(' '));
  expect(fast.verdict).toBe('pass');
  expect(ignoredIn(fast.stderr)).toEqual(['system', 'rate', 'option nosuch']);
  const patient = await json('replay', dir, '--request-timeout', '3s');
  expect(patient.verdict).toBe('pass');
  expect((await json('replay', patient.dir)).verdict).toBe('pass');
});

test('the timeout of a campaign reaches its runs and their repeat commands', nightly, async () => {
  const file = join(store.path, 'campaign.yaml');
  const matrix = { workloads: 'register', nemeses: 'none', rate: 20, concurrency: 10, options: { 'write-ms': 2500 } };
  writeFileSync(file, JSON.stringify({ ...matrix, environment: 'simulated', seed: 1, 'request-timeout': '3s' }));
  const { verdict, dir } = await json('campaign', file, '--system', system);
  expect(verdict).toBe('pass');
  expect(recordIn(dir).requestTimeoutMs).toBe(3000);
  expect(recordIn(dir).command.slice(-2)).toEqual(['--request-timeout', '3s']);
});

test('simulate names the timeout, and reports flags without effect', async () => {
  const more = '--seeds 1 --option write-ms=500 --request-timeout 100ms --nodes 3 --no-shrink --shrink-runs 5';
  const { stdout, stderr } = await inStore('simulate', ...load, ...more.split(' '));
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain('the request timeout is 0.1 s');
  expect(ignoredIn(stderr)).toEqual(['shrink-runs', 'nodes']);
});

test('a short timeout is no evidence that a correct system stalls', async () => {
  const words = 'simulate --system raft-kv --workload register --time-limit 2s --seeds 1 --request-timeout 0.01ms';
  const { code, stdout } = await inStore(...words.split(' '));
  expect(code).toBe(2);
  expect(stdout).toContain('progress was not checked');
});

test.each(['campaign', 'run'])('%s explains that a system has no workload', async (command) => {
  const { code, stderr } = await inStore(command, '--system', 'examples/gift-cards/system.yaml');
  expect(code).toBe(64);
  expect(stderr).toMatch(/system 'gift-cards' has no workload: .*faultline race/);
});

test('system check applies and names the timeout', async () => {
  const { code, stdout } = await faultline('system', 'check', system, '--request-timeout', '0.001ms');
  expect(code).toBe(1);
  expect(stdout).toContain('timeout (the request timeout is 0.000001 s;');
});

test('a dependency that rejects its readiness request is quoted', async () => {
  const file = join(store.path, 'roles.yaml');
  const command = ['node', join(import.meta.dirname, 'conditional-store.mjs'), '{{clientPort}}'];
  const roles = { db: { command, ready: { request: { path: '/admin' } } }, app: { command, dependsOn: ['db'] } };
  writeFileSync(
    file,
    JSON.stringify({ name: 'it', summary: 's', roles, clientsUse: 'app', serves: ['read', 'write'] }),
  );
  const { stderr } = await inStore('run', '--system', file, '--workload', 'register', '--environment', 'simulated');
  expect(stderr).toContain("db1 was not ready after 15 s: the request of 'ready' got HTTP 403 login required");
});
