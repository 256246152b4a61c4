import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, test } from 'vitest';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import { whyNotReady } from '../../../harness/client/why-not-ready.ts';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { VirtualTime } from '../../support/virtual-time.ts';
import { bound } from '../../system-under-test/plug-in/bound.ts';

const server = createServer(({ url }, response) => response.writeHead(401).end(`no access to ${url}`));
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };

function reasonFor(system: System, node = 'n1') {
  const transport = new HttpTransport(() => endpoint, {}, system.connections);
  return whyNotReady({ system, node, endpoint, transport, time: new VirtualTime() });
}

test('a rejected status request is quoted without its secrets', async () => {
  const file = `name: it\nsummary: s\nsecrets: [KEY]\nstatus: { request: { path: '/{{secrets.KEY}}' } }`;
  expect(await reasonFor(bound(file, { KEY: 'k'.repeat(300) }))).toBe(
    'the status request got HTTP 401 no access to /***',
  );
});

test('so is the rejected request of a role', async () => {
  const file =
    'name: it\nsummary: s\nclientsUse: app\nroles: { app: { command: [app], ready: { request: { path: /up } } } }';
  expect(await reasonFor(bound(file), 'app1')).toBe("the request of 'ready' got HTTP 401 no access to /up");
});

const refuse = () => Promise.reject(new Error('wrong password'));

test.each([
  ['no connection: wrong password', { connect: refuse }],
  ['failed: wrong password', { status: refuse }],
  ["'status' did not return true", { status: () => false }],
])('a client in TypeScript reports: %s', async (reason, parts) => {
  const system = defineSystem({ name: 'it', start: () => ['it'], connect: () => ({}), operations: {}, ...parts });
  expect(await reasonFor(system as unknown as System)).toContain(reason);
});

test('a role without HTTPS is told why its request uses it', async () => {
  const file =
    'name: it\nsummary: s\nclientsUse: app\nroles: { app: { command: [app], ready: { request: { path: /up } } } }';
  const secure = { ...endpoint, tls: {} };
  const transport = new HttpTransport(() => secure);
  const unready = { system: bound(file), node: 'app1', endpoint: secure, transport, time: new VirtualTime() };
  expect(await whyNotReady(unready)).toMatch(/'ready' got no response; it uses HTTPS because of the field 'tls'/);
});
