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
