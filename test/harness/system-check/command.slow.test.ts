import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { faultline } from '../../support/command-line.ts';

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
