import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import net, { type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ClusterPlan } from '../../../harness/environments/cluster/environment.ts';
import { clean, formatCleanResult } from '../../../harness/environments/local/clean.ts';
import { type LocalCluster, localEnvironment } from '../../../harness/environments/local/local.ts';
import { freePorts } from '../../../harness/environments/network/free-ports.ts';
import { type Links, linkCapabilities } from '../../../harness/environments/network/link-capabilities.ts';
import { sendProbe } from '../../../harness/environments/network/link-probe.ts';
import {
  type LiveRun,
  liveDirectoryOf,
  markData,
  markerFile,
} from '../../../harness/environments/processes/live-registry.ts';
import { readLive } from '../../../harness/environments/processes/read-live.ts';
import { EnvironmentError, UsageError } from '../../../harness/support/errors.ts';
import { end, identify, isAlive, processState } from '../../../harness/support/process-table.ts';
import { sleep } from '../../../harness/support/time.ts';
import { runFaults } from '../../../nemesis/nemesis.ts';
import { choose, parseNemesis } from '../../../nemesis/parse-nemesis.ts';
import { stream } from '../../../nemesis/random.ts';
import { schedule } from '../../../nemesis/schedule.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import { fakeSystem, readOnce, reference } from './fake-system.ts';
import { faultsOfDisks, faultsOnProcesses, injectOnce, whileWriting } from './inject-once.ts';

const systemTmpdir = tmpdir();
let directory: string;
const running: LocalCluster[] = [];
const orphaned: LiveRun[] = [];

beforeEach(() => {
  directory = mkdtempSync(join(systemTmpdir, 'faultline-test-'));
  // Other runs on this host keep their data in the default location.
  process.env.TMPDIR = directory;
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((cluster) => cluster.stop()));
  // Kill leftover processes if a killed-harness test fails.
  for (const run of orphaned.splice(0)) for (const entry of allProcesses(run)) end(entry);
  process.env.TMPDIR = systemTmpdir;
  rmSync(directory, { recursive: true, force: true });
});

const store = (): string => join(directory, 'store');
const live = (): string => liveDirectoryOf(store());

const planOf = (more: Partial<ClusterPlan> = {}): ClusterPlan => ({
  system: fakeSystem,
  reference,
  nodes: ['n1', 'n2', 'n3'],
  options: {},
  bugs: [],
  seed: 1,
  clientProcesses: 0,
  runDirectory: join(directory, 'run'),
  storeDirectory: store(),
  ...more,
});

async function start(more: Partial<ClusterPlan> = {}, environment = localEnvironment()): Promise<LocalCluster> {
  const cluster = (await environment.start(planOf(more), new AbortController().signal)) as LocalCluster;
  running.push(cluster);
  return cluster;
}

/** The registry entry of the only registered run. */
function registered(): LiveRun {
  const [file] = readLive(live());
  if (file?.kind !== 'run') throw new Error(`no run is registered: ${JSON.stringify(file)}`);
  return file.run;
}

const allProcesses = (run: LiveRun) => [...run.processes, { name: 'keeper', ...run.keeper }];
const alive = (run: LiveRun): string[] =>
  allProcesses(run)
    .filter(isAlive)
    .map(({ name }) => name);

async function until(holds: () => boolean, what: string): Promise<void> {
  for (let waited = 0; !holds(); waited += 20) {
    if (waited > 20_000) throw new Error(`never: ${what}`);
    await wait(20);
  }
}

const dataDirectories = (): string[] =>
  readdirSync(directory).filter((name) => existsSync(join(directory, name, markerFile)));

describe('a local cluster', () => {
  test('starts, responds, and leaves nothing behind', async () => {
    const cluster = await start({ clientProcesses: 2 });
    expect(dataDirectories()).toHaveLength(1);
    const run = registered();
    expect(alive(run).sort()).toEqual(['c1', 'c2', 'keeper', 'n1', 'n2', 'n3']);
    expect((await cluster.status('n2', 5000))?.id).toBe('n2');
    expect(await cluster.cluster.leader()).toBe('n1');
    expect(readFileSync(join(directory, 'run', 'n3.log'), 'utf8')).toBe('n3 started\n');
    await cluster.stop();
    await cluster.stop();
    expect(alive(run)).toEqual([]);
    expect(readdirSync(live())).toEqual([]);
    expect(existsSync(cluster.dataDirectory)).toBe(false);
    expect([cluster.crashes(), cluster.infrastructureError()]).toEqual([[], undefined]);
  });

  test('keeps the data if requested', async () => {
    const cluster = await start({}, localEnvironment({ keepData: true }));
    await cluster.stop();
    expect(existsSync(cluster.dataDirectory)).toBe(true);
    rmSync(cluster.dataDirectory, { recursive: true });
  });

  test('reports which node failed to start and why, and leaves nothing behind', async () => {
    const failed = await start({ options: { dies: 'n2' } }).catch((error: unknown) => error);
    expect(failed).toBeInstanceOf(EnvironmentError);
    expect(String(failed)).toMatch(
      /node n2 did not start: it terminated with exit code 3; .*n2\.log ends with: n2 cannot read its disk$/,
    );
    expect(readdirSync(live())).toEqual([]);
    expect(dataDirectories()).toEqual([]);
  });

  test('leaves nothing behind if it is interrupted during startup', async () => {
    for (const afterMs of [0, 60, 200]) {
      const abort = new AbortController();
      const starting = localEnvironment().start(planOf({ options: { mute: 'n3' } }), abort.signal);
      const failed = starting.catch((error: unknown) => error);
      await wait(afterMs);
      const run = readLive(live())[0];
      abort.abort();
      expect(await failed).toBeInstanceOf(EnvironmentError);
      expect(readdirSync(live())).toEqual([]);
      if (run?.kind === 'run') expect(alive(run.run)).toEqual([]);
    }
  });

  test('refuses a port in use before anything starts', async () => {
    const server = net.createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const failed = await start({ basePort: port - 1 }).catch((error: unknown) => error);
    server.close();
    expect(failed).toBeInstanceOf(UsageError);
    expect(String(failed)).toContain(`port ${port} (for n2)`);
    expect(existsSync(live())).toBe(false);
  });

  test('uses the requested ports, also after a restart', async () => {
    const [port] = (await freePorts(1)) as [number];
    const cluster = await start({ nodes: ['n1'], basePort: port });
    expect(cluster.address('n1')?.port).toBe(port);
    await cluster.cluster.processes?.kill('n1');
    await cluster.cluster.processes?.start('n1');
    expect(cluster.address('n1')?.port).toBe(port);
  });

  test('distinguishes a crash from a kill', async () => {
    const cluster = await start();
    await cluster.cluster.processes?.kill('n1');
    expect(cluster.crashes()).toEqual([]);
    await cluster.transport().send('n2', { method: 'POST', path: '/test/crash' }, { timeoutMs: 5000 });
    await until(() => cluster.crashes().length > 0, 'a crash');
    expect(cluster.crashes()).toMatchObject([{ node: 'n2', how: 'exit code 7', logTail: 'n2 started' }]);
    expect(cluster.address('n2')).toBeUndefined();
  });

  test('does not report an exit on a full disk as a crash, even if the node is restarted before the exit event', async () => {
    const cluster = await start();
    const { processes, space } = cluster.cluster;
    await space!.fill('n2');
    const { pid } = registered().processes.find(({ name }) => name === 'n2')!;
    process.kill(pid, 'SIGKILL');
    while (processState(pid) !== 'gone'); // busy-wait, so that the exit event cannot fire
    await processes!.start('n2');
    expect(await processes!.state('n2')).toBe('running');
    expect(cluster.crashes()).toEqual([]);
    await cluster.transport().send('n2', { method: 'POST', path: '/test/crash' }, { timeoutMs: 5000 });
    await until(() => cluster.crashes().length > 0, 'a crash in its next life');
  });

  test('reports an infrastructure error when its supervisor exits', async () => {
    const cluster = await start({ nodes: ['n1', 'n2'] });
    end(registered().keeper);
    await until(() => cluster.infrastructureError() !== undefined, 'an infrastructure error');
    expect(cluster.infrastructureError()).toContain('SIGKILL');
    await cluster.stop();
    expect(readdirSync(live())).toEqual([]);
  });
});

describe('the processes of a local cluster', () => {
  test('can be killed, started, paused and resumed, in any order and repeatedly', async () => {
    const { cluster } = await start({ nodes: ['n1', 'n2'] });
    const { kill, start: begin, pause, resume, state } = cluster.processes!;
    const steps = [
      [resume, 'running'],
      [begin, 'running'],
      [pause, 'stopped'],
      [pause, 'stopped'],
      [begin, 'stopped'],
      [kill, 'gone'],
      [kill, 'gone'],
      [pause, 'gone'],
      [resume, 'gone'],
      [begin, 'running'],
      [pause, 'stopped'],
      [resume, 'running'],
    ] as const;
    for (const [act, expected] of steps) {
      await act('n2');
      expect(await state('n2')).toBe(expected);
      expect(await state('n1')).toBe('running');
    }
    expect((await cluster.partitioning!.probe([{ from: 'n1', to: 'n2' }]))[0]).toMatchObject({ state: 'through' });
  });

  test('include clients that send their own requests, and a paused client sends once it is resumed', async () => {
    const running = await start({ nodes: ['n1'], clientProcesses: 2 });
    const { clientProcesses } = running.cluster;
    const ask = (worker: number) => readOnce(running, worker);
    expect(await ask(0)).toMatchObject({ kind: 'ok', value: 200 });
    await clientProcesses!.pause('c1');
    expect(await clientProcesses!.state('c1')).toBe('stopped');
    let answered = false;
    const late = ask(0).then((reply) => {
      answered = true;
      return reply;
    });
    expect(await ask(1)).toMatchObject({ kind: 'ok', value: 200 });
    expect(answered).toBe(false);
    await clientProcesses!.resume('c1');
    expect(await late).toMatchObject({ kind: 'ok', value: 200 });
  });

  test('include clients whose death leaves their operations indeterminate', async () => {
    const cluster = await start({ nodes: ['n1'], clientProcesses: 1 });
    await cluster.cluster.clientProcesses!.pause('c1');
    const outcome = readOnce(cluster, 0);
    end(registered().processes.find(({ name }) => name === 'c1')!);
    expect(await outcome).toMatchObject({ kind: 'info', error: expect.stringContaining('client-gone') });
  });
});

describe('the links of a local cluster', () => {
  test('can be cut in one direction only', async () => {
    const { cluster } = await start();
    const { cut, probe } = cluster.partitioning!;
    const links = [
      { from: 'n1', to: 'n2' },
      { from: 'n2', to: 'n1' },
      { from: 'n1', to: 'n3' },
    ];
    const states = async () => (await probe(links)).map(({ state }) => state);
    expect(await states()).toEqual(['through', 'through', 'through']);
    await cut([{ from: 'n1', to: 'n2' }]);
    expect(await states()).toEqual(['cut', 'through', 'through']);
    await cut([{ from: 'n1', to: 'n3' }]);
    expect(await states()).toEqual(['through', 'through', 'cut']);
    await cut([]);
    expect(await states()).toEqual(['through', 'through', 'through']);
  });

  test('are not reported as cut if a node is paused or dead', async () => {
    const { cluster } = await start();
    await cluster.processes!.pause('n2');
    await cluster.processes!.kill('n3');
    const probes = await cluster.partitioning!.probe([
      { from: 'n1', to: 'n2' },
      { from: 'n1', to: 'n3' },
      { from: 'n3', to: 'n1' },
    ]);
    expect(probes.map(({ state, how }) => [state, how])).toEqual([
      ['unmeasurable', 'n2 is paused'],
      ['unmeasurable', 'n3 is not running'],
      ['unmeasurable', 'n3 is not running'],
    ]);
  });

  test('are not reported as cut if they are slow', async () => {
    const { cluster } = await start();
    const slow = [{ from: 'n1', to: 'n2' }];
    await cluster.linkQualities!.shape(slow, { delayMs: 700 });
    const [probe] = await cluster.partitioning!.probe(slow);
    expect(probe).toMatchObject({ state: 'through' });
    expect(probe!.roundTripMs).toBeGreaterThanOrEqual(700);
  });

  test('do not prove a partition if the proxy ignores cuts', async () => {
    const honest = await start();
    const peers = net.createServer((socket) =>
      socket.on('data', (bytes) => socket.write(bytes)).on('error', () => undefined),
    );
    peers.listen(0, '127.0.0.1');
    await once(peers, 'listening');
    const { port } = peers.address() as AddressInfo;
    const deaf: Links = {
      sendProbe: (_, question) => sendProbe({ ...question, address: { host: '127.0.0.1', port } }),
      cut: async () => undefined,
      shape: async () => undefined,
      unshape: async () => undefined,
    };
    const powers = linkCapabilities({ links: deaf, linkProbe: fakeSystem.linkProbe!, state: () => 'running' });
    const cluster = { ...honest.cluster, ...powers };
    for (const name of ['partition:halves', 'link:delay']) {
      const { evidence } = await injectOnce(name, cluster);
      expect(evidence, name).toMatchObject({ proven: false });
    }
    peers.close();
  });
});

describe('every fault takes effect on real processes, is proven, and heals', () => {
  test('one after the other', async () => {
    const { cluster } = await start({ clientProcesses: 2 });
    for (const name of faultsOnProcesses) {
      const { evidence, healed } = await injectOnce(name, cluster);
      expect(evidence, name).toMatchObject({ proven: true });
      expect(healed, name).toMatchObject({ proven: true });
    }
  });

  test('disk faults, during writes', async () => {
    const running = await start({ system: systems['raft-kv']! });
    await whileWriting(running, async () => {
      for (const name of faultsOfDisks) {
        const { evidence, healed } = await injectOnce(name, running.cluster);
        expect(evidence, name).toMatchObject({ proven: true });
        expect(healed, name).toMatchObject({ proven: true });
      }
    });
    expect(running.crashes()).toEqual([]);
  });

  test('data-loss, from which nodes recover', async () => {
    const running = await start({ system: systems['vr-kv']! });
    const { evidence, healed } = await whileWriting(running, () => injectOnce('data-loss', running.cluster));
    expect(evidence).toMatchObject({ proven: true });
    expect(healed).toMatchObject({ proven: true });
    expect(running.crashes()).toEqual([]);
  });

  test('all of them at once, for a while', async () => {
    const { cluster } = await start({ clientProcesses: 2 });
    const { time } = localEnvironment();
    const nemesis = parseNemesis('all', { leaseMs: 500 });
    const choice = nemesis.kind === 'all' ? choose(nemesis, cluster) : undefined;
    if (choice?.kind !== 'chosen') throw new Error('all is a nemesis');
    const faults = choice.faults.filter(({ name }) => name !== 'disk'); // without writes, no node would find its disk full
    const report = await runFaults({
      cluster,
      faults,
      schedule: schedule(faults, 6000, 3),
      time: { nowMs: () => time.nowNs() / 1e6, sleep: (ms, signal) => sleep(time, ms, signal) },
      random: stream(3, 'all'),
      note: () => undefined,
      signal: new AbortController().signal,
    });
    expect(report.healing).toEqual({ healed: true, errors: [] });
    for (const { name, injections, skipped } of report.faults)
      expect(injections + skipped, name).toBeGreaterThanOrEqual(2);
    for (const node of cluster.nodes) expect(await cluster.processes!.state(node)).toBe('running');
    // On a busy machine, the time may be over before a fault has had its turn.
    expect(report.faults.some(({ proven }) => proven > 0)).toBe(true);
    for (const { name, proven, injections, unmeasurable } of report.faults)
      if ((name === 'kill' || name === 'pause') && injections > unmeasurable) expect(proven, name).toBeGreaterThan(0);
  });
});

describe('a harness that is killed', () => {
  async function harness(): Promise<{ readonly run: LiveRun; kill(): Promise<void> }> {
    const child = spawn(process.execPath, [join(import.meta.dirname, 'harness-to-kill.ts'), directory], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await once(child.stdout!, 'data');
    const run = registered();
    orphaned.push(run);
    return {
      run,
      async kill() {
        child.kill('SIGKILL');
        await once(child, 'exit');
      },
    };
  }

  test('leaves no processes, even stopped ones, no data and no registry entry', async () => {
    const { run, kill } = await harness();
    expect(alive(run).sort()).toEqual(['c1', 'c2', 'keeper', 'n1', 'n2', 'n3']);
    const stopped = run.processes.filter(({ pid }) => processState(pid) === 'stopped').map(({ name }) => name);
    expect(stopped.sort()).toEqual(['c1', 'n2']);
    await kill();
    await until(() => alive(run).length === 0, 'the end of all processes');
    await until(() => readdirSync(live()).length === 0, 'the end of the register');
    expect(existsSync(run.dataDirectory!)).toBe(false);
    expect(formatCleanResult(clean(live()))).toEqual([]);
  });

  test('together with its supervisor leaves processes that clean finds and kills', async () => {
    const { run, kill } = await harness();
    const whileAlive = clean(live());
    expect(whileAlive.ended).toEqual([]);
    expect(whileAlive.inProgress).toMatchObject([{ cluster: run.cluster }]);
    expect(alive(run)).toHaveLength(6);
    end(run.keeper);
    await kill();
    // Running nodes and clients notice that the harness has exited; stopped ones cannot.
    await until(() => alive(run).length === 2, 'the end of all but the stopped');
    const cleaned = clean(live());
    expect(cleaned.ended).toMatchObject([{ cluster: run.cluster, dataDirectory: run.dataDirectory }]);
    expect(cleaned.ended[0]!.processes.map(({ name }) => name).sort()).toEqual(['c1', 'n2']);
    await until(() => alive(run).length === 0, 'the end of the stopped');
    expect(existsSync(run.dataDirectory!)).toBe(false);
    expect(formatCleanResult(clean(live()))).toEqual([]);
  });
});

describe('cleaning', () => {
  const gone = { pid: process.pid, started: 'long ago' };

  test('never kills a process that has only reused a recorded pid', () => {
    mkdirSync(live(), { recursive: true });
    const file: LiveRun = {
      cluster: 'run-x',
      harness: gone,
      keeper: gone,
      processes: [{ name: 'n1', ...gone }],
      dataDirectory: null,
    };
    writeFileSync(join(live(), 'run-x.json'), JSON.stringify(file));
    expect(clean(live()).ended).toEqual([{ cluster: 'run-x', processes: [], dataDirectory: undefined }]);
    expect(readdirSync(live())).toEqual([]);
  });

  test("never removes a directory without the run's marker", () => {
    mkdirSync(live(), { recursive: true });
    const precious = join(directory, 'precious');
    for (const mark of [undefined, 'another-run']) {
      mkdirSync(precious, { recursive: true });
      if (mark !== undefined) markData(precious, mark);
      const file: LiveRun = { cluster: 'run-x', harness: gone, keeper: gone, processes: [], dataDirectory: precious };
      writeFileSync(join(live(), 'run-x.json'), JSON.stringify(file));
      expect(clean(live()).ended[0]!.dataDirectory).toBeUndefined();
      expect(existsSync(precious)).toBe(true);
    }
  });

  test('skips and reports unreadable files', () => {
    mkdirSync(live(), { recursive: true });
    writeFileSync(join(live(), 'notes.json'), '{"cluster":');
    const cleaned = clean(live());
    expect(cleaned.unreadable).toHaveLength(1);
    expect(formatCleanResult(cleaned)[0]).toContain('skipped');
    expect(readdirSync(live())).toEqual(['notes.json']);
  });

  test('finds nothing in an unused store', () =>
    expect(formatCleanResult(clean(join(directory, 'nowhere')))).toEqual([]));
});

test('a process is identified by its pid and start time', () => {
  const self = identify(process.pid);
  expect(self?.pid).toBe(process.pid);
  expect(isAlive(self!)).toBe(true);
  expect(isAlive({ pid: process.pid, started: `${self!.started}0` })).toBe(false);
  expect(processState(process.pid)).toBe('running');
});
