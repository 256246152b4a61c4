import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { startOfContainer } from '../../../../harness/environments/compose/container-start.ts';
import { liveDirectoryOf } from '../../../../harness/environments/processes/live-registry.ts';
import { readLive } from '../../../../harness/environments/processes/read-live.ts';
import { Redactor } from '../../../../harness/run/recording/redactor.ts';
import { ExchangeLog } from '../../../../harness/run/violation/exchange-log.ts';
import { dataLimitBytes, HeldData } from '../../../../harness/run/violation/held-data.ts';
import { loggingPowerLosses } from '../../../../harness/run/violation/power-log.ts';
import type { PowerLoss } from '../../../../harness/store/violation-record.ts';
import type { Cluster } from '../../../../nemesis/cluster.ts';

const exchange = { node: 'n1', method: 'GET', origin: 'http://n1', path: '/', headers: {}, status: 200, response: '' };

test('requests are found in any order of completion, and the oldest are discarded at the limit', () => {
  const log = new ExchangeLog(20_000);
  const sentBy = (operation: number) => [{ ...exchange, path: `/${operation}`, response: 'a\nb' }];
  for (let operation = 1; operation <= 10_000; operation++) log.add(operation, sentBy(operation));
  log.add(0, sentBy(0));
  const last = log.discardedUpTo!;
  expect(log.of(last)).toEqual([]);
  for (const operation of [0, last + 1, 10_000]) expect(log.of(operation)).toEqual(sentBy(operation));
});

test('data is kept up to the limit, the involved nodes first, and the rest is deleted', async () => {
  const store = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const data = new HeldData(store, 100);
  for (const [node, bytes] of Object.entries({ n1: 60, n2: 30, n3: 60 })) {
    mkdirSync(join(store, node, 'wal'), { recursive: true });
    writeFileSync(join(store, node, 'wal/1'), Buffer.alloc(bytes));
    data.hold(node, join(store, node));
  }
  const [registered] = readLive(liveDirectoryOf(store)).flatMap((file) => (file.kind === 'run' ? [file.run] : []));
  expect((await data.keep(store, ['n3'])).directories).toEqual([
    { node: 'n3', bytes: 60, isKept: true },
    { node: 'n1', bytes: 60, isKept: false },
    { node: 'n2', bytes: 30, isKept: true },
  ]);
  expect(existsSync(registered!.dataDirectory!)).toBe(true);
  data.release();
  expect(readdirSync(join(store, '.data'))).toEqual(['n2', 'n3']);
  expect(existsSync(registered!.dataDirectory!)).toBe(false);
  expect(readLive(liveDirectoryOf(store))).toEqual([]);
});

test('a copy from containers skips what is too large, and survives errors and a container that hangs', async () => {
  const store = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const data = new HeldData(store, 100, 1000);
  onTestFinished(data.release);
  const archive = (node: string, bytes: number | undefined, next: () => Promise<Buffer>) => ({
    node,
    bytes,
    path: '/var/db',
    async *read() {
      yield Buffer.alloc(10);
      yield await next();
    },
  });
  await data.copy(async () => [
    archive('large', 101, () => Promise.reject(new Error('must not be read'))),
    archive('small', 30, async () => Buffer.alloc(20)),
    archive('unmeasured', undefined, async () => Buffer.alloc(61)),
    archive('broken', 1, () => Promise.reject(new Error('no such container'))),
    archive('stuck', 1, () => new Promise(() => undefined)),
  ]);
  expect(await data.keep(store, [])).toEqual({
    limitBytes: 100,
    directories: [
      { node: 'small', bytes: 30, isKept: true },
      { node: 'large', bytes: 101, isKept: false },
    ],
    problem: [
      'unmeasured: /var/db exceeds the limit, FAULTLINE_KEEP_DATA_MB',
      'broken: no such container',
      'copying from the containers was stopped after 1 s',
    ].join('; '),
  });
  expect(readdirSync(join(store, '.data'), { recursive: true })).toEqual(['small', 'small/var%2Fdb.tar']);
});

test('the limit is a number of megabytes', () => {
  expect([dataLimitBytes(''), dataLimitBytes('0'), dataLimitBytes('2')]).toEqual([256e6, 0, 2e6]);
  expect(() => dataLimitBytes('2GB')).toThrow("expected a whole number of megabytes, got '2GB'");
});

test('a power loss lists what it discarded, and counts the rest', async () => {
  const discarded = Array.from({ length: 23 }, (_, at) => ({ what: `write ${at}`, bytes: 1 }));
  const cluster = { power: { cut: async () => ({ changes: 23, syncs: 0, discarded }) } } as unknown as Cluster;
  const losses: PowerLoss[] = [];
  await loggingPowerLosses(cluster, { nowNs: () => 5 }, losses).power!.cut('n2');
  const listed = discarded.slice(0, 20).map(({ what }) => what);
  expect(losses).toEqual([{ atNs: 5, node: 'n2', discarded: listed, omitted: 3 }]);
});

test("a container's credentials are hidden by their names, and a short one hides no other word", () => {
  const inspection = {
    Path: 'postgres',
    Args: ['--password', 'p4ss', '--api-key=k3y', '--token-file', '/run/token', '--auth', '--port', '1'],
    Config: { Image: 'postgres:16', Env: ['PG_PASSWORD=postgres', 'URL=amqp://me:pw@host/?a=b'] },
    Mounts: [{ Destination: '/data' }],
  } as Docker.ContainerInspectInfo;
  const files = { '/a.yaml': 'port: 1\nauth:\n  password: plain\ntoken = "quoted"\n' };
  expect(new Redactor({}).start({ ...startOfContainer('db', inspection), files })).toEqual({
    node: 'db',
    words: ['postgres', '--password', '***', '--api-key=***', '--token-file', '/run/token', '--auth', '--port', '1'],
    environment: { PG_PASSWORD: '***', URL: 'amqp://me:***@host/?a=b' },
    files: { '/a.yaml': 'port: 1\nauth:\n  password: ***\ntoken = ***\n' },
    image: 'postgres:16',
    mounts: ['/data'],
  });
});

test('an issued credential is hidden wherever it appears later, but a fencing token is not', () => {
  const secrets = new Redactor({});
  const { response } = secrets.exchange({ ...exchange, response: '{"accessToken":"abcdefghijklmnop","token":1234}' });
  expect(response).toBe('{"accessToken":"***","token":1234}');
  expect(secrets.text('got abcdefghijklmnop')).toBe('got ***');
});
