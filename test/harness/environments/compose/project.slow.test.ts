import { randomBytes } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import type Docker from 'dockerode';
import { execa } from 'execa';
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { findCompose } from '../../../../harness/config/compose-command.ts';
import { faultSettingsFor } from '../../../../harness/config/fault-settings.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { composeEnvironment } from '../../../../harness/environments/compose/compose.ts';
import { baseImage } from '../../../../harness/environments/engine/base-image.ts';
import { plan } from '../../../../harness/run/plan.ts';
import { root } from '../../../../harness/support/installation.ts';
import { choose, parseNemesis } from '../../../../nemesis/parse-nemesis.ts';
import { nightlyFor } from '../../../support/nightly.ts';
import { freePort } from '../../../support/queue-server.ts';
import { engineFor } from '../engine/need-engine.ts';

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
  const operation = { request: { path: '/keys/{{key}}' }, answers: [{ when: 'status = 200', ok: 'null' }] };
  const operations = { read: operation, write: operation, cas: operation };
  const system = { name: 'shell-less', summary: 'a test', compose, status: { request: { path: '/' } }, operations };
  writeFileSync(join(folder, 'system.yaml'), JSON.stringify(system));
}

async function start(nemesis = 'none'): Promise<RunningCluster> {
  const planned = plan({
    system: join(folder, 'system.yaml'),
    workload: 'register',
    nemesis,
    environment: 'compose',
    nodes: 5,
    concurrency: '1n',
    rate: 10,
    timeLimit: '10s',
    seed: 1,
    bugs: [],
    options: {},
  });
  const where = { runDirectory: folder, storeDirectory: folder, clientProcesses: 0 };
  const { system, nodes, options, bugs, seed, compose } = planned;
  const running = await composeEnvironment((line) => notices.push(line)).start(
    { system, nodes, options, bugs, seed, compose, faults: { proxiesNodes: nemesis !== 'none' }, ...where },
    new AbortController().signal,
  );
  cleanUps.push(() => running.stop());
  const faults = parseNemesis(nemesis, faultSettingsFor(system, nodes));
  expect(faults.kind === 'unknown' ? faults : choose(faults, running.cluster)).toMatchObject({ kind: 'chosen' });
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

const composes = standalone.length > 0 ? standalone : [''];
const withEachCompose = nightlyFor(...composes.slice(0, -1)).each(composes);
/** `.ci/prepare` appends the newest to the PATH. */
const withLastCompose = test.each(composes.slice(-1));

describe('Compose', () => {
  withEachCompose('starts a project, controls its nodes, and removes only what it created: %s', async (directory) => {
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
  });

  withEachCompose('a copy beside the running project changes only what the system shares: %s', async (directory) => {
    if (directory !== '') vi.stubEnv('PATH', `${directory}${delimiter}${path}`);
    await engine.createVolume({ Name: own });
    cleanUps.push(() => engine.getVolume(own).remove());
    const at = (name: string): string => join(folder, name);
    for (const name of ['app', 'data', 'cache', 'bound']) mkdirSync(at(name));
    symlinkSync(at('data'), at('app/link'));
    writeFileSync(at('file'), '');
    const targets = ['/app/starts', '/data/starts', '/bound/starts', '/file', '/named/starts', '/external/starts'];
    // Each start appends to every file, and logs what the files then contain.
    const code = `const targets = ${JSON.stringify(targets)};
      for (const path of targets) fs.appendFileSync(path, 'x');
      console.log(targets.map((path) => fs.readFileSync(path, 'utf8')).join(), process.env.TEXT, process.env.NUMBER);
      import('/server.mjs')`;
    const n1 = {
      image,
      user: '0',
      entrypoint: ['/usr/local/bin/node', '-e', code],
      container_name: own,
      environment: { TEXT: '$$HOME', NUMBER: '1e3' },
      ports: [`127.0.0.1:${await freePort()}:8000`],
      volumes: ['./app:/app', './app/link:/data', 'bound:/bound', './file:/file', 'named:/named', 'outer:/external'],
    };
    const reach = `fetch('http://${own}:8000').then(() => { console.log('reached'); import('/server.mjs') })`;
    const n2 = { ...node, entrypoint: ['/usr/local/bin/node', '-e', reach] };
    const volumes = {
      bound: { driver_opts: { type: 'none', o: 'bind', device: at('bound') } },
      named: { name: `${own}-named` },
      outer: { external: true, name: own },
    };
    const file = { version: '3.8', services: { n1, n2 }, volumes, networks: { default: { name: own } } };
    write(file);
    await up();
    const read = () =>
      ['app/starts', 'data/starts', 'bound/starts', 'file'].map((one) => readFileSync(at(one), 'utf8'));
    await vi.waitFor(() => expect(read()).toEqual(['x', 'x', 'x', 'x']), slowly);
    const startOfOriginal = async () => (await engine.getContainer(own).inspect()).State.StartedAt;
    const before = await startOfOriginal();

    const writing = { ...n2, user: '0', volumes: ['./cache:/cache', './missing:/missing'] };
    writing.entrypoint = writing.entrypoint.with(-1, `fs.writeFileSync('/cache/built', ''); ${reach}`);
    write({ ...file, services: { n1, n2: writing } }, { file: 'compose.yaml', project: own, share: ['./cache'] });
    const copy = await start();
    await expect.poll(() => logOf('n1'), slowly).toContain('xx,xx,xx,xx,x,x $HOME 1e3');
    await expect.poll(() => logOf('n2'), slowly).toContain('reached');
    await copy.cluster.processes!.kill('n1');
    await copy.stop();
    expect([read(), await startOfOriginal()]).toEqual([['x', 'x', 'x', 'x'], before]);
    expect([existsSync(at('missing')), readdirSync(at('cache'))]).toEqual([false, ['built']]);
    expect(await resourcesOf(startedName())).toEqual([]);
  });

  withLastCompose(
    'waits for retries and undeclared one-shot services, and disrupts a link that was idle: %s',
    async (directory) => {
      if (directory !== '') vi.stubEnv('PATH', `${directory}${delimiter}${path}`);
      const running = (code: string) => ({ image, entrypoint: ['/usr/local/bin/node', '-e', code] });
      const serve = 'import("/server.mjs")';
      const services = {
        // Listens only once its dependent has failed against it.
        neo4j: running(
          `const s = http.createServer((q) => { q.socket.destroy(); s.close(() => ${serve}) }).listen(8000)`,
        ),
        'api-v1': {
          ...running(`fetch("http://neo4j:8000").then(() => ${serve})`),
          restart: 'on-failure',
          depends_on: ['neo4j'],
        },
        'node1-db': { image, expose: [8000] },
        seed: { ...running('setTimeout(() => console.log("seeded"), 1500)'), depends_on: ['api-v1'] },
      };
      write({ services }, { file: 'compose.yaml', clientsUse: 'api-v1', port: 8000 });
      const cluster = await start('lost-reply:api-v1-node1-db,partition:neo4j,kill:node1-db');
      await serves(cluster, 'apiV1');
      const client = cluster.client(0);
      await client.perform({ node: 'apiV1', operation: { f: 'read', key: 0 }, timeoutMs: slowly.timeout });
      await client.close();
      await expect.poll(() => logOf('apiV1'), slowly).toContain('/keys/0\n');
      expect([cluster.crashes(), cluster.infrastructureError()]).toEqual([[], undefined]);
      expect(cluster.cluster.nodes).toEqual(['neo4j1', 'apiV1', 'node1Db1']);
      expect(await cluster.status('seed1', 1000)).toBeDefined();
      expect(logOf('seed1')).toBe('seeded\n');
      expect(notices.join()).toMatch(/'seed' exited with code 0: it runs only once.*apiV1 exited during startup/);
      expect(notices.join()).not.toContain('prefix');

      await request(cluster, 'apiV1', 'crash');
      await expect.poll(() => cluster.crashes(), slowly).toMatchObject([{ node: 'apiV1', how: 'exit code 3' }]);
    },
  );

  withLastCompose(
    'tests the named files and current sources, and leaves the images of the user as they were: %s',
    async (directory) => {
      if (directory !== '') vi.stubEnv('PATH', `${directory}${delimiter}${path}`);
      const setVersion = (version: string) => writeFileSync(join(folder, 'version'), `${version} ${own}`);
      setVersion('old');
      writeFileSync(
        join(folder, 'Dockerfile'),
        `FROM ${image} AS first\nCOPY version /\nFROM ${image}\nCOPY --from=first /version /\n`,
      );
      const code = 'console.log(fs.readFileSync("/version", "utf8")); import("/server.mjs")';
      const app = { ...node, image: own, build: '.', entrypoint: ['/usr/local/bin/node', '-e', code] };
      write({ version: '3.8', services: { app } }, { file: 'compose.yaml', project: own, join: true });
      const untagged = async () => {
        const all = await engine.listImages({ filters: { dangling: ['true'] } });
        const base = (await engine.getImage(image).inspect()).Id;
        return all
          .filter(({ ParentId }) => ParentId === base)
          .map(({ Id }) => Id)
          .sort();
      };
      cleanUps.push(async () => {
        for (const name of [own, ...(await untagged())]) await engine.getImage(name).remove();
      });
      await up();
      const { Id: before } = await engine.getImage(own).inspect();
      const stages = await untagged();

      await (await start()).stop();
      expect(notices.join()).toMatch(/^joining.*with a prefix.*already running$/);
      setVersion('new');
      const joined = await start();
      expect(notices.join()).toContain(
        `'app' may be out of date: ${join(folder, 'version')} changed after its image was built`,
      );
      expect(joined.notes!()).toEqual([expect.stringContaining("'app' may be out of date")]);
      expect(joined.programs!().tested).toEqual([{ name: 'app', digest: before }]);
      await joined.stop();

      write({ version: '3.8', services: { app } }, { file: 'other.yaml', project: own, join: true });
      copyFileSync(join(folder, 'compose.yaml'), join(folder, 'other.yaml'));
      const copy = await start();
      expect(notices.join()).toContain(`not joining the running Compose project '${own}'`);
      await expect.poll(() => logOf('app1'), slowly).toContain(`new ${own}`);
      expect(copy.programs!().tested).toEqual([
        { name: 'app', digest: (await containersOf(startedName()))[0]!.ImageID },
      ]);
      await copy.stop();
      expect(await resourcesOf(startedName())).toEqual([]);
      writeFileSync(
        join(folder, 'Dockerfile'),
        `FROM ${image}\nCOPY version /\nRUN ["/usr/local/bin/node", "/missing"]\n`,
      );
      await expect(start()).rejects.toThrow('Compose could not start the project');
      expect([(await engine.getImage(own).inspect()).Id, await untagged()]).toEqual([before, stages]);
      expect(await containersOf(own)).toMatchObject([{ State: 'running' }]);
    },
  );
});

test('refuses a copy whose fixed subnet is taken, until the project is down', async () => {
  const subnet = `10.213.${randomBytes(1).readUInt8()}.0/24`;
  write(
    { services: { store: node }, networks: { default: { ipam: { config: [{ subnet }] } } } },
    { file: 'compose.yaml', project: own },
  );
  await up();
  await expect(start()).rejects.toThrow(/fixed subnet .* overlaps .*'docker compose down', or set compose\.join/);
  expect(await resourcesOf(startedName())).toEqual([]);
  await cleanUps.pop()!();
  await serves(await start(), 'store1');
});

test('shows the log of a service that exits while another waits for it', async () => {
  const program = '/usr/local/bin/node';
  const migrate = { image, entrypoint: [program, '-e', 'console.error("no such table"); process.exit(7)'] };
  const store = { ...node, depends_on: { migrate: { condition: 'service_completed_successfully' } } };
  write({ services: { store, migrate } });
  await expect(start()).rejects.toThrow(/could not start .*'migrate' exited with code 7; .*no such table/s);
  expect(await resourcesOf(startedName())).toEqual([]);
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
