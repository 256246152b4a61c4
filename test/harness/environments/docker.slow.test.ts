import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type Docker from 'dockerode';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { systemNamed } from '../../../harness/config/systems.ts';
import type { ClusterPlan, RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import { dockerEnvironment } from '../../../harness/environments/docker/docker.ts';
import { cleanDocker } from '../../../harness/environments/engine/remove-resources.ts';
import { allLinks } from '../../../nemesis/faults/partition-shapes.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { nightly } from '../../support/nightly.ts';
import { engineFor } from './engine/need-engine.ts';
import { faultsOfDisks, faultsOnProcesses, injectOnce, whileWriting } from './inject-once.ts';

let engine: Docker;
let directory: string;
const running: RunningCluster[] = [];

beforeEach(async (context) => {
  engine = await engineFor(context);
  directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
});
afterEach(async () => {
  await Promise.all(running.splice(0).map((cluster) => cluster.stop()));
  rmSync(directory, { recursive: true, force: true });
});

async function start(more: Partial<ClusterPlan> = {}): Promise<RunningCluster> {
  const plan: ClusterPlan = {
    system: systems['raft-kv']!,
    nodes: ['n1', 'n2', 'n3'],
    options: {},
    bugs: [],
    seed: 1,
    clientProcesses: 0,
    runDirectory: join(directory, 'run'),
    storeDirectory: join(directory, 'store'),
    ...more,
  };
  const cluster = await dockerEnvironment(() => undefined).start(plan, new AbortController().signal);
  running.push(cluster);
  return cluster;
}

/** Names of the containers and networks of one harness process. */
async function left(pid = process.pid): Promise<readonly string[]> {
  const filters = { label: ['faultline.run'] };
  const containers = await engine.listContainers({ all: true, filters });
  const networks = await engine.listNetworks({ filters });
  return [...containers.map(({ Names, Labels }) => ({ Name: Names[0]!, Labels })), ...networks]
    .filter(({ Labels }) => Labels?.['faultline.harness']?.includes(`"pid":${pid},`))
    .map(({ Name }) => Name);
}

async function eventually<T>(look: () => Promise<T>, wanted: (seen: T) => boolean): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    const seen = await look();
    if (wanted(seen) || attempt === 100) return seen;
    await wait(100);
  }
}

describe('a cluster in containers', () => {
  test('starts, responds, and leaves nothing behind', async () => {
    const cluster = await start();
    expect((await cluster.status('n2', 5000))?.id).toBe('n2');
    expect(await left()).toHaveLength(4);
    // A cluster answers as soon as a majority is linked; the last link may take longer.
    const log = async () => readFileSync(join(directory, 'run', 'n3.log'), 'utf8');
    const linked = 'link to n1 is up';
    expect(await eventually(log, (lines) => lines.includes(linked))).toContain(linked);
    await cluster.stop();
    await cluster.stop();
    expect(await left()).toEqual([]);
    expect([cluster.crashes(), cluster.infrastructureError()]).toEqual([[], undefined]);
  });

  test('reports a port that is in use, and leaves nothing behind', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port } = taken.address() as { port: number };
    await expect(start({ basePort: port })).rejects.toThrow(`port ${port} (for n1)`);
    taken.close();
    expect(await left()).toEqual([]);
  });

  // On a busy host, the start and the restarts alone take minutes.
  test('injects, proves and heals every fault without touching other firewall rules', {
    timeout: 600_000,
  }, async () => {
    const running = await start({ clientProcesses: 2 });
    // Concurrent test files also have containers for a node n1.
    const container = engine.getContainer((await left()).find((name) => name.endsWith('-n1'))!.slice(1));
    const inside = async (...command: string[]): Promise<string> => {
      const exec = await container.exec({ Cmd: command, User: 'root', AttachStdout: true });
      const stream = await exec.start({});
      const chunks: Buffer[] = [];
      for await (const chunk of stream) chunks.push(chunk as Buffer);
      return Buffer.concat(chunks).toString('latin1');
    };
    await inside('iptables', '-A', 'INPUT', '-s', '192.0.2.1', '-j', 'DROP');
    const before = await inside('iptables-save');
    const expectProven = async (names: readonly string[]) => {
      for (const name of names) {
        const { evidence, healed } = await injectOnce(name, running.cluster);
        expect(evidence, `${name}: ${evidence.what}`).toMatchObject({ proven: true });
        expect(healed, `${name}: ${healed.what}`).toMatchObject({ proven: true });
      }
    };
    await expectProven(faultsOnProcesses);
    await whileWriting(running, () => expectProven([...faultsOfDisks, 'stuck-disk:all', 'slow-cpu:all', 'power:all']));
    const rules = (saved: string): string[] => saved.split('\n').filter((line) => line.startsWith('-A'));
    expect(rules(before)).toContainEqual(expect.stringContaining('192.0.2.1'));
    expect(rules(await inside('iptables-save'))).toEqual(rules(before));
  });
});

test('nodes recover from data-loss', async () => {
  const running = await start({ system: systems['vr-kv']! });
  const { evidence, healed } = await whileWriting(running, () => injectOnce('data-loss', running.cluster));
  expect(evidence).toMatchObject({ proven: true });
  expect(healed).toMatchObject({ proven: true });
});

test('traffic between third-party nodes is delayed, whichever side opened the connection', nightly, async () => {
  const system = systemNamed('etcd');
  const running = await start({ system });
  const { cluster } = running;
  const leader = await eventually(
    () => cluster.leader(),
    (node) => node !== undefined,
  );
  const client = running.client(0);
  const writeMs = async (): Promise<number> => {
    const operation = { f: 'write', key: 'x', value: 1 };
    const begun = performance.now();
    expect((await client.perform({ node: leader!, operation, timeoutMs: 10_000 })).kind).toBe('ok');
    return performance.now() - begun;
  };
  const fastest = async (): Promise<number> => Math.min(await writeMs(), await writeMs(), await writeMs());
  const delayMs = 400; // shorter than what etcd waits for its leader
  expect(await fastest()).toBeLessThan(delayMs);
  for (const end of ['from', 'to'] as const) {
    await cluster.linkQualities!.shape(
      allLinks(cluster.nodes).filter((link) => link[end] === leader),
      { delayMs },
    );
    expect(await fastest(), end).toBeGreaterThanOrEqual(delayMs);
    await cluster.linkQualities!.unshape();
  }
  expect(await fastest()).toBeLessThan(delayMs);
  await client.close();
});

test('a node has as many threads, and as much disk space and shared memory, as on a server', async () => {
  const program = `
    const { execFileSync } = require('node:child_process');
    const { readdirSync, stat } = require('node:fs');
    const [port, directory] = process.argv.slice(1);
    for (let call = 0; call < 300; call++) stat('/', () => undefined);
    execFileSync('fallocate', ['--length', '3G', directory + '/big']);
    execFileSync('fallocate', ['--length', '300M', '/dev/shm/big']);
    if (readdirSync('/proc/self/task').length < 300) throw new Error('too few threads');
    require('node:http').createServer((_, response) => response.end('{}')).listen(Number(port), '0.0.0.0');`;
  const system: System = {
    ...systemNamed('etcd'),
    processes: {
      fixedPorts: 'one',
      command: async ({ clientPort, dataDirectory }) => ({
        program: 'node',
        arguments: ['-e', program, String(clientPort), dataDirectory],
        environment: { UV_THREADPOOL_SIZE: '300' },
      }),
    },
  };
  const running = await start({ system, nodes: ['n1'] });
  expect(await running.cluster.processes!.state('n1')).toBe('running');
  expect(running.crashes()).toEqual([]);
});

test('a node that needs more memory than its container has is an infrastructure error, not a crash', async () => {
  const greedy = `
    require('node:http').createServer((_, response) => response.end('{}')).listen(Number(process.argv[1]), '0.0.0.0');
    const held = [];
    setInterval(() => held.push(Buffer.alloc(2 ** 24, 1)), 10);`;
  const system: System = {
    ...systemNamed('etcd'),
    processes: {
      fixedPorts: 'one',
      memoryBytes: 300 * 2 ** 20,
      command: async ({ clientPort }) => ({
        program: 'node',
        arguments: ['-e', greedy, String(clientPort)],
        environment: {},
      }),
    },
  };
  const running = await start({ system, nodes: ['n1'] });
  const infrastructureError = await eventually(
    async () => running.infrastructureError(),
    (error) => error !== undefined,
  );
  expect(infrastructureError).toMatch(/^n1 .*memory.*300 MiB.*start\.memory/);
  expect(running.crashes()).toEqual([]);
});

test('a node that never syncs may still write to its directory after a power loss', async () => {
  const program = `
    const [port, directory] = process.argv.slice(1);
    require('node:fs').mkdirSync(directory + '/own');
    require('node:http').createServer((_, response) => response.end('{}')).listen(Number(port), '0.0.0.0');`;
  const system: System = {
    ...systemNamed('etcd'),
    health: { status: ({ http, node }) => http({ method: 'GET', path: '/' }).then(() => ({ id: node })) },
    processes: {
      fixedPorts: 'one',
      command: async ({ clientPort, dataDirectory }) => ({
        program: 'node',
        arguments: ['-e', program, String(clientPort), dataDirectory],
      }),
    },
  };
  const running = await start({ system, nodes: ['n1'] });
  const serves = async () => (await running.status('n1', 1000)) !== undefined;
  await eventually(serves, Boolean);
  await running.cluster.power!.cut('n1');
  await running.cluster.processes!.start('n1');
  expect(await eventually(serves, Boolean)).toBe(true);
  expect(running.crashes()).toEqual([]);
});

test('synced data survives other faults that overlap a power loss', async () => {
  const running = await start();
  const { nodes, power, diskDamage, processes } = running.cluster;
  const applied = async (): Promise<number> =>
    Math.min(...(await Promise.all(nodes.map(async (node) => (await running.status(node, 1000))?.applied ?? 0))));
  await whileWriting(running, () => eventually(applied, (entries) => entries > 20));
  const before = await applied();
  await Promise.all(
    nodes.flatMap((node) => [
      power!.cut(node),
      diskDamage!.tear(node, 0.5),
      processes!.start(node),
      processes!.kill(node),
    ]),
  );
  await Promise.all(nodes.map((node) => processes!.start(node)));
  expect(await eventually(applied, (entries) => entries >= before)).toBeGreaterThanOrEqual(before);
});

test('a node whose sync is stuck can be killed, and its cluster stopped', async () => {
  const running = await start({ nodes: ['n1'] });
  const { stalls, processes } = running.cluster;
  const stall = () =>
    whileWriting(running, async () => {
      await stalls!.stall('n1');
      expect(await eventually(() => stalls!.waitingMs('n1'), Boolean)).toBeGreaterThan(0);
    });
  await stall();
  await processes!.kill('n1');
  expect(await processes!.state('n1')).toBe('gone');
  await processes!.start('n1');
  await stall();
  await running.stop();
  expect(await left()).toEqual([]);
});

test('a harness killed during a partition leaves no container, and clean removes only its network', async () => {
  const foreign = await engine.createNetwork({ Name: 'not-of-faultline' });
  const child = spawn(process.execPath, [join(import.meta.dirname, 'docker-harness-to-kill.ts'), directory], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await once(child.stdout, 'data');
    const ofChild = () => left(child.pid);
    expect(await ofChild()).toHaveLength(4);
    await cleanDocker(engine);
    expect(await ofChild()).toHaveLength(4);
    child.kill('SIGKILL');
    // `clean` covers the whole engine, so the network may be gone already if it is run elsewhere on this machine.
    const isContainer = (name: string) => name.startsWith('/');
    const remaining = await eventually(ofChild, (names) => !names.some(isContainer));
    expect(remaining.filter(isContainer)).toEqual([]);
    await cleanDocker(engine);
    expect(await ofChild()).toEqual([]);
    expect((await foreign.inspect()).Name).toBe('not-of-faultline');
  } finally {
    child.kill('SIGKILL');
    await foreign.remove();
  }
});

test('the syncs of any program can be slowed', async () => {
  const running = await start({ system: systemNamed('etcd') });
  await eventually(
    () => running.cluster.leader(),
    (node) => node !== undefined,
  );
  const { evidence, healed } = await whileWriting(running, () => injectOnce('slow-disk', running.cluster));
  expect(evidence, evidence.what).toMatchObject({ proven: true });
  expect(healed, healed.what).toMatchObject({ proven: true });
});
