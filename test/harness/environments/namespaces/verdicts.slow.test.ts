import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { allPids, textOf } from '../../../../harness/support/process-scan.ts';
import {
  bundledMain,
  faultline,
  isAlive,
  launcher,
  start,
  summaryOfRun,
  temporaryStore,
} from '../../../support/command-line.ts';
import { nightly, nightlyFor } from '../../../support/nightly.ts';
import { hasNamespaces } from './agents.ts';

const store = temporaryStore();
afterAll(store.remove);
afterEach(() => void vi.unstubAllEnvs());

const system = join(import.meta.dirname, 'mirror.yaml');
const flags = (more: string) => [
  ...['--system', system, '--store', store.path],
  ...`--workload register --rate 30 --concurrency 18 --seed 1 ${more}`.split(' '),
];
const partition = '--nemesis partition:n3=7s --time-limit 10s';
const networkOf = (dir: string) => JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8')).network;

describe.runIf(hasNamespaces).concurrent('a failure detector that relies on TCP', () => {
  nightlyFor('connect').each(['keepalive', 'connect'])(
    'with %s, passes by default, and is undecided on proxies',
    async (detector) => {
      const [chosen, proxied] = await Promise.all([
        summaryOfRun(...flags(`${partition} --option detector=${detector}`)),
        summaryOfRun(...flags(`${partition} --option detector=${detector} --network proxies`)),
      ]);
      expect([chosen.verdict, networkOf(chosen.dir)], chosen.why).toEqual(['pass', 'namespaces']);
      expect(proxied.verdict, proxied.why).toBe('undecided');
      expect(proxied.why).toMatch(/n1 (uses TCP keepalive|tests n3 by connecting to it).*--network namespaces/);
    },
  );

  nightlyFor('proxies').each(['namespaces', 'proxies'])(
    'without one, the outage is a violation on %s',
    async (network) => {
      const { verdict, why } = await summaryOfRun(...flags(`${partition} --option detector=none --network ${network}`));
      expect([verdict, why]).toEqual(['violation', expect.stringMatching(/no write succeeded/)]);
    },
  );
});

describe.runIf(hasNamespaces)('the choice of a network', () => {
  test.each(['namespaces', 'proxies'])(
    'a scenario that needs proxies says so only without them: %s',
    nightly,
    async (network) => {
      const { notes = [] } = await summaryOfRun(
        ...['--system', 'raft-kv', '--store', store.path, '--network', network],
        ...'--workload set --option read-percent=0 --nodes 3 --nemesis lingering-leader --time-limit 3s'.split(' '),
      );
      expect(notes.join().includes("'lingering-leader' may have delivered no message")).toBe(network === 'namespaces');
    },
  );

  test('a replay keeps its network, or says how to do without', nightly, async () => {
    const { dir } = await summaryOfRun(...flags('--nemesis partition:n3=1s --time-limit 3s'));
    const replay = (...more: string[]) => start(['replay', dir, '--store', store.path, ...more]).ended;
    expect((await replay()).stderr).toContain('network  namespaces');
    vi.stubEnv('FAULTLINE_NAMESPACES', 'off');
    const refused = await replay();
    expect([refused.code, refused.stderr]).toEqual([64, expect.stringContaining('or use --network proxies')]);
    expect((await replay('--network', 'proxies')).stderr).toContain('network  proxies');
    const { stderr } = await start(['run', ...flags('--time-limit 1s')]).ended;
    expect(stderr).toContain('network  proxies, because FAULTLINE_NAMESPACES is off');
  });

  test('an unknown network is refused', async () => {
    const { code, stderr } = await faultline('run', ...flags('--network namespace'));
    expect([code, stderr]).toEqual([64, expect.stringContaining('namespaces')]);
  });

  test('nothing is left after a kill of faultline', async () => {
    const run = start(['run', ...flags('--nemesis partition --time-limit 1h')]);
    await run.said('load');
    const parentOf = (pid: number) => Number(/^PPid:\s*(\d+)/m.exec(textOf(`/proc/${pid}/status`))?.[1]);
    const children = (parent: number): number[] =>
      allPids().flatMap((pid) => (parentOf(pid) === parent ? [pid, ...children(pid)] : []));
    const started = children(run.child.pid!);
    // Three nodes, the supervisor, and a shell in each namespace.
    expect(started.length).toBeGreaterThanOrEqual(9);
    run.child.kill('SIGKILL');
    const isRunning = (pid: number) => isAlive(pid) && !/^State:\s*Z/m.test(textOf(`/proc/${pid}/status`));
    await vi.waitFor(() => expect(started.filter(isRunning)).toEqual([]), { timeout: 30_000 });
  });

  test.runIf(process.getuid?.() === 0)('an ordinary user gets namespaces, also with fast clocks', async () => {
    const home = temporaryStore();
    onTestFinished(home.remove);
    chmodSync(home.path, 0o777);
    const words = [
      bundledMain ?? launcher,
      'run',
      '--json',
      ...flags('--nemesis partition:n3=1s --time-limit 4s --speed 2'),
    ];
    const { stdout, stderr } = await execa(process.execPath, [...words, '--store', join(home.path, 'store')], {
      uid: 65_534,
      gid: 65_534,
      cwd: home.path,
      env: { HOME: home.path, PATH: '/usr/bin:/bin' },
      extendEnv: false,
      reject: false,
    });
    expect(stdout, stderr).not.toBe('');
    const { dir, faults, verdict, why } = JSON.parse(stdout);
    expect([networkOf(dir), faults[0].proven > 0, verdict], why).toEqual(['namespaces', true, 'pass']);
  });
});
