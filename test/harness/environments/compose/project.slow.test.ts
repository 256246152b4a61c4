import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { findCompose } from '../../../../harness/config/compose-command.ts';
import { composeEnvironment } from '../../../../harness/environments/compose/compose.ts';
import { baseImage } from '../../../../harness/environments/docker/base-image.ts';
import type { RunningCluster } from '../../../../harness/environments/environment.ts';
import { plan } from '../../../../harness/run/plan.ts';
import { root } from '../../../../harness/support/installation.ts';
import { engineFor } from '../docker/need-engine.ts';

const image = `faultline-test-no-shell-${randomBytes(4).toString('hex')}`;
const slowly = { timeout: 60_000, interval: 100 };
const path = process.env.PATH!;
/** Each standalone Compose on the PATH is tested, unless `docker compose` takes precedence. */
const standalone = [...new Set(path.split(delimiter))].filter(
  (one) => one !== '/bin' && existsSync(join(one, 'docker-compose')),
);

let engine: Docker;
let built: Promise<unknown> | undefined;
let folder: string;
let own: string;
let notices: string[];
const cleanUps: (() => Promise<unknown>)[] = [];

beforeEach(async (context) => {
  engine = await engineFor(context);
  try {
    findCompose();
  } catch (error) {
    if (process.env.CI !== undefined) throw error;
    context.skip((error as Error).message);
  }
  built ??= baseImage(engine, () => undefined).then((base) =>
    execa('docker', ['build', '-t', image, `--build-arg=BASE=${base}`, join(import.meta.dirname, 'project')]),
  );
  await built;
  folder = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  own = `faultline-test-${randomBytes(4).toString('hex')}`;
  notices = [];
  vi.stubEnv('XDG_STATE_HOME', folder);
}, 180_000);
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  vi.unstubAllEnvs();
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
}, 60_000);
afterAll(() => built?.then(() => engine.getImage(image).remove()));

const node = { image, restart: 'always', ports: ['127.0.0.1::8000'] };

function write(file: object, compose: object = { file: 'compose.yaml' }): void {
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify(file));
  const operation = { request: { path: '/' }, answers: [{ when: 'status = 200', ok: 'null' }] };
  const operations = { read: operation, write: operation, cas: operation };
  const system = { name: 'shell-less', summary: 'a test', compose, status: { request: { path: '/' } }, operations };
  writeFileSync(join(folder, 'system.yaml'), JSON.stringify(system));
}

async function start(): Promise<RunningCluster> {
  const planned = plan({
    ...{ system: join(folder, 'system.yaml'), workload: 'register', nemesis: 'none', environment: 'compose' },
    ...{ nodes: 5, concurrency: '1n', rate: 10, timeLimit: '1s', seed: 1, bugs: [], options: {} },
  });
  const where = { runDirectory: folder, storeDirectory: folder, clientProcesses: 0 };
  const { system, nodes, options, bugs, seed } = planned;
  const compose = { ...planned.compose!, nemesis: 'none' };
  const running = await composeEnvironment((line) => notices.push(line)).start(
    { system, nodes, options, bugs, seed, compose, ...where },
    new AbortController().signal,
  );
  cleanUps.push(() => running.stop());
  return running;
}

async function up(): Promise<void> {
  const [program, ...first] = findCompose();
  const compose = (...args: string[]) => execa(program, [...first, '-p', own, ...args], { cwd: folder });
  cleanUps.push(() => compose('down', '--volumes', '--timeout=0'));
  await compose('up', '--detach');
}

const filtersOf = (project: string) => ({ label: [`com.docker.compose.project=${project}`] });
const containersOf = (project: string) => engine.listContainers({ all: true, filters: filtersOf(project) });
const startedName = (): string => /as '(faultline-\w+)'/.exec(notices.join())![1]!;
const logOf = (name: string): string => readFileSync(join(folder, `${name}.log`), 'utf8');
const stateFiles = (): string[] => readdirSync(join(folder, 'faultline/compose'));

async function resourcesOf(project: string): Promise<unknown[]> {
  const filters = filtersOf(project);
  return [
    ...(await containersOf(project)),
    ...(await engine.listNetworks({ filters })),
    ...((await engine.listVolumes({ filters })).Volumes ?? []),
    ...(await engine.listImages({ filters: { reference: [`${project}*`] } })),
  ];
}

const serves = (running: RunningCluster, name: string) =>
  expect.poll(() => running.status(name, 1000), slowly).toBeDefined();

function request(running: RunningCluster, name: string, what: string): Promise<unknown> {
  const { host, port } = running.cluster.addressOf!(name)!;
  return fetch(`http://${host}:${port}/${what}`).catch(() => undefined);
}

describe.each(standalone.length > 0 ? standalone : [''])('with the Compose in %s', (directory) => {
  test('starts a project, controls its nodes, and removes only what it created', async () => {
    if (directory !== '') vi.stubEnv('PATH', `${directory}${delimiter}${path}`);
    await engine.createVolume({ Name: own });
    cleanUps.push(() => engine.getVolume(own).remove());
    writeFileSync(join(folder, 'Dockerfile'), `FROM ${image}\nENV BUILT=${own}\n`);
    write({
      services: {
        n1: { ...node, volumes: ['old:/old', 'new:/new'] },
        n2: { ...node, image: undefined, build: '.' },
        init: { image, restart: 'no', entrypoint: ['/usr/local/bin/node', '--version'] },
      },
      volumes: { old: { name: own }, new: {} },
    });
    const running = await start();
    const { nodes, processes } = running.cluster;
    expect(nodes).toEqual(['n1', 'n2']);
    for (const name of nodes) await serves(running, name);

    await processes!.pause('n1');
    expect(await processes!.state('n1')).toBe('stopped');
    await Promise.all(nodes.map(processes!.kill));
    // In the other order, the containers usually get each other's address.
    await processes!.start('n2');
    await serves(running, 'n2');
    expect([await processes!.state('n1'), running.cluster.addressOf!('n1')]).toEqual(['gone', undefined]);
    await processes!.start('n1');
    await serves(running, 'n1');
    expect(running.crashes()).toEqual([]);

    await request(running, 'n1', 'crash');
    await expect.poll(() => logOf('n1'), slowly).toBe('listening\nlistening\nfatal: asked to crash\nlistening\n');
    await serves(running, 'n1');
    expect(running.crashes()).toMatchObject([
      { node: 'n1', how: 'exit code 3', logTail: expect.stringMatching(/asked to crash$/) },
    ]);
    expect(running.infrastructureError()).toBeUndefined();

    await running.stop();
    expect(await resourcesOf(startedName())).toEqual([]);
    expect(await engine.getVolume(own).inspect()).toMatchObject({ Name: own });
    expect(stateFiles()).toEqual([]);
  }, 180_000);
});

test('joins a project by its labels, and restores it after a stop or a SIGKILL', async () => {
  write({ services: { store: { ...node, deploy: { replicas: 2 } } } }, { project: own });
  await up();
  const summary = async () => (await containersOf(own)).map(({ Id, State }) => `${State} ${Id}`).sort();
  const before = await summary();
  const running = await start();
  await expect(start()).rejects.toThrow('another run is injecting faults');
  await serves(running, 'store1');
  await request(running, 'store1', 'say');
  await expect.poll(() => logOf('store1'), slowly).toMatch(/said\n$/);
  await Promise.all([running.cluster.processes!.kill('store1'), running.cluster.processes!.pause('store2')]);
  await running.stop();
  expect(await summary()).toEqual(before);

  const harness = runHarness('kill=50s');
  await expect.poll(async () => (await summary()).join(), slowly).toContain('exited');
  harness.kill('SIGKILL');
  await expect.poll(stateFiles, slowly).toEqual([]);
  expect(await summary()).toEqual(before);
  for (const { Id } of await containersOf(own))
    expect((await engine.getContainer(Id).inspect()).HostConfig.RestartPolicy?.Name).toBe('always');
}, 180_000);

function runHarness(nemesis: string) {
  const harness = execa(
    process.execPath,
    [
      ...[join(root, 'harness/cli/faultline.js'), 'run', '--system=system.yaml', '--environment=compose'],
      ...['--workload=register', `--nemesis=${nemesis}`, '--rate=5', '--time-limit=200s'],
    ],
    { cwd: folder, reject: false },
  );
  harness.stderr.on('data', (chunk) => notices.push(String(chunk)));
  cleanUps.push(() => Promise.all([harness.kill(), harness]));
  return harness;
}

test.each(['SIGINT', 'SIGKILL'] as const)(
  'leaves nothing after %s during up',
  async (signal) => {
    const healthcheck = { test: ['CMD', '/missing'], interval: '100s' };
    const waiting = { ...node, depends_on: { n1: { condition: 'service_healthy' } } };
    write({ services: { n1: { ...node, healthcheck, volumes: ['data:/data'] }, n2: waiting }, volumes: { data: {} } });
    const harness = runHarness('none');
    await expect.poll(() => containersOf(startedName()), slowly).not.toEqual([]);
    harness.kill(signal);
    await expect.poll(stateFiles, slowly).toEqual([]);
    expect(await resourcesOf(startedName())).toEqual([]);
  },
  180_000,
);
