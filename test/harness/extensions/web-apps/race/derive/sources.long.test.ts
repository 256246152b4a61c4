import { once } from 'node:events';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { readHar } from '../../../../../../harness/extensions/web-apps/race/derive/record/har.ts';
import { RecordingProxy } from '../../../../../../harness/extensions/web-apps/race/derive/record/recording-proxy.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

function saved(content: string | Buffer) {
  const path = join(store.path, 'recording.har');
  writeFileSync(path, content);
  return path;
}

const entry = (second: number, method: string, url: string, request = {}, content = {}) => ({
  startedDateTime: `2026-01-01T00:00:0${second}Z`,
  request: { method, url, ...request },
  response: { status: 200, content },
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

test('attachments are read, but only inside the directory of the HAR file', () => {
  const directory = join(store.path, 'export');
  const outside = join(store.path, 'export.json');
  mkdirSync(directory);
  for (const path of [outside, join(directory, 'a.json')]) writeFileSync(path, '{"id":7}');
  symlinkSync(outside, join(directory, 'link.json'));
  const attached = ['a.json', '../export.json', outside, 'link.json', 'absent.json'].map((_file) =>
    entry(1, 'POST', 'https://shop.test/', { postData: { text: '', _file } }, { _file }),
  );
  writeFileSync(join(directory, 'a.har'), har(attached));
  const { exchanges, leftOut, notes } = readHar(join(directory, 'a.har'), undefined);
  expect(exchanges).toMatchObject([{ request: { text: '{"id":7}' }, response: { body: { id: 7 } } }]);
  expect(leftOut).toHaveLength(4);
  expect(notes).toEqual([
    expect.stringContaining('8 attachments of the HAR file, first ../export.json: expected a file inside'),
    expect.stringContaining('has no cookies'),
  ]);
  expect(() => readHar(join(directory, 'a.zip'), undefined)).toThrow('is a zip archive; extract it');
});

test.each([
  ['more than 500 levels', '['.repeat(5000) + ']'.repeat(5000)],
  ['more than 2 MiB', 'a'.repeat(2 ** 21 + 1)],
])('a body of %s is left out, and the limit is named', (limit, text) => {
  const large = [
    entry(1, 'POST', 'https://shop.test/a', { postData: { text } }),
    entry(2, 'POST', 'https://shop.test/b', {}, { text }),
  ];
  const { exchanges, leftOut, notes } = readHar(saved(har(large)), undefined);
  expect(exchanges).toMatchObject([{ request: { path: '/b' } }]);
  expect(leftOut[0]!.why).toContain(limit);
  expect(notes[0]).toMatch(new RegExp(`^no value was carried from POST /b: .*${limit}`));
});

test('the proxy reads compressed responses, and passes on bodies beyond the limit', async () => {
  const server = createServer(async (request, response) => {
    if (request.url === '/echo') return void response.end(Buffer.concat(await request.toArray()));
    response.writeHead(200, { 'content-type': 'application/json', 'content-encoding': 'gzip' });
    response.end(gzipSync(JSON.stringify([request.url === '/link' ? `http://${request.headers.host}` : 7])));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = new RecordingProxy(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  onTestFinished(() => proxy.close().then(() => server.close().closeAllConnections()));
  const origin = await proxy.listen();
  expect(await (await fetch(`${origin}/id`)).json()).toEqual([7]);
  expect(await (await fetch(`${origin}/link`)).json()).toEqual([origin]);
  const body = Buffer.alloc(33 * 2 ** 20, 'abc');
  expect(body.equals(await (await fetch(`${origin}/echo`, { method: 'PUT', body })).bytes())).toBe(true);
  expect(proxy.recording.exchanges.map(({ response }) => response.body)).toEqual([[7], [origin]]);
  expect(proxy.recording.leftOut[0]!.why).toContain('more than 2 MiB');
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
