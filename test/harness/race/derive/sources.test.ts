import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { readHar } from '../../../../harness/race/derive/har.ts';
import { RecordingProxy } from '../../../../harness/race/derive/recording-proxy.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

function saved(content: string | Buffer) {
  const path = join(store.path, 'recording.har');
  writeFileSync(path, content);
  return path;
}

const entry = (second: number, method: string, url: string, request = {}, content = {}) => ({
  startedDateTime: `2026-01-01T00:00:0${second}Z`,
  ...{ request: { method, url, ...request }, response: { status: 200, content } },
});
const headers = Object.entries({ ':path': '/b', Cookie: 'old=1', Origin: 'https://shop.test' }).map(
  ([name, value]) => ({ name, value }),
);
const entries = [
  entry(2, 'POST', 'https://shop.test/b?c=1', {
    headers,
    postData: { mimeType: 'application/x-www-form-urlencoded', params: [{ name: 'a', value: 'é' }] },
  }),
  entry(1, 'GET', 'https://shop.test/a', {}, { text: btoa('{"id":7}'), encoding: 'base64' }),
  entry(3, 'GET', 'https://shop.test/app.js', {}, { mimeType: 'text/javascript' }),
  entry(4, 'POST', 'https://shop.test/upload', { headers: [{ name: 'Content-Length', value: '9' }] }),
  entry(5, 'GET', 'https://fonts.test/'),
  entry(6, 'GET', 'data:,'),
];
const har = (entries: object[]) => JSON.stringify({ log: { entries } }, null, 1);

test.each(['utf8', 'utf16le'] as const)("a HAR file in %s yields the application's requests in order", (encoding) => {
  const { exchanges, leftOut, notes } = readHar(saved(Buffer.from(`\ufeff${har(entries)}`, encoding)), undefined);
  expect(exchanges.map(({ request }) => request)).toEqual([
    { method: 'GET', path: '/a', headers: {} },
    {
      method: 'POST',
      path: '/b?c=1',
      text: 'a=%C3%A9',
      headers: { origin: '/', 'content-type': 'application/x-www-form-urlencoded' },
    },
  ]);
  expect(exchanges[0]!.response.body).toEqual({ id: 7 });
  expect(leftOut).toEqual([{ method: 'POST', path: '/upload', why: 'its body is missing' }]);
  expect(notes).toEqual(['left out 1 request to origins other than https://shop.test']);
});

test.each([
  ['is not a HAR file: not JSON', har(entries).slice(0, 90)],
  ['log.entries[0].request', har([{}])],
  ['has no HTTP requests', har([])],
  ['one of https://shop.test, https://metrics.test', har([...entries, entry(7, 'POST', 'https://metrics.test/')])],
])('a HAR file is refused with "%s"', (message, text) => {
  expect(() => readHar(saved(text), undefined)).toThrow(message);
});

test('the proxy records requests, keeps links on itself, and passes on what it cannot record', async () => {
  const server = createServer(({ url, headers: { host, origin } }, response) => {
    if (url === '/events') response.setHeader('content-type', 'text/event-stream').write('data: 1\n\n');
    else if (url === '/broken') response.destroy();
    else
      response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify([`http://${host}`, origin === `http://${host}`]));
  });
  new WebSocketServer({ server }).on('connection', (socket) => socket.send('hello'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = new RecordingProxy(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => proxy.close().then(() => server.close().closeAllConnections()));
  const origin = await proxy.listen();
  await fetch(`${origin}/events`);
  expect(String((await once(new WebSocket(`${origin}/socket`), 'message'))[0])).toBe('hello');
  await expect(fetch(`${origin}/broken`)).rejects.toThrow();
  await fetch(`${origin}/upload`, { method: 'PUT', body: Uint8Array.of(0xff) });
  expect(await (await fetch(`${origin}/a`, { method: 'DELETE', body: 'x', headers: { origin } })).json()).toEqual([
    origin,
    true,
  ]);
  expect(proxy.recording.exchanges).toMatchObject([{ request: { path: '/a', text: 'x', headers: { origin: '/' } } }]);
  expect(proxy.recording.leftOut.map(({ path }) => path).sort()).toEqual(['/broken', '/events', '/socket', '/upload']);
});
