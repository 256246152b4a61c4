import { once } from 'node:events';
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sendOnce } from '../../../harness/client/send-once.ts';
import type { HttpRequest } from '../../../system-under-test/contract/http.ts';
import type { Send } from '../../../system-under-test/contract/topology.ts';
import { parseBody } from '../../../system-under-test/define/mock/bodies.ts';
import { readJournal } from '../../../system-under-test/define/mock/journal.ts';
import { mockNotes, unrecordedCall } from '../../../system-under-test/define/mock/notes.ts';
import { callsReader } from '../../../system-under-test/define/mock/recorded-calls.ts';
import { type MockConfig, startMock } from '../../../system-under-test/define/mock/server.ts';

const host = '127.0.0.1';
const charge = {
  method: 'POST',
  path: '/users/:user/charges',
  status: 201,
  idempotencyKey: 'Idempotency-Key',
  body: { id: 'ch_{{call}}', user: '{{params.user}}', amount: '{{body.amount}}', mode: '{{query.mode}}' },
} as const;

async function portOf(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

async function start(given: Partial<MockConfig> = {}) {
  const directory = given.directory ?? mkdtempSync(join(tmpdir(), 'faultline-mock-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const config = { routes: { charge }, globals: {}, run: 'a', host, port: 0, addresses: {}, directory, ...given };
  const server = startMock(config, () => undefined);
  const endpoint = { host, port: await portOf(server) };
  const post = (request: Partial<HttpRequest> = {}) =>
    sendOnce(endpoint, { method: 'POST', path: '/users/a%20b/charges', ...request });
  const notes = () => mockNotes('payments', readJournal(directory));
  return { directory, endpoint, post, notes, stop: () => once(server.close(), 'close') };
}

test('an idempotency key makes one call, also concurrently and after a kill that tore the journal', async () => {
  const request = { path: '/users/a%20b/charges?mode=live', headers: { 'idempotency-key': 'k' }, body: { amount: 5 } };
  const response = { status: 201, body: { id: 'ch_1', user: 'a b', amount: 5, mode: 'live' } };
  const first = await start();
  expect(await Promise.all([first.post(request), first.post(request)])).toMatchObject([response, response]);
  await first.stop();
  appendFileSync(join(first.directory, 'journal.jsonl'), '{"kind":"ca');
  const second = await start({ directory: first.directory });
  expect(await second.post(request)).toMatchObject(response);
  expect((await second.post())!.body).toEqual({ id: 'ch_2', user: 'a b' });
  expect(await callsReader('payments')(second.endpoint, sendOnce)).toMatchObject([
    { route: 'charge', body: { amount: 5 }, response: response.body },
    { body: null },
  ]);
  expect(second.notes()).toEqual([]);
});

test('only new calls are fetched, and those of another run on the same port are dropped', async () => {
  const one = await start();
  const other = await start({ run: 'b' });
  const read = callsReader('payments');
  const fetched: number[] = [];
  const amountsAt = async ({ endpoint }: typeof one) => {
    const send: Send = async (_, request) => {
      const response = await sendOnce(endpoint, request);
      fetched.push((response!.body as { calls: [] }).calls.length);
      return response;
    };
    return (await read({ host, port: 1 }, send)).map(({ body }) => body);
  };
  await one.post({ body: 1 });
  expect(await amountsAt(one)).toEqual([1]);
  await one.post({ body: 2 });
  expect(await amountsAt(one)).toEqual([1, 2]);
  for (const body of [7, 8, 9]) await other.post({ body });
  expect(await amountsAt(other)).toEqual([7, 8, 9]);
  expect(fetched).toEqual([1, 1, 3]);
  await expect(read(one.endpoint, async () => undefined)).rejects.toThrow("mock 'payments' did not respond");
});

test('a request that matches no route, or whose template fails, is no call and is reported', async () => {
  const mock = await start({ routes: { charge: { ...charge, body: '{{body + 1}}' } } });
  expect(mock.notes()).toEqual([expect.stringContaining('received no request')]);
  expect(unrecordedCall('payments', [{ kind: 'unmatched', request: 'GET /health' }])).toBeUndefined();
  expect(await mock.post({ path: '/chrages?key=secret' })).toMatchObject({ status: 404 });
  expect(unrecordedCall('payments', readJournal(mock.directory))).toContain('no route for POST /chrages');
  expect(await mock.post({ body: 'text' })).toMatchObject({ status: 500 });
  expect(await callsReader('payments')(mock.endpoint, sendOnce)).toEqual([]);
  expect(mock.notes()).toEqual([
    expect.stringContaining("mock 'payments': 1 request matched no route and got a 404: POST /chrages."),
    expect.stringContaining("1 request got a 500: a template of 'charge' failed"),
  ]);
});

test('a webhook is retried until it gets a 2xx, also after a restart', async () => {
  let status = 404;
  const accepted: string[] = [];
  const app = createServer(async (request, response) => {
    const body = await text(request);
    if (status === 204) accepted.push(`${request.url} ${body}`);
    response.writeHead(status).end();
  });
  const webhook = { to: 'app', method: 'POST', path: '/hooks', body: { id: '{{response.id}}' } } as const;
  const config = {
    routes: { charge: { ...charge, webhook } },
    addresses: { app: [`${host}:${await portOf(app.listen(0, host))}`] },
  };
  const eventually = (check: () => void) => vi.waitFor(check, { timeout: 30_000, interval: 10 });
  const first = await start(config);
  await first.post();
  await eventually(() => expect(first.notes().join()).toContain("no webhook of 'charge': POST /hooks got HTTP 404"));
  await first.stop();
  const second = await start({ ...config, directory: first.directory });
  status = 204;
  await eventually(() => expect(second.notes()).toEqual([]));
  expect(new Set(accepted)).toEqual(new Set(['/hooks {"id":"ch_1"}']));
});

const form = 'application/x-www-form-urlencoded';

test.each([
  ['{"id":9007199254740993,"n":1.5}', 'application/json', { id: '9007199254740993', n: 1.5 }],
  [
    'a=1&m[order]=x+y&l[]=1&r=1&r=2&a[b]=2',
    form,
    { a: '1', m: { order: 'x y' }, l: ['1'], r: ['1', '2'], 'a[b]': '2' },
  ],
  ['constructor[name]=x', form, { constructor: { name: 'x' } }],
  ['{"a":1}', form, { a: 1 }],
  ['{"a"', 'application/json', '{"a"'],
])('parses the body %s', (body, type, parsed) => expect(parseBody(body, type)).toEqual(parsed));
