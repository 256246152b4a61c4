import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, expect, test } from 'vitest';
import { type DefinedOperations, defineSystem, didNotHappen } from '../../../harness/api/index.ts';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import type { RunningCluster } from '../../../harness/environments/cluster/environment.ts';
import { Trial } from '../../../harness/run/system-check/experiment.ts';
import { checkLostResponses } from '../../../harness/run/system-check/lost-responses.ts';
import { realTime } from '../../../harness/support/real-time.ts';
import { systemIn } from '../../../system-under-test/define/system-in.ts';

/** Counters and registers: `/key` reads, `/key?add=1` adds, `/key?set=1` writes. */
const values = new Map<string, number>();
const server = createServer((request, response) => {
  const { pathname, searchParams } = new URL(request.url!, 'http://server');
  const add = searchParams.get('add');
  const set = searchParams.get('set');
  if (add !== null) values.set(pathname, (values.get(pathname) ?? 0) + Number(add));
  if (set !== null) values.set(pathname, Number(set));
  response.end(String(values.get(pathname) ?? 0));
});
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
afterAll(() => void server.close());

type Send = (url: string) => Promise<number>;
const once: Send = async (url) => Number(await (await fetch(url)).text());
const again: Send = (url) => once(url).catch(() => once(url));
const impatient: Send = async (url) => (await Promise.race([once(url), pause(300)])) ?? once(url);
const sure: Send = (url) =>
  once(url).catch((error: Error) => {
    throw didNotHappen(error);
  });
/** Wrong because a server that refuses connections now may have received the request. */
const sureIfRefused: Send = (url) =>
  once(url).catch(async (error: Error) => {
    await once(new URL('/health', url).href).catch((refusal: Error) => {
      throw didNotHappen(refusal);
    });
    throw error;
  });

const counter = (send: Send): DefinedOperations<string> => ({
  'counter-add': (url, { key, delta }) => send(`${url}/${key}?add=${delta}`),
  'counter-read': (url, { key }) => once(`${url}/${key}`),
});

const register = (send: Send): DefinedOperations<string> => ({
  read: (url, { key }) => once(`${url}/${key}`),
  write: (url, { key, value }) => send(`${url}/${key}?set=${value}`),
});

let series = 0;

function examined(operations: DefinedOperations<string>): Promise<string | undefined> {
  const connect = ({ host, port }: { host: string; port: number }) => `http://${host}:${port}`;
  const system = systemIn(defineSystem({ name: 'counted', start: () => ['true'], connect, operations }));
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const running = {
    cluster: { nodes: ['n1'], leader: async () => undefined, addressOf: () => address },
    transport: () => new HttpTransport(() => address, {}, system.connections),
  } as unknown as RunningCluster;
  return checkLostResponses(
    new Trial({ system, running, series: String(series++), time: realTime() }),
    system,
    running,
  );
}

test('a client that sends once and reports an unknown outcome passes', async () => {
  expect(await examined(counter(once))).toBeUndefined();
});

test.each([
  ['after a broken connection', again, /the connection broke .* the counter-add took effect 2 times: .* retried it/],
  ['after a while', impatient, /no response arrived, and the counter-add took effect 2 times/],
])('a client that retries %s is detected', async (_, send, message) => {
  await expect(examined(counter(send))).rejects.toThrow(message);
});

test('a client that reports an unknown outcome as a failure is detected', async () => {
  await expect(examined(counter(sure))).rejects.toThrow(/the counter-add counts as failed, but took effect/);
});

test('a client that takes a dead server for proof of failure is detected', async () => {
  await expect(examined(counter(sureIfRefused))).rejects.toThrow(
    /the server died .* counts as failed, but took effect/,
  );
});

test('a retried write gets only a note, since the server may deduplicate it', async () => {
  expect(await examined(register(again))).toMatch(/the write succeeded: the client retried it/);
});
