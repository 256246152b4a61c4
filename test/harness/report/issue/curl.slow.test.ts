import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, test } from 'vitest';
import { exchangeOf } from '../../../../harness/client/exchange.ts';
import { HttpTransport } from '../../../../harness/client/http-transport.ts';
import { exchangeText } from '../../../../harness/report/issue/requests.ts';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import { needs } from '../../../system-under-test/plug-in/need-program.ts';

const received: object[] = [];
const server = createServer(async (request, response) => {
  const { accept: _accept, 'user-agent': _agent, connection: _connection, ...headers } = request.headers;
  received.push({ method: request.method, url: request.url, headers, body: await buffer(request) });
  response.end('first line\nexit 1\rexit 2');
});
const addressOf = () => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, base: '/base' });
const transport = new HttpTransport(addressOf, { 'x-default': 'one' });

beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
afterAll(async () => {
  await transport.close();
  server.close();
});

test.for<HttpRequest>([
  { method: 'GET', path: '/a?b=1&c=$d' },
  { method: 'GET', path: '/a/../b[1-2]{c,d}#e', headers: { 'X-Empty': '', 'X-Quoted': `it's "$HOME"` } },
  { method: 'HEAD', path: '/' },
  { method: 'GET', path: '/', body: { query: "it's `id` $(id) \\ é" } },
  { method: 'POST', path: '/', text: '@file\nsecond line\n', withoutDefaultType: true },
  { method: 'PUT', path: '/', text: '--part\r\n100%s \\n é\0' },
  { method: 'PUT', path: '/', text: '\xff\x001', encoding: 'latin1' },
  { method: 'DELETE', path: '/' },
])('curl sends what the client sent: %j', async (request, context) => {
  needs('curl')(context);
  const reply = await transport.send('n1', request, { timeoutMs: 30_000 });
  const script = exchangeText({ ...exchangeOf('n1', transport.describe('n1', request)!, reply), responseHeaders: {} });
  await promisify(execFile)('sh', ['-c', script], { env: { PATH: process.env.PATH } });
  const [ofClient, ...ofCurl] = received.splice(0);
  context.expect(ofCurl).toEqual([ofClient]);
});
