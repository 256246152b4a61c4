import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { proposeCompose, resolveCompose, withComposeRoles } from '../../../harness/config/compose-project.ts';
import { UsageError } from '../../../harness/support/errors.ts';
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

function systemWith(services: object, more: ComposeProject = {}): System {
  writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ services }));
  return { ...systems['raft-kv']!, compose: { file: 'compose.yaml', folder, ...more } };
}

const resolved = (services: object, more?: ComposeProject) => resolveCompose(systemWith(services, more), {});
const served = { ports: ['127.0.0.1::80/tcp'] };

function running(states: Record<string, string>, directory = folder): void {
  const containers = Object.entries(states).map(([service, Status]) => ({
    State: { Status, ExitCode: 0 },
    HostConfig: { PortBindings: service === 'init' ? {} : { '80/tcp': [] } },
    Config: {
      Labels: {
        'com.docker.compose.service': service,
        'com.docker.compose.container-number': '1',
        'com.docker.compose.project.working_dir': directory,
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
  const [isReady, bootstrap] = [async () => true, async () => undefined];
  const topology = topologyOf({ web: {}, orderDb: { isReady, bootstrap } }, 'web');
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
  [{}, { file: undefined, project: 'gone' }, "'gone' is not running"],
])('rejects %j with %j', (services, more, message) => {
  const attempt = () => resolved(services, more);
  expect(attempt).toThrow(UsageError);
  expect(attempt).toThrow(message);
});

test('joins only a project that is wholly running from the same directory', () => {
  const services = { n1: served, n2: served, init: {} };
  running({ n1: 'running', n2: 'running', init: 'exited' });
  expect(resolved(services)).toMatchObject({ call: undefined, nodes: [{ name: 'n1' }, { name: 'n2' }] });
  running({ n1: 'running', n2: 'exited', init: 'exited' });
  expect(() => resolved(services)).toThrow('only partly running; not running: n2 (exited)');
  running({ n1: 'running' }, tmpdir());
  expect(resolved({ n1: served }).call).toBeDefined();
});

test('reports that Compose is missing', () => {
  rmSync(join(folder, 'docker'));
  expect(() => resolved({})).toThrow('found neither: install Docker Compose');
});
