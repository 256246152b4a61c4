import { once } from 'node:events';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';

const store = temporaryStore();
const down = join(store.path, 'down');
const expelled = join(store.path, 'expelled');
const values = new Map<string, unknown>();
const steps: { path: string | undefined; body: unknown }[] = [];

/** A register store whose hooks are files. After a restart, it serves nothing until it has rejoined. */
const server = createServer(async (request, response) => {
  if (existsSync(down)) return request.socket.destroy();
  const body = (await json(request).catch(() => ({}))) as { key: string; value: unknown };
  if (request.url === '/started' || request.url === '/rejoin') steps.push({ path: request.url, body });
  if (request.url === '/rejoin') rmSync(expelled, { force: true });
  if (['/read', '/write'].includes(request.url!) && existsSync(expelled)) return response.writeHead(503).end();
  if (request.url === '/write') values.set(body.key, body.value);
  return response.end(JSON.stringify({ value: values.get(body.key) ?? null }));
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
afterAll(() => {
  server.close();
  store.remove();
});

function run(body: object) {
  const system = join(store.path, 'expelling.json');
  const post = (path: string, sent: object) => ({ method: 'POST', path, body: sent });
  const file = {
    name: 'expelling',
    summary: 'needs an operator after a restart',
    external: {
      urls: [`http://${address}`],
      hooks: { kill: 'touch down expelled', start: 'rm -f down', pause: 'false', resume: 'true' },
    },
    status: { request: { path: '/status' } },
    afterStart: [post('/started', body)],
    repair: [post('/rejoin', body)],
    operations: {
      read: { request: post('/read', { key: '{{key}}' }), answers: [{ when: 'status = 200', ok: 'body.value' }] },
      write: {
        request: post('/write', { key: '{{key}}', value: '{{value}}' }),
        answers: [{ when: 'status = 200', ok: true }],
      },
    },
  };
  writeFileSync(system, JSON.stringify(file, null, 2));
  const load = ['--workload', 'register', '--nemesis', 'kill', '--seed', '1', '--rate', '50', '--time-limit', '6s'];
  return faultline('run', '--json', '--system', system, '--environment', 'external', ...load, '--store', store.path);
}

test('the steps of nodes that were already running get their names, and the repair brings them back', async () => {
  const { stdout, stderr } = await run({ members: '{{[nodes.name]}}', peer: '{{peer}}' });
  expect(stdout, stderr).not.toBe('');
  const { verdict, why } = JSON.parse(stdout);
  expect(verdict, why).toBe('pass');
  expect(new Set(steps.map(({ path }) => path))).toEqual(new Set(['/started', '/rejoin']));
  for (const { body } of steps) expect(body).toEqual({ members: ['n1'], peer: address });
});

test('a step that needs the further addresses of such nodes is refused before any fault', async () => {
  const { stdout, stderr } = await run({ members: '{{[nodes.addresses.raft]}}' });
  expect(stdout).toBe('');
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain("in the environment external, the nodes have no 'addresses'");
});
