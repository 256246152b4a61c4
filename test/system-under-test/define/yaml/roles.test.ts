import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { sendOnce } from '../../../../harness/client/send-once.ts';
import type { NodeLaunch } from '../../../../system-under-test/contract/nodes.ts';
import { bound } from '../../plug-in/bound.ts';

/** The role `app` is on line 4, and `roles` starts on line 5. */
const file = (roles: string, rest = 'clientsUse: app\n'): string =>
  `name: it\nsummary: s\nroles:\n  app: { command: [app] }\n${roles}\n${rest}`;

test('a role starts with the addresses of its dependencies and of its own peers', async () => {
  const { topology, processes, linkProbe, health } = bound(
    file(
      `  cache:
    { count: 2, dependsOn: [db], ports: 2, peers: true, user: nobody, environment: { DB: '{{addresses.db[1]}}' },
      command: [cache, '{{peerPort}}', '{{nodes.peer}}'] }
  db: { count: 2, command: [db] }`,
      'clientsUse: app\ninstall: make\nreadyWithin: 2m\n',
    ),
  );
  expect(topology!.roles).toMatchObject([
    { nodes: ['app1'] },
    { nodes: ['db1', 'db2'] },
    { nodes: ['cache1', 'cache2'], hasPeers: true, user: 'nobody' },
  ]);
  expect(health.roles!.db!(new Map())).toEqual(['db1', 'db2']);
  expect(linkProbe?.('').isEchoed).toBe(true);
  expect(processes).toMatchObject({ install: 'make', readyWithinMs: 120_000, furtherPorts: ['peer'] });
  const launch = {
    id: 'cache1',
    dataDirectory: '/data',
    ports: { peer: 7 },
    dependencies: { db: ['h:1', 'h:2'] },
    addresses: { cache1: { peer: 'h:3' }, cache2: { peer: 'h:4' } },
  } as unknown as NodeLaunch;
  expect(await processes!.command(launch)).toEqual({
    program: 'cache',
    arguments: ['7', 'h:3', 'h:4'],
    environment: { DB: 'h:2' },
  });
});

test('an address may be a secret, which an error does not show', async () => {
  const source = file("  db: { address: '{{secrets.DB}}' }", 'clientsUse: app\nsecrets: [DB]\n');
  const endpointFor = (DB: string) => bound(source, { DB }).topology!.roles[1]!.endpoint!();
  expect(await endpointFor('127.0.0.1:5432')).toEqual({ host: '127.0.0.1', port: 5432 });
  await expect(endpointFor('pg://me:sesame@127.0.0.1:5432')).rejects.toThrow(
    /^it\.yaml:5:9: expected host:port(?!.*sesame)/,
  );
});

test('ready evaluates its condition with the options of the run, and omits the top-level headers', async () => {
  const server = createServer(({ url, headers }, response) => response.end(JSON.stringify({ url, headers })));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const system = bound(
    file(
      `  db:
    command: [db]
    ready: { request: { path: '/{{options.n}}' }, when: 'body.url = "/2" and $not($exists(body.headers.token))' }`,
      "clientsUse: app\nheaders: { token: t }\noptions: { n: { summary: s, default: '1' } }\n",
    ),
  );
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const isReady = (n: string) => system.configured!({ n }).topology!.roles[1]!.isReady!('db1', endpoint, sendOnce);
  expect([await isReady('1'), await isReady('2')]).toEqual([false, true]);
});

test.each([
  [file("  db: { dependsOn: [ap], command: ['{{addresses.app[0]}}'] }"), /:5:9: .*expected one of app, db, got 'ap'/],
  [file("  db: { command: ['{{addresses.app[0]}}'] }"), /:5:19: .*unknown name 'addresses\.app'/],
  [file('  db: { dependsOn: [db], command: [db] }'), /:5:9: .*cannot depend on itself/],
  [file('  db: {}'), /:5:3: .*either 'command' or 'address'/],
  [file("  db: { address: 'h:1', command: [db] }"), /:5:25: .*does not start/],
  [file('  db: { address: nowhere }'), /:5:9: .*expected host:port/],
  [file('  db: { ready: { request: { path: / } }, ports: 0, command: [db] }'), /:5:9: .*without a port/],
  [file('', 'clientsUse: db\n'), /:6:1: field 'clientsUse': .*\(app\), got "db"/],
  [file('', 'clientsUse: app\nstart: { command: [it] }\n'), /:7:1: field 'start': .*combined with 'roles'/],
  ['name: it\nsummary: s\ninstall: make\n', /:3:1: .*use 'start\.install'/],
  ['name: it\nsummary: s\njobs: { effects: once }\n', /:3:9: .*"exactly-once"/],
])('an error has its location: %j', (source, message) => {
  expect(() => bound(source)).toThrow(message);
});

test('addresses remains available as the name of a value that is passed to the next request', () => {
  const steps =
    "[{ request: { path: / }, answers: [next: { addresses: body }] }, request: { path: '/{{addresses.a}}' }]";
  expect(bound(`name: it\nsummary: s\noperations:\n  read: ${steps}\n`).operations).toHaveProperty('read');
});
