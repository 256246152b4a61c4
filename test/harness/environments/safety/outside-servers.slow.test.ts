/** Roles that use a Redis outside the run, on a port and a path that do not reveal what it is. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../../../harness/environments/network/free-ports.ts';
import { acceptsConnections } from '../../../../harness/environments/processes/node-process.ts';
import { faultline } from '../../../support/command-line.ts';
import { needs } from '../../../system-under-test/plug-in/need-program.ts';
import { scratchDirectory, startRoles } from './start-roles.ts';

const db = { service: 'redis' };
const patiently = { timeout: 60_000 };
let port: number;
let directory: string;

async function serve(program: string, argumentsFor: (port: number) => string[]): Promise<number> {
  const [free] = await freePorts(1);
  const server = execa(program, argumentsFor(free!), { cwd: directory, reject: false });
  onTestFinished(() => void server.kill('SIGKILL'));
  await expect.poll(() => acceptsConnections({ host: '127.0.0.1', port: free! }), patiently).toBe(true);
  return free!;
}

beforeEach(async (context) => {
  context.skip(process.platform !== 'linux', 'needs /proc');
  needs('redis-server')(context);
  directory = scratchDirectory(onTestFinished);
  const socket = join(directory, 'socket');
  port = await serve('redis-server', (free) => ['--bind', '127.0.0.1', '--port', `${free}`, '--unixsocket', socket]);
});

const connectTo = (to: number): string => `net.connect(${to}, '127.0.0.1').on('error', () => {})`;

function startMigration(program: string, fields = {}) {
  const command = ['sh', '-c', '"$@"; exit', 'sh', process.execPath, '-e', program];
  const migrate = { once: true, dependsOn: ['db'], start: () => ({ command }) };
  return startRoles(onTestFinished, { db, migrate }, '', fields);
}

const redis = async (...words: string[]): Promise<string> =>
  (await execa('redis-cli', ['-p', `${port}`, ...words])).stdout;
const flushing = (target: string): string =>
  `net.connect(${target}).on('error', () => {}).end('FLUSHALL\\r\\n').resume()`;

describe.each(['on', 'off'])('with namespaces %s', (namespaces) => {
  beforeEach(() => {
    vi.stubEnv('FAULTLINE_NAMESPACES', namespaces);
    return () => void vi.unstubAllEnvs();
  });

  test.for(['TCP', 'a Unix socket'])(
    'a migration reaches another server over %s only with the printed line',
    async (way) => {
      const path = join(directory, 'socket');
      const [address, target] = way === 'TCP' ? [`127.0.0.1:${port}`, `${port}, '127.0.0.1'`] : [path, `'${path}'`];
      await redis('set', 'customer', 'Alice');
      const { message } = await startMigration(flushing(target)).catch((error) => error);
      expect(message).toContain(`role 'migrate' was stopped before it connected to the Redis server at ${address},`);
      expect(message).toContain(`allowServers: ['${address}']`);
      expect(await redis('get', 'customer')).toBe('Alice');
      await startMigration(flushing(target), { allowServers: [address] });
      expect(await redis('get', 'customer')).toBe('');
    },
  );
});

test('allows the server of a role, and lists those of allowServers that were used', async () => {
  const other = await serve(process.execPath, (free) => ['-e', `net.createServer().listen(${free}, '127.0.0.1')`]);
  const roles = { db, shared: { address: `127.0.0.1:${port}` } };
  const allowServers = [`localhost:${other}`, '127.0.0.1:1'];
  const { running } = await startRoles(onTestFinished, roles, `${connectTo(port)}; ${connectTo(other)}`, {
    allowServers,
  });
  await expect.poll(() => running.traffic!.outsideServers!(), patiently).toEqual([`127.0.0.1:${other}`]);
  expect(running.infrastructureError()).toBeUndefined();
});

test('a refused datagram is only noted', async () => {
  const receive = (free: number) =>
    `dgram.createSocket('udp4').bind(${free}, '127.0.0.1', () => net.createServer().listen(${free}, '127.0.0.1'))`;
  const other = await serve(process.execPath, (free) => ['-e', receive(free)]);
  const { running } = await startRoles(
    onTestFinished,
    {},
    `dgram.createSocket('udp4').send('x', ${other}, '127.0.0.1', () => {})`,
  );
  await expect
    .poll(() => running.notes!(), patiently)
    .toEqual([expect.stringContaining(`kept from 127.0.0.1:${other},`)]);
  expect(running.infrastructureError()).toBeUndefined();
});

test('a cluster in namespaces is stopped too', async () => {
  const program = `${flushing(`${port}, '127.0.0.1'`)}; http.createServer((_, response) => response.end()).listen(process.argv[1])`;
  const read = { request: { path: '/' }, answers: [{ when: 'status = 200', ok: 'null' }] };
  const start = { command: [process.execPath, '-e', program, '{{clientPort}}'], nodes: 2 };
  const file = join(directory, 'cluster.yaml');
  writeFileSync(file, JSON.stringify({ name: 'cluster', summary: 'strays', start, operations: { read, write: read } }));
  await redis('set', 'customer', 'Alice');
  const flags = [
    '--workload',
    'register',
    '--nemesis',
    'none',
    '--time-limit',
    '1h',
    '--store',
    join(directory, 'store'),
  ];
  const { code, stdout, stderr } = await faultline('run', '--system', file, ...flags);
  expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain(`allowServers: ['127.0.0.1:${port}']`);
  expect([2, 3]).toContain(code);
  expect(await redis('get', 'customer')).toBe('Alice');
});

test('without the tracer, a system with a database needs consent', async () => {
  vi.stubEnv('FAULTLINE_TRACER', 'off');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startMigration('')).rejects.toThrow('set FAULTLINE_ALLOW_OUTSIDE=all');
  vi.stubEnv('FAULTLINE_ALLOW_OUTSIDE', 'all');
  const { running } = await startMigration('');
  expect(running.notes!()).toContainEqual(expect.stringContaining('not kept from other servers'));
});

test.for([
  ['run', '--nemesis', 'none', '--time-limit', '1h'],
  ['race', '--from-requests'],
])('%s ends when a request uses another server', async (words) => {
  const program = `const own = net.connect(process.env.DB, '127.0.0.1').resume();
    http.createServer((request, response) => {
      if (request.method === 'POST') ${connectTo(port)};
      response.end();
    }).listen(process.env.PORT, '127.0.0.1')`;
  const environment = { PORT: '{{clientPort}}', DB: '{{services.db.port}}' };
  const system = {
    name: 'stray',
    summary: 'ignores its database',
    roles: { db, app: { dependsOn: ['db'], command: [process.execPath, '-e', program], environment } },
    clientsUse: 'app',
    requests: { add: { method: 'POST', path: '/' } },
    invariants: { serves: { request: { path: '/' }, holds: 'status = 200' } },
  };
  const file = join(directory, 'stray.yaml');
  writeFileSync(file, JSON.stringify(system));
  const { code, stdout, stderr } = await faultline(...words, '--system', file, '--store', join(directory, 'store'));
  expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain(
    `role 'app' was stopped before it connected to the Redis server at 127.0.0.1:${port}`,
  );
  expect([2, 3]).toContain(code);
});
