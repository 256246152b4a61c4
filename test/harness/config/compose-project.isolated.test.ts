import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { proposeCompose, resolveCompose, withComposeRoles } from '../../../harness/config/compose-project.ts';
import { faultSettingsFor } from '../../../harness/config/fault-settings.ts';
import { plan } from '../../../harness/run/plan.ts';
import { UsageError } from '../../../harness/support/errors.ts';
import { parseLinkScope } from '../../../nemesis/faults/link-scope.ts';
import { systems } from '../../../system-under-test/catalogue.ts';
import type { ComposeProject } from '../../../system-under-test/contract/existing-cluster.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { topologyOf } from '../../../system-under-test/define/roles.ts';

let folder: string;

/** Prints the Compose file as it is, and the containers in `containers.json`. */
const docker = `#!/bin/sh
cd "\${0%/*}"
case "$*" in
  *config) echo "$FAULTLINE_OPTION_READ_MODE $*" > call; /bin/cat compose.yaml ;;
  ps*) [ ! -f containers.json ] || echo abc ;;
  container*) /bin/cat containers.json ;;
esac`;

beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'faultline-test-')), 'My.Shop');
  mkdirSync(folder);
  writeFileSync(join(folder, 'docker'), docker, { mode: 0o755 });
  vi.stubEnv('PATH', folder);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(join(folder, '..'), { recursive: true });
});

function systemWith(services: object, more: ComposeProject = {}, resources = {}): System {
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services, ...resources }));
  return { ...systems['raft-kv']!, compose: { file: 'compose.yaml', folder, ...more } };
}

const resolved = (services: object, more?: ComposeProject) => resolveCompose(systemWith(services, more), {});
const served = { ports: ['127.0.0.1::80/tcp'] };

function running(states: Record<string, string>, directory = folder, files = 'compose.yaml'): void {
  const containers = Object.entries(states).map(([service, Status]) => ({
    State: { Status, ExitCode: 0 },
    HostConfig: { PortBindings: service === 'init' ? {} : { '80/tcp': [] } },
    Mounts: [{ Name: 'orders', Source: '/var/orders', RW: true }],
    Config: {
      Labels: {
        'com.docker.compose.service': service,
        'com.docker.compose.container-number': '1',
        'com.docker.compose.project.working_dir': directory,
        'com.docker.compose.project.config_files': files,
      },
    },
  }));
  writeFileSync(join(folder, 'containers.json'), JSON.stringify(containers));
}

const shop = {
  web: {
    ports: [{ target: 80, published: '8080' }, '53:53/udp'],
    deploy: { replicas: 2 },
    environment: { PASSWORD: 'hunter2' },
    depends_on: { migrate: { condition: 'service_completed_successfully' } },
  },
  migrate: { depends_on: ['order-db'] },
  'order-db': { ports: [5432] },
  'etcd-10': { depends_on: ['etcd2'] },
  etcd2: {},
  leader: {},
  seed: { restart: 'no' },
  debug: { profiles: ['debug'] },
};

test('turns services into roles and nodes, and keeps no secret', () => {
  const compose = resolved(shop, { clientsUse: 'web' });
  expect(compose.project).toBe('myshop');
  expect(compose.nodes.map(({ name, port }) => `${name} ${port ?? '-'}`).join(', ')).toBe(
    'etcd2 -, etcd10 -, leaderService1 -, orderDb1 5432, web1 80, web2 80',
  );
  expect(compose.roles.map(({ dependsOn }) => dependsOn)).toEqual([[], [], [], ['orderDb']]);
  expect(JSON.stringify(compose)).not.toContain('hunter2');
  expect(proposeCompose(join(folder, 'compose.yaml'))).toMatchObject({ clientsUse: 'web', port: 80 });
});

test('passes options and profiles to Compose', () => {
  const system = systemWith({ n1: served, n2: { ...served, profiles: ['big'] } }, { profiles: ['big'] });
  expect(resolveCompose(system, { 'read-mode': 'stale' }).nodes).toHaveLength(2);
  expect(readFileSync(join(folder, 'call'), 'utf8')).toMatch(/^stale compose --file=.* --profile=big config/);
});

test('keeps the hooks and clientsUse of roles with the same name', () => {
  const isReady = async () => true;
  const bootstrap = async () => undefined;
  const declared = topologyOf({ web: {}, orderDb: {} }, 'web');
  const topology = { ...declared, roles: [declared.roles[0]!, { ...declared.roles[1]!, isReady, bootstrap }] };
  const system = { ...systemWith(shop), topology };
  const { roles, clientsUse } = withComposeRoles(system, resolveCompose(system, {})).topology!;
  expect(clientsUse).toBe('web');
  expect(roles.find(({ name }) => name === 'orderDb')).toMatchObject({ isReady, bootstrap });
});

test.each<[object, ComposeProject, string]>([
  [{ store: served }, { services: ['stroe'] }, "unknown Compose service 'stroe': did you mean 'store'?"],
  [{ store: {} }, {}, "expected the service 'store' to publish one TCP port, found none"],
  [{ store: { ports: ['80-81'] } }, {}, 'found 80, 81: set compose.port'],
  [{ a: served, b: {} }, {}, 'several roles (a, b): set compose.clientsUse'],
  [{ store: { ...served, scale: 10 } }, {}, 'expected 1 to 9 nodes'],
  [{ 'a-b': served, a_b: {} }, {}, "would both become the role 'aB'"],
  [{ a: { ...served, volumes: ['/var/run/docker.sock:/s'] } }, {}, "add '/var/run/docker.sock' to compose.share"],
  [{ a: { ...served, volumes_from: ['container:db:rw'] } }, {}, "add 'db' to compose.share"],
  [{}, { file: undefined, project: 'gone' }, "'gone' is not running"],
])('rejects %j with %j', (services, more, message) => {
  const attempt = () => resolved(services, more);
  expect(attempt).toThrow(UsageError);
  expect(attempt).toThrow(message);
});

test('leaves a running project alone, unless the system asks to join it or names no file', () => {
  running({ n1: 'running' });
  for (const project of [undefined, 'myshop'])
    expect(resolved({ n1: served }, { project })).toMatchObject({ call: {}, whyNotJoined: 'compose.join is not set' });
  expect(resolved({}, { file: undefined, project: 'myshop' }).call).toBeUndefined();
});

test('joins only a project that is wholly running from the same directory', () => {
  const services = { n1: served, n2: served, init: {} };
  running({ n1: 'running', n2: 'running', init: 'exited' });
  expect(resolved(services, { join: true })).toMatchObject({
    call: undefined,
    nodes: [{ name: 'n1' }, { name: 'n2' }],
  });
  running({ n1: 'running', n2: 'exited', init: 'exited' });
  expect(() => resolved(services, { join: true })).toThrow('only partly running; not running: n2 (exited)');
  running({ n1: 'running' }, tmpdir());
  expect(resolved({ n1: served }, { join: true }).call).toBeDefined();
});

test.each([
  ['compose.yaml', true],
  ['deploy/compose.yaml', true],
  ['../compose.yaml', true],
  ['FOLDER/compose.yaml', true],
  ['FOLDER/other.yaml', false],
  ['compose.yaml,other.yaml', false],
])('a project that was started from %s is joined: %s', (files, isJoined) => {
  writeFileSync(join(folder, 'other.yaml'), '');
  running({ n1: 'running' }, folder, files.replace('FOLDER', folder));
  for (const project of [undefined, 'myshop'])
    expect(resolved({ n1: served }, { project, join: true }).call === undefined).toBe(isJoined);
});

test('refuses a copy that could reach the running project', () => {
  running({ n1: 'running' });
  const resolve = (service: object, share: string[] = []) =>
    resolveCompose(
      systemWith({ n1: { ...served, ...service } }, { share }, { volumes: { data: { name: 'orders' } } }),
      {},
    );
  expect(resolve({ volumes: ['data:/data'] }).call).toBeDefined();
  expect(() => resolve({ volumes: ['data:/data'] }, ['data'])).toThrow(
    "'n1' mounts the volume 'orders': stop the project",
  );
  expect(() => resolve({ volumes: ['/var/orders:/data'] }, ['/var'])).toThrow("'n1' mounts /var/orders");
  expect(() => resolve({ network_mode: 'host' })).toThrow("'n1' uses the host's network");
  expect(() => resolve({ environment: { DB: 'host.docker.internal' } })).toThrow('outside the project in DB');
});

test.each<[object, object, string | undefined]>([
  [{}, {}, undefined],
  [{ volumes: ['/cache', 'data:/data:rw'] }, { volumes: { data: null } }, undefined],
  [{ volumes: ['data:/data'] }, { name: 'copy', volumes: { data: { name: 'copy_data' } } }, undefined],
  [{ volumes: ['FOLDER:/app:ro', 'FOLDER/compose.yaml:/app.yaml:rw', 'FOLDER:/etc/nginx'] }, {}, undefined],
  [{ environment: { DB: 'postgres://me:secret@app:5432/shop', HOME_PAGE: 'https://example.com' } }, {}, undefined],
  [{ volumes: ['FOLDER:/data:rw'] }, {}, "without ':ro'"],
  [{ volumes: [{ type: 'bind', source: 'FOLDER/missing', target: '/data' }] }, {}, "missing without ':ro'"],
  [{ volumes: ['data:/data'] }, { volumes: { data: { external: true } } }, undefined],
  [{ volumes: ['shared:/data'] }, { volumes: { shared: { external: true } } }, "the volume 'shared'"],
  [{ volumes: ['data:/data'] }, { volumes: { data: { driver_opts: { o: 'bind', device: '/srv' } } } }, 'mounts /srv'],
  [{}, { networks: { default: { name: 'office' } } }, undefined],
  [{}, { networks: { default: { name: 'shared' } } }, "the network 'shared'"],
  [{ environment: { DB: 'postgres://me:secret@db.example.com/shop' } }, {}, 'outside the project in DB'],
])('the keys in a copy with %j and %j get a prefix because of: %s', (service, resources, reason) => {
  systemWith(
    { app: { ...served, ...JSON.parse(JSON.stringify(service).replaceAll('FOLDER', folder)) } },
    {},
    resources,
  );
  const { compose, reference } = planned({ share: ['shared'] });
  expect(compose!.olderData).toEqual(reason && expect.stringContaining(reason));
  expect(reference.scope === '').toBe(reason === undefined);
  expect(JSON.stringify(compose)).not.toContain('secret');
});

test('prefixKeys gives the keys in a copy a prefix', () => {
  systemWith({ app: served });
  const { compose, reference } = planned({ prefixKeys: true });
  expect(compose!.olderData).toBe('compose.prefixKeys is set');
  expect(reference.scope).toBeTruthy();
});

function planned(more = {}) {
  const operation = { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'null' }] };
  const operations = { read: operation, write: operation };
  const definition = { name: 'shop', summary: 'a test', compose: { file: 'compose.yaml', ...more }, operations };
  writeFileSync(join(folder, 'system.yaml'), JSON.stringify(definition));
  return plan({
    system: join(folder, 'system.yaml'),
    workload: 'register',
    nemesis: 'none',
    environment: 'compose',
    nodes: 1,
    concurrency: '1n',
    rate: 10,
    timeLimit: '1s',
    seed: 1,
    bugs: [],
    options: {},
  });
}

test('faults accept the names of services with digits', () => {
  const services = { neo4j: {}, 'api-v1': served, 'api-v2': { scale: 2 }, 'node1-db': {}, 'node2-db': {}, s3: {} };
  const plain = systemWith(services, { clientsUse: 'api-v1' });
  const compose = resolveCompose(plain, {});
  const system = withComposeRoles(plain, compose);
  const nodes = compose.nodes.map(({ name }) => name);
  expect(nodes).toEqual(['apiV1', 'apiV2_1', 'apiV2_2', 'neo4j1', 'node1Db1', 'node2Db1', 's3']);
  const { groups } = faultSettingsFor(system, nodes);
  const nodesOf = (service: string) => compose.nodes.filter((node) => node.service === service).map(({ name }) => name);
  const links = nodes.flatMap((from) => nodes.map((to) => ({ from, to })));
  for (const a of Object.keys(services)) {
    expect(system.health.roles![a]?.(new Map()) ?? groups![a]).toEqual(nodesOf(a));
    for (const b of Object.keys(services).filter((other) => other !== a)) {
      const chosen = links.filter(parseLinkScope(`${a}-${b}`, groups!)!.includes);
      expect(new Set(chosen.map(({ from }) => from))).toEqual(new Set([...nodesOf(a), ...nodesOf(b)]));
    }
  }
  expect(system.health.roles!.neoJ!(new Map())).toEqual(['neo4j1']);
  expect(parseLinkScope('neoJ-s3', groups!)!.includes({ from: 's3', to: 'neo4j1' })).toBe(true);
  for (const name of ['nodeDb', 'neo4j-', 'api-v3', 's3-neo4j-api-v1'])
    expect(parseLinkScope(name, groups!)).toBeUndefined();
});

test('reports that Compose is missing', () => {
  rmSync(join(folder, 'docker'));
  expect(() => resolved({})).toThrow('found neither: install Docker Compose');
});
