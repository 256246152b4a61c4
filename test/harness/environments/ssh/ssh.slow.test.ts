import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cleanFaults } from '../../../../harness/cli/clean-faults.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { FaultJournal, storedJournals } from '../../../../harness/environments/control/fault-journal.ts';
import { checkSsh } from '../../../../harness/environments/ssh/preflight.ts';
import { Session } from '../../../../harness/environments/ssh/session.ts';
import { sshEnvironment } from '../../../../harness/environments/ssh/ssh.ts';
import { allLinks } from '../../../../nemesis/faults/partition-shapes.ts';
import type { SshHosts } from '../../../../system-under-test/contract/existing-cluster.ts';
import { engineFor } from '../engine/need-engine.ts';
import { startHosts, type TestHosts } from './hosts.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
const nodes = ['n1', 'n2', 'n3'];
const patiently = { timeout: 30_000, interval: 200 };
let hosts: TestHosts;
let before: string[];
let running: RunningCluster | undefined;
let notes: string[];

beforeEach(async (context) => {
  const engine = await engineFor(context);
  vi.stubEnv('XDG_STATE_HOME', directory);
  hosts ??= await startHosts(engine, directory);
  before ??= await hosts.snapshot();
  notes = [];
}, 600_000);
afterEach(() => running?.stop());
afterAll(async () => {
  vi.unstubAllEnvs();
  await hosts?.remove();
  rmSync(directory, { recursive: true, force: true });
});

function systemWith(settings: Partial<SshHosts>) {
  const system = systemNamed(hosts.system);
  return { ...system, ssh: { ...system.ssh!, ...settings } };
}

const run = { store: directory, runDirectory: directory, workingDirectory: directory, system: '', options: {}, nodes };

function start(settings: Partial<SshHosts> = {}): Promise<RunningCluster> {
  const system = systemWith(settings);
  const plan = {
    system,
    nodes: nodes.slice(0, system.ssh.hosts.length),
    options: {},
    bugs: [],
    seed: 1,
    clientProcesses: 0,
    runDirectory: directory,
    storeDirectory: directory,
    journal: new FaultJournal(run),
  };
  return sshEnvironment((line) => notes.push(line)).start(plan, new AbortController().signal);
}

const expectUnchanged = () => expect.poll(() => hosts.snapshot(), patiently).toEqual(before);
const ownJournals = () => storedJournals().filter(({ path }) => path.startsWith(directory));

async function expectOneWayCut({ cluster }: RunningCluster): Promise<void> {
  const check = await cluster.hits!.links!([{ from: 'n1', to: 'n3' }], 'cut');
  await cluster.partitioning!.cut([{ from: 'n1', to: 'n3' }]);
  await expect.poll(check, patiently).toBeUndefined();
  const probes = await cluster.partitioning!.probe(allLinks(nodes));
  expect(probes.filter(({ state }) => state !== 'through')).toMatchObject([
    { link: { from: 'n1', to: 'n3' }, state: 'cut' },
  ]);
}

test('injects faults, restarts a process as it was, and leaves nothing behind', async () => {
  const describeProcess = `p=$(pidof etcd); setpriv --reuid store --regid store --clear-groups sh -c "
    cat /proc/$p/environ /proc/$p/cmdline; readlink /proc/$p/cwd /proc/$p/fd/2; grep -e ^[UG]id -e Umask /proc/$p/status"`;
  const original = await hosts.on(2, describeProcess);
  running = await start({ allowClockChanges: true });
  const { processes, clocks } = running.cluster;
  expect(notes).toContain('using sudo on etcd3 to inject faults as root');
  expect(notes.filter((line) => /^etcd[12]: |cannot be tested: .*refusing/.test(line))).toEqual([]);
  expect(clocks).toBeUndefined();
  expect(ownJournals()).toHaveLength(1);
  await expectOneWayCut(running);
  await processes!.kill('n3');
  await processes!.pause('n2');
  expect(await Promise.all(nodes.map(processes!.state))).toEqual(['running', 'stopped', 'gone']);
  await expect(start()).rejects.toThrow('another faultline run is using this host');
  expect(running.crashes()).toEqual([]);
  await running.stop();
  await expectUnchanged();
  expect(await hosts.on(2, describeProcess)).toBe(original);
  expect(ownJournals()).toEqual([]);
});

test('falls back to iptables, and reports a crash with its log', async () => {
  await hosts.on(2, 'ln -s /bin/false /usr/local/sbin/nft');
  running = await start();
  await hosts.on(2, 'rm /usr/local/sbin/nft');
  await expectOneWayCut(running);
  expect(await hosts.on(2, 'iptables -t mangle -S')).toContain('-j DROP');
  await hosts.on(0, 'echo last words >>/var/log/etcd.log; kill -9 $(pidof etcd)');
  await expect
    .poll(() => running!.crashes(), patiently)
    .toMatchObject([{ node: 'n1', logTail: expect.stringContaining('last words') }]);
  await running.cluster.processes!.start('n1');
  await running.stop();
  expect(readFileSync(join(directory, 'n1.log'), 'utf8')).toContain('last words');
  expect(await hosts.on(2, 'iptables -t mangle -S')).not.toContain('FAULTLINE');
  await hosts.on(2, 'nft flush ruleset'); // iptables leaves its empty built-in table
  await expectUnchanged();
});

test('a cut that only probes cross, and a pause of the wrong process, miss the system', async () => {
  running = await start();
  const { hits, processes, partitioning } = running.cluster;
  const stopped = await hits!.stop!(nodes);
  await Promise.all(nodes.map(processes!.kill));
  expect(await stopped()).toBeUndefined();
  const links = [{ from: 'n1', to: 'n3' }];
  const afterProbe = async () => {
    await partitioning!.cut([]);
    const check = await hits!.links!(links, 'cut');
    await partitioning!.cut(links);
    await partitioning!.probe(links);
    return check();
  };
  await expect.poll(afterProbe, patiently).toMatchObject({ kind: 'unconfirmed' });
  await running.stop();

  const pid = await hosts.on(0, 'cp /bin/sleep /var/tmp/sidecar; /var/tmp/sidecar 600 >/dev/null 2>&1 & echo $!');
  running = await start({ hosts: ['etcd1'], process: 'sidecar' });
  const paused = await running.cluster.hits!.stop!(['n1']);
  await running.cluster.processes!.pause('n1');
  await expect.poll(paused, patiently).toMatchObject({ what: 'n1 still responds after it was paused' });
  await running.stop();
  await hosts.on(0, 'kill $1; rm /var/tmp/sidecar', pid.trim());
  await expectUnchanged();
});

test('reports at the start that a node could not be restarted', async () => {
  running = await start({ hosts: ['etcd1'], start: ['missing'] });
  const killObstacle =
    "etcd1: refusing to kill process 'etcd': expected a program that restarts it, found 'missing'. Set ssh.start.";
  expect(running.cluster).toMatchObject({ killObstacle });
  expect(running.cluster).not.toHaveProperty('pauseObstacle');
  expect(notes).toContain(`kill cannot be tested: ${killObstacle}`);
});

async function injectOnFirstHost(): Promise<Session> {
  const session = new Session({ ssh: 'etcd1', config: hosts.config });
  await session.open();
  await session.request('select', 'process', 'etcd', '');
  await session.request('firewall');
  await session.request('rules', 'drop', 'n2', hosts.addresses[1]!, hosts.addresses[0]!, 0);
  await session.request('kill');
  return session;
}

/** The script holds the lock on its directory, whose descriptor is 9. */
const signalScript = (signal: string) =>
  hosts.on(0, 'for p in $(pidof sh); do [ ! -e /proc/$p/fd/9 ] || kill -$1 $p; done', signal);

test.each(['the end of input', 'SIGHUP'])('a host heals itself on %s', async (cause) => {
  const session = await injectOnFirstHost();
  await (cause === 'SIGHUP' ? signalScript('HUP') : session.close());
  await expectUnchanged();
  await session.close();
});

test('clean undoes what a killed script has left', async () => {
  const session = await injectOnFirstHost();
  await signalScript('KILL');
  expect(await session.close()).toBe(false);
  new FaultJournal(run).setHosts([{ ssh: 'etcd1', config: hosts.config }]);
  const { path } = ownJournals()[0]!;
  const record = JSON.parse(readFileSync(path, 'utf8'));
  writeFileSync(path, JSON.stringify({ ...record, harness: { ...record.harness, started: 'earlier' } }));
  expect((await cleanFaults(directory)).lines).toEqual([`run ${directory}: etcd1 had firewall rules, a kill: healed`]);
  await expectUnchanged();
  expect(ownJournals()).toEqual([]);
});

test.each([
  [{ hosts: ['password'] }, 'faultline cannot enter a password'],
  [{ hosts: ['unknown'] }, 'Host key verification failed'],
  [{ hosts: ['etcd1'], process: 'sshd' }, "refusing to harm process 'sshd'"],
  [{ hosts: ['etcd1'], process: 'tini' }, "refusing to harm process 'tini'"],
  [{ hosts: ['etcd1'], process: `$(echo etcd)'"` }, `expected one process named '$(echo etcd)'"', found 0`],
])('the preflight check refuses %j', async (settings, message) => {
  expect(await checkSsh(systemWith(settings))).toMatchObject([{ ok: false, state: expect.stringContaining(message) }]);
});
