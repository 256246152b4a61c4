import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { faultline } from '../../../support/command-line.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const server = `
const data = new Map();
require('node:http').createServer(async (request, response) => {
  if (request.method === 'PUT') data.set(request.url, Buffer.concat(await request.toArray()));
  response.end(data.get(request.url) ?? 'null');
}).listen(process.argv[2], '127.0.0.1');`;

const config = `
import { defineConfig, defineSystem } from 'faultline';
const store = defineSystem({
  name: 'store',
  nodes: 1,
  start: ({ port }) => [process.execPath, 'server.cjs', port],
  connect: ({ host, port }) => 'http://' + host + ':' + port + '/',
  status: async (url) => (await fetch(url)).ok,
  operations: {
    read: async (url, { key }) => (await fetch(url + key)).json(),
    write: (url, { key, value }) => fetch(url + key, { method: 'PUT', body: JSON.stringify(value) }),
  },
});
export default defineConfig({ systems: ['lab.yaml', store] });`;

test('the systems of a config are checked, and the JSON lists what was not tried', async () => {
  writeFileSync(join(directory, 'server.cjs'), server);
  writeFileSync(join(directory, 'lab.yaml'), 'name: lab\nsummary: s\nexternal: { urls: [http://127.0.0.1:1] }\n');
  writeFileSync(join(directory, 'stores.ts'), config);
  vi.stubEnv('FAULTLINE_TRACER', 'off');
  const { code, stdout } = await faultline('system', 'check', join(directory, 'stores.ts'), '--json');
  const { mistakes, systems } = JSON.parse(stdout);
  const [lab, store] = systems;
  expect(lab.checks).toMatchObject([{ result: 'not-tried', message: expect.stringContaining('no start command') }]);
  expect(store.checks).toContainEqual({ check: 'an unwritten key reads as null', result: 'ok' });
  expect(store.promises).toMatchObject([
    { promise: 'reads see the latest write', state: 'not tested', why: 'by the workload register' },
    { promise: 'nodes do not crash', state: 'not tested' },
  ]);
  expect(store.notTried).toMatchObject([
    { kind: 'guarantee', names: expect.arrayContaining(['compare-and-set', 'transactions']) },
    { kind: 'fault', names: ['partition', 'link', 'faults at the leader', 'membership'] },
    { kind: 'fault', names: expect.arrayContaining(['clock', 'power']), reason: expect.stringContaining('tracer') },
  ]);
  expect(store.notTried[0].names).not.toContain('registers');
  expect([mistakes, code]).toEqual([0, 0]);
});

const shardServer = `
const [port, node, configDirectory, exits] = process.argv.slice(2);
require('node:fs').writeFileSync(configDirectory + '/pid', String(process.pid));
if (exits === node) {
  console.error('W0104 19:37:36.437318 dial.go:7] error while dialing, will retry');
  console.error('F0104 19:37:36.437319 filer.go:12] cannot listen on the socket');
  setTimeout(() => process.exit(255), 500);
}
require('node:http').createServer((request, response) => {
  response.statusCode = exits === 'none' ? 200 : 503;
  response.end('null');
}).listen(port, '127.0.0.1');`;

/** The check of readiness of a system in which every node leads. */
async function startOfShards(exits: string, group: string) {
  writeFileSync(join(directory, 'shard.cjs'), shardServer);
  const file = {
    name: 'shards',
    summary: 'every node leads',
    start: { command: [process.execPath, 'shard.cjs', '{{clientPort}}', '{{node}}', '{{configDirectory}}', exits] },
    status: { request: { path: '/' }, leads: 'true', group },
    operations: {
      write: {
        request: { method: 'PUT', path: '/{{key}}', body: '{{value}}' },
        answers: [{ when: 'status = 200', ok: true }],
      },
      read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    },
  };
  writeFileSync(join(directory, 'shards.yaml'), JSON.stringify(file));
  const { stdout } = await faultline('system', 'check', join(directory, 'shards.yaml'), '--json');
  return JSON.parse(stdout).systems[0].checks[2];
}

test('several leaders are a mistake only within one group', async () => {
  expect(await startOfShards('none', 'node')).toMatchObject({ result: 'ok' });
  expect(await startOfShards('none', 'node = "n1"')).toMatchObject({
    message: expect.stringContaining('n2 and n3 are all leaders'),
  });
});

test('a node that exits before it is ready is reported with its fatal line', async () => {
  const { message } = await startOfShards('n2', 'node');
  expect(message).toMatch(/n2 terminated with .*255.*cannot listen on the socket/s);
  expect(message).not.toContain('will retry');
});

test('the setup goes to the role that clients use, although another role has the leader', async () => {
  const roles = `
name: roles
summary: a leader behind the nodes that clients use
roles:
  db:
    count: 3
    command: [node, server.cjs, '{{clientPort}}']
    status: { request: { path: / }, leads: node = "db1" }
  app:
    dependsOn: [db]
    command: [node, server.cjs, '{{clientPort}}']
clientsUse: app
status: { request: { path: / } }
setup: [{ method: PUT, path: /a, text: '1' }]
operations:
  read: { request: { path: '/{{key}}' }, answers: [{ when: status = 200, ok: body }] }
  write: { request: { method: PUT, path: '/{{key}}', text: '{{$json(value)}}' }, answers: [{ when: status = 200, ok: true }] }
`;
  const readOnly =
    "require('node:http').createServer((request, response) => { if (request.method === 'PUT') response.statusCode = 404; response.end('null'); }).listen(process.argv[2], '127.0.0.1');";
  writeFileSync(join(directory, 'server.cjs'), server);
  writeFileSync(join(directory, 'read-only.cjs'), readOnly);
  writeFileSync(join(directory, 'roles.yaml'), roles.replace('server.cjs', 'read-only.cjs'));
  vi.stubEnv('FAULTLINE_TRACER', 'off');
  const { stdout } = await faultline('system', 'check', join(directory, 'roles.yaml'));
  expect(stdout).toMatch(/ok +the setup, if any, succeeds/);
  expect(stdout).toContain('db1 leads in its role');
});
