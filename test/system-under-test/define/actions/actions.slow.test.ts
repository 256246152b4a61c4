import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaSync } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { defineSystem } from '../../../../harness/config/define-system.ts';
import { runHostCommand, withTlsFiles } from '../../../../harness/environments/processes/host-command.ts';
import type { OperatorContext } from '../../../../system-under-test/contract/operator.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import type { ActionDefinition } from '../../../../system-under-test/define/actions/definition.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

const base = { name: 'it', start: () => ['server'], connect: () => 0, operations: {}, directory: store.path };
const systemWith = (fields: object) => defineSystem({ ...base, ...fields }) as unknown as System;

const contextUntil = (stopped = new AbortController().signal): OperatorContext => ({
  node: 'n2',
  nodes: ['n2'],
  signal: stopped,
  http: async ({ path }) => ({ status: path === '/missing' ? 404 : 202, body: { path } }),
  connection: async () => ({ client: async () => 'client' }),
  operator: { addressOf: () => ({ host: '127.0.0.1', port: 7 }), run: runHostCommand, withTlsFiles, stopped },
});

const perform = (run: ActionDefinition, timeout = '30s', context = contextUntil()) =>
  systemWith({ admin: { a: { run, timeout } } }).admin!.a!.perform(context, 0);

test.each<[ActionDefinition, string]>([
  [{ command: ['echo', '{{node}}:{{port}}', '$HOME; *'] }, 'exit code 0: n2:7 $HOME; *'],
  [{ command: ['sh', '-c', 'echo $A'], environment: { A: '{{port}}' } }, 'exit code 0: 7'],
  [[{ command: ['echo', '{"id":18446744073709551615}'] }, { path: '/{{body.id}}' }], '/18446744073709551615'],
  [{ path: '/missing', succeeds: 'status = 404' }, 'HTTP 404'],
  [async ({ client, port }) => (await client()) === 'client' && port === 7, 'the function returned'],
])('%j succeeds', async (run, description) => {
  expect(await perform(run)).toContain(description);
});

test.each<[ActionDefinition, string]>([
  [[{ path: '/missing' }, { path: '/' }], 'admin.a.run on n2: expected HTTP 2xx, got HTTP 404'],
  [{ command: ['sh', '-c', 'echo no >&2; exit 3'] }, 'got exit code 3: no'],
  [{ command: ['./missing'] }, 'exit code 127'],
  [{ command: ['echo', 'ERR'], succeeds: '$contains(body, "OK")' }, 'got exit code 0: ERR'],
  [() => false, 'returned false'],
  [() => new Response('', { status: 500 }), 'status 500'],
  [() => Promise.reject(new Error('busy')), 'busy'],
])('%j fails', async (run, message) => {
  await expect(perform(run)).rejects.toThrow(message);
});

test.each<ActionDefinition>([{ command: ['sleep', '60'] }, () => new Promise(() => undefined)])('%j times out', (run) =>
  expect(perform(run, '20ms')).rejects.toThrow('within 20 ms'),
);

test.each(['exit', 'wait'])('a command that ends with %s leaves no child behind', async (ending) => {
  const stop = new AbortController();
  const script = `sleep 600 & echo $! >pid; mv pid ${ending}; ${ending}`;
  const action = perform({ command: ['sh', '-c', script] }, '30s', contextUntil(stop.signal)).catch(String);
  const path = join(store.path, ending);
  await expect.poll(() => existsSync(path), { timeout: 20_000 }).toBe(true);
  if (ending === 'wait') stop.abort(new Error('stopped'));
  expect(await action).toContain(ending === 'wait' ? 'stopped' : 'exit code 0');
  const state = () => execaSync('ps', ['-o', 'stat=', readFileSync(path, 'utf8').trim()], { reject: false }).stdout;
  await expect.poll(state, { timeout: 20_000 }).toMatch(/^(Z.*)?$/);
});

const run = { path: '/' };
const withRoles = { start: undefined, clientsUse: 'app', roles: { app: { command: ['a'] }, db: { command: ['b'] } } };

test('an action runs on the nodes of its role', () => {
  const { admin } = systemWith({ ...withRoles, admin: { a: { run }, b: { run, role: 'db' } } });
  expect(Object.values(admin!).map(({ userDefined }) => userDefined?.nodes)).toEqual([['app1'], ['db1']]);
});

test.each([
  [{ admin: {} }, 'admin: expected at least one action'],
  [{ admin: { a: { run: {} } } }, "admin.a.run.path: expected either 'path' or 'command'"],
  [{ admin: { a: { run: { ...run, command: ['x'] } } } }, "cannot be combined with 'command'"],
  [{ admin: { a: { run: { command: ['{{member}}'] } } } }, "unknown name 'member'"],
  [{ admin: { a: { run, role: 'db' } } }, "this field needs 'roles'"],
  [{ ...withRoles, admin: { a: { run, role: 'bd' } } }, "(app, db), got 'bd'"],
  [{ members: { add: run, remove: run } }, "expected either 'list' or 'request'"],
  [{ ...withRoles, members: { list: run, add: run, remove: run } }, "cannot be combined with 'roles'"],
])('%j is rejected', (fields, message) => {
  expect(() => systemWith(fields)).toThrow(message);
});
