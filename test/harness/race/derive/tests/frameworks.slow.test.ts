import { once } from 'node:events';
import { cpSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { withHooks } from '../../../../../harness/race/derive/tests/environment.ts';
import { HookServer } from '../../../../../harness/race/derive/tests/hook-server.ts';
import type { Recorder } from '../../../../../harness/race/derive/tests/recorder.ts';
import { root } from '../../../../../harness/support/installation.ts';
import { temporaryStore } from '../../../../support/command-line.ts';

const directory = temporaryStore();
afterAll(directory.remove);
cpSync(join(import.meta.dirname, 'frameworks'), directory.path, { recursive: true });
const run = execa({ cwd: directory.path, shell: true });
const isInstalled = async (command: string) => process.env.CI || !(await run(command, { reject: false })).failed;

async function listen() {
  const reported: object[] = [];
  const failure = new AbortController();
  const beginInProcess: Recorder['beginInProcess'] = async (test, _, context, environment) => (request, response) => {
    const bodies = `${request.body} ${response?.body}`.replaceAll(/\s/g, '');
    const cookie = response?.headers['set-cookie']?.[0]?.split(';')[0];
    reported.push({
      test,
      hasContext: context !== undefined,
      variable: environment?.SET_BY_TESTS,
      exchange: `${request.method} ${request.path} ${response?.status} ${cookie} ${bodies}`,
    });
  };
  const server = new HookServer({ beginInProcess, failure } as Recorder);
  onTestFinished(() => server.close());
  writeFileSync(server.logPath, '');
  return { socket: await server.listen(), log: server.logPath, reported, failure };
}

async function expectReports(command: string, tests: readonly string[], hasContext = true) {
  const { socket, log, reported } = await listen();
  await run(command, { env: withHooks(command, {}, { socket, log }) });
  const exchange = 'POST /orders?page=2 201 session=1 {"sent":1}{"got":1}';
  expect(reported).toEqual(tests.map((test) => ({ test, hasContext, variable: 'yes', exchange })));
}

test.for([
  ['unittest', 'clients.Clients.'],
  ['pytest', 'clients.py::Clients::'],
])('Django, FastAPI and Flask are recorded under %s', async ([runner, prefix], context) => {
  context.skip(!(await isInstalled('/usr/bin/python3 -c "import django, flask, fastapi, httpx, pytest"')));
  const tests = ['django', 'fastapi', 'flask'].map((name) => `${prefix}test_${name}`);
  await expectReports(`/usr/bin/python3 -m ${runner} clients.py`, tests);
});

test('Rack::Test is recorded', async (context) => {
  context.skip(!(await isInstalled('ruby -rrack/test -e 0')));
  await expectReports('ruby rack_test.rb', ['rack_test.rb:6'], false);
});

test("a mistake in a user's hook is named", async () => {
  const { socket, failure } = await listen();
  connect(socket).end('{"method":"POST","url":"/","headers":[]}\n').resume();
  await once(failure.signal, 'abort');
  expect(failure.signal.reason.message).toMatch(/first line that a hook sent is invalid: .*path/);
});

describe('with packages from npm', () => {
  beforeAll(async () => {
    const nest = '@nestjs/core@11 @nestjs/common@11 @nestjs/platform-express@11';
    await run(
      `npm install --prefix . --ignore-scripts --no-audit supertest@7 express@5 fastify@5 hono@4 jest@30 mocha@11 ${nest}`,
    );
  }, 600_000);

  const names = ['supertest', 'nest', 'fastify', 'hono'];
  const inModule = "import * as hono from 'hono'; import clients from './clients.cjs';";
  const inScript = "const hono = require('hono'), clients = require('./clients.cjs');";
  test.each([
    ['node --test', 'a.test.mjs', `${inModule} import { it } from 'node:test';`],
    ['npx mocha --timeout 0', 'b.test.cjs', inScript],
    ['node --experimental-vm-modules node_modules/jest/bin/jest.js --testTimeout 60000', 'c.test.js', inScript],
    [`"${root}/node_modules/.bin/vitest" run --globals --testTimeout 0`, 'd.test.mjs', inModule],
  ])('each client is recorded by %s', async (runner, file, imports) => {
    const tests = names.map((name) => `it('${name}', () => clients.${name}(hono));`);
    writeFileSync(join(directory.path, file), [imports, ...tests].join('\n'));
    await expectReports(
      `${runner} ${file}`,
      names.map((name) => `${file} > ${name}`),
    );
  });
});
