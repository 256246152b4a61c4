import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { platformObstacle } from '../../../../../harness/environments/tracer/build.ts';
import { exitCodes } from '../../../../../harness/support/exit-codes.ts';
import { bundledMain, launcher } from '../../../../support/command-line.ts';
import { canRun } from '../race/suite/installed.ts';
import { groups } from '../race/suite/suite.ts';
import { type Files, projectWith } from './projects.ts';

const packages = join(import.meta.dirname, '../../../../../node_modules');
const hasPython = !execaSync('python3', ['-c', 'import sqlite3'], { reject: false }).failed;
const hasNodeSqlite = !execaSync('node', ['-e', "require('node:sqlite')"], { reject: false }).failed;

function project(files: Files, content: object = {}) {
  const cwd = projectWith({ 'package.json': JSON.stringify({ main: 'server.js', ...content }), ...files });
  const faultline = (args: string[], env = {}) =>
    execa(process.execPath, [bundledMain ?? launcher, ...args], { cwd, env, reject: false, all: true });
  return { cwd, faultline, draft: () => readFileSync(join(cwd, 'faultline.yaml'), 'utf8') };
}

const serving = (onRequest = '') => `require('node:http')
  .createServer(async (request, response) => { ${onRequest}; response.end(); })
  .listen(process.env.PORT, '127.0.0.1');`;

/** Stands for a server of the developer. Neither its program nor its port shows that it is a database. */
async function outsideServer(server: Server = createServer((socket) => socket.destroy()), path?: string) {
  const onConnection = vi.fn();
  server.on('connection', onConnection);
  await once(path === undefined ? server.listen(0, '127.0.0.1') : server.listen(path), 'listening');
  onTestFinished(() => void server.close());
  return { onConnection, port: (server.address() as AddressInfo).port };
}

const withPg = (code: string): Files => ({ 'server.js': `const pg = require('${packages}/pg');\n${code}` });

describe.runIf(platformObstacle() === undefined)('the trial start', () => {
  test.runIf(canRun(groups.traps!))('shows the database that a function takes from variables', async () => {
    const { cwd, faultline, draft } = project(
      withPg(`const { DB_HOST, DB_PORT, DB_USER, DB_PASSWORD, DB_NAME } = process.env;
        const address = () =>
          'postgresql://' + DB_USER + ':' + DB_PASSWORD + '@' + DB_HOST + ':' + DB_PORT + '/' + DB_NAME;
        const pool = new pg.Pool({ connectionString: address() }).on('error', () => {});
        ${serving("await pool.query('select 1')")}`),
      { dependencies: { pg: '8' } },
    );
    expect((await faultline(['init', 'first.yaml'])).stdout).toContain('packages are not installed');
    symlinkSync(packages, join(cwd, 'node_modules'));
    expect((await faultline(['init'])).stdout).toContain("Trial start: app connected to the run's db (postgres);");
    expect(draft()).not.toMatch(/UNSAFE|FILL-IN/);
  });

  test('stops a worker before a server on another port sees it', async () => {
    const { port, onConnection } = await outsideServer();
    const { faultline } = project({
      // It never becomes ready, so the trial lasts until the worker has connected.
      'server.js': 'setInterval(() => {}, 1000);',
      'worker.js': `new (require('${packages}/pg').Client)({ host: '127.0.0.1', port: ${port} }).connect();`,
    });
    const { stdout, exitCode } = await faultline(['init']);
    expect(stdout).toContain(`the trial blocked connections to 127.0.0.1:${port}`);
    expect(exitCode).toBe(exitCodes.pass);
    expect(onConnection).not.toHaveBeenCalled();
  });

  test('stops a migration before a Unix socket sees it', async () => {
    const { cwd, faultline } = project(
      {
        'server.js': serving(),
        'migrate.js': `new (require('${packages}/pg').Client)({ host: __dirname, port: 5432 }).connect();`,
      },
      { scripts: { migrate: 'node migrate.js' } },
    );
    const { onConnection } = await outsideServer(undefined, join(cwd, '.s.PGSQL.5432'));
    const { stdout } = await faultline(['init']);
    expect(stdout).toContain(`role 'migrate' was stopped before it connected to the PostgreSQL server at ${cwd}`);
    expect(onConnection).not.toHaveBeenCalled();
  });

  const inNode = (file: string): Files => ({
    'server.js': `new (require('node:sqlite').DatabaseSync)('${file}').exec('pragma busy_timeout = 20000; create table if not exists b (a)');\n${serving()}`,
  });
  const servingInPython = `import http.server, sys
if sys.argv[1] == 'runserver':
    http.server.HTTPServer(('127.0.0.1', int(sys.argv[-1].split(':')[1])), http.server.SimpleHTTPRequestHandler).serve_forever()`;
  const inPython = (file: string): Files => ({
    'manage.py': `import sqlite3\nsqlite3.connect('${file}').execute('create table if not exists b (a)')\n${servingInPython}`,
  });

  test.runIf(hasPython && hasNodeSqlite).each([
    ['data', inNode],
    ['new', inPython],
  ])('discards a change to the SQLite file %s', async (file, application) => {
    const { cwd, faultline } = project(application(file));
    const create =
      "import sqlite3; sqlite3.connect('data').executescript('pragma journal_mode=wal; create table a (a)')";
    await execa('python3', ['-c', create], { cwd });
    const names = readdirSync(cwd);
    const bytes = readFileSync(join(cwd, 'data'));
    const { stdout } = await faultline(['init']);
    expect(stdout).toContain(`the trial discarded changes to ${join(cwd, file)}`);
    expect(readdirSync(cwd).filter((name) => !names.includes(name))).toEqual(['faultline.yaml']);
    expect(readFileSync(join(cwd, 'data'))).toEqual(bytes);
  });

  test('does not happen without the tracer, and a file with a database does not start', async () => {
    const { faultline, draft } = project({ 'server.js': serving(), '.env.example': 'REDIS_URL=' });
    await faultline(['init', 'guarded.yaml', '--no-trial']);
    const env = { FAULTLINE_TRACER: 'off' };
    expect((await faultline(['init'], env)).stdout).toContain('No trial start: the commands cannot be guarded');
    expect(draft()).toMatch(/UNSAFE: the guard needs the tracer.*guard: true.*command: \[FILL-IN\]/s);
    expect((await faultline(['system', 'check', 'guarded.yaml'], env)).all).toContain('databases needs the tracer');
  });

  test.runIf(canRun(groups.redis!))(
    'leaves a guard that holds at a request, and lets an allowed server be',
    async () => {
      const database = await outsideServer();
      const api = await outsideServer(createHttpServer((_, response) => response.end()));
      const { cwd, faultline } = project({
        ...withPg(
          serving(`if (request.method === 'POST') {
          await fetch('http://127.0.0.1:${api.port}/');
          await new pg.Client({ host: '127.0.0.1', port: ${database.port} }).connect().catch(() => {});
        }`),
        ),
        '.env.example': 'REDIS_URL=',
      });
      writeFileSync(join(cwd, 'send.mjs'), "await fetch(process.env.BASE_URL + '/a', { method: 'POST' });");
      await faultline(['init', '--no-trial']);
      appendFileSync(join(cwd, 'faultline.yaml'), `allowServers: ['127.0.0.1:${api.port}']\n`);
      const { all, exitCode } = await faultline(['race', '--record', 'node send.mjs']);
      expect(all).toContain(`role 'app' was stopped before it connected to the server at 127.0.0.1:${database.port}`);
      expect(exitCode).toBe(exitCodes.undecided);
      expect(database.onConnection).not.toHaveBeenCalled();
      expect(api.onConnection).toHaveBeenCalled();
      const tests = await faultline(['race', '--record', 'touch test.sqlite']);
      expect(tests.all).toContain('the command was stopped before it changed the database file test.sqlite');
      expect(readdirSync(cwd)).not.toContain('test.sqlite');
    },
  );
});
