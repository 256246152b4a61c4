/** Roles that use a Redis outside the run, on a port and a path that do not reveal what it is. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../../../harness/network/free-ports.ts';
import { acceptsConnections } from '../../../../harness/processes/node-process.ts';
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

function startMigration(program: string, environment = {}) {
  const command = ['sh', '-c', '"$@"; exit', 'sh', process.execPath, '-e', program];
  const migrate = { once: true, dependsOn: ['db'], start: () => ({ command, environment }) };
  return startRoles(onTestFinished, { db, migrate });
}

test('stops a migration that connects to another database server', async () => {
  await expect(startMigration(connectTo(port))).rejects.toThrow(
    `role 'migrate' connected to the Redis server at 127.0.0.1:${port}`,
  );
});

test('also over a Unix socket', async (context) => {
  context.skip((await execa('ss', ['--version'], { reject: false })).failed, 'needs ss (iproute2)');
  const path = join(directory, 'socket');
  await expect(startMigration(`net.connect('${path}')`)).rejects.toThrow(`the Redis server at ${path}`);
});

test('does not start a role whose environment names another server', async () => {
  const url = `redis://:hidden@127.0.0.1:${port}`;
  const trace = join(directory, 'started');
  const program = `fs.writeFileSync('${trace}', '')`;
  await expect(startMigration(program, { CACHE: url })).rejects.toThrow(
    `CACHE names the Redis server at 127.0.0.1:${port},`,
  );
  vi.stubEnv('DATABASE_URL', url);
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startMigration(program)).rejects.toThrow('the inherited DATABASE_URL names');
  expect(existsSync(trace)).toBe(false);
  const { running } = await startMigration(program, { DATABASE_URL: '' });
  expect(running.notes!()).toContainEqual(expect.stringContaining("role 'migrate' never connected to 'db'"));
});

test('allows a declared server, and lists one that is no database', async () => {
  const other = await serve(process.execPath, (free) => [
    '-e',
    `process.title = 'search'; net.createServer().listen(${free}, '127.0.0.1')`,
  ]);
  const roles = { db, shared: { address: `127.0.0.1:${port}` } };
  const { running } = await startRoles(onTestFinished, roles, `${connectTo(port)}; ${connectTo(other)}`);
  await expect.poll(() => running.outsideServers!(), patiently).toEqual([`127.0.0.1:${other} (search)`]);
  expect(running.infrastructureError()).toBeUndefined();
});

test('only notes the database of a system without services', async () => {
  const { running } = await startRoles(onTestFinished, {}, connectTo(port));
  await expect.poll(() => running.notes!(), patiently).toEqual([expect.stringContaining(`127.0.0.1:${port}`)]);
  expect(running.infrastructureError()).toBeUndefined();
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
    `role 'app' connected to the Redis server at 127.0.0.1:${port}`,
  );
  expect([2, 3]).toContain(code);
});
