import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { preloadVariables } from '../../../../../../harness/environments/processes/preload/preload.ts';
import { hooks } from '../../../../../../harness/extensions/web-apps/race/attribution/hooked-system.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);
const python = '/usr/bin/python3';
const probe = ['-c', 'import celery, django, fastapi, flask, redis, uvicorn'];
const isInstalled = process.env.CI !== undefined || spawnSync(python, probe).status === 0;

interface Entry {
  readonly context?: string;
  readonly open?: string;
  readonly close?: string;
  readonly what?: string;
  readonly dueMs?: number;
  readonly job?: string;
  readonly values?: readonly string[];
  readonly origin?: unknown;
}

async function logOf(name: string, { wantsLines = false } = {}): Promise<Entry[]> {
  const log = join(store.path, `${name}-${wantsLines}`);
  writeFileSync(log, '');
  if (wantsLines) writeFileSync(`${log}.lines`, '');
  const args = [join(import.meta.dirname, 'python_cases.py'), name];
  const env = { ...preloadVariables(hooks, { words: [python, ...args] }), FAULTLINE_CALL_LOG: log };
  await execa(python, args, { env, timeout: 60_000 });
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line));
}

/** The statements of each context, sorted. Fails if a context does anything after all of its work was closed. */
function statementsOf(entries: readonly Entry[]): Record<string, string[]> {
  const tokens = new Map<string, Set<string>>();
  const statements: Record<string, string[]> = {};
  for (const entry of entries) {
    const { context, open, close, what, values } = entry;
    if (context !== undefined) {
      if (tokens.has(context)) expect(tokens.get(context)!.size, JSON.stringify(entry)).toBeGreaterThan(0);
      else expect(what).toMatch(/^(request|job)$/);
      const own = tokens.get(context) ?? new Set();
      tokens.set(context, own);
      if (open !== undefined) own.add(open);
      if (close !== undefined) expect(own.delete(close)).toBe(true);
    }
    if (values === undefined) continue;
    const owner = context?.replace(/^\w{16}$/, 'generated') ?? 'none';
    statements[owner] = [...(statements[owner] ?? []), ...values].sort();
  }
  return statements;
}

const cases: [title: string, name: string, statements: Record<string, string[]>][] = [
  ['requests on one connection', 'http_server', { a: ['view'], b: ['view'], generated: ['view'] }],
  ['threads and timers', 'threads', { a: ['thread', 'timer'] }],
  [
    'the items of a pool, but not its thread',
    'pool',
    { a: ['callback', 'item'], b: ['callback', 'item'], none: ['end', 'initializer', 'outside'] },
  ],
  ['a process that exits abruptly', 'processes', { a: ['child'] }],
  ["a library's thread, until the request ends", 'library_threads', { a: ['during'], none: ['after', 'end'] }],
  ['Flask, until the response is closed', 'flask', { a: ['close', 'stream', 'view'] }],
  ['Flask on its own server', 'werkzeug', { a: ['close', 'stream', 'view'] }],
  ['Django with WSGI', 'django_wsgi', { a: ['finished', 'view'] }],
  ['Django on its own server', 'django_server', { a: ['view'], b: ['view'] }],
  ['Django with ASGI', 'django_asgi', { a: ['view'] }],
  ["Django's test client", 'django_client', { a: ['view'] }],
  ['the tasks and timers of a mounted FastAPI application', 'fastapi', { a: ['background', 'task', 'timer'] }],
  ['a task on the loop of another thread', 'shared_loop', { a: ['task'] }],
];

describe.runIf(isInstalled)('the Python hook', () => {
  test.each(cases)('follows %s', async (_, name, statements) => {
    expect(statementsOf(await logOf(name))).toEqual({ none: ['end'], ...statements });
  });

  test('gives a Celery task its own context, unless it is eager', async () => {
    const entries = await logOf('celery');
    expect(statementsOf(entries)).toEqual({ a: ['eager'], generated: ['job'], none: ['end'] });
    expect(entries.flatMap(({ job }) => job ?? [])).toEqual(['7']);
  });

  test('leaves the context unknown in a process whose requests it does not see', async () => {
    expect((await logOf('unknown_server'))[1]).toEqual({ parts: ['GET'], values: ['view'], context: null });
  });

  test('names what is open, and logs origins only on demand', async () => {
    const entries = await logOf('threads');
    expect(entries[0]).toEqual({ hook: 'python' });
    const thread = { what: expect.stringMatching(/^thread late at python_cases.py:\d+$/) };
    const timer = { what: expect.stringMatching(/^timer late at python_cases.py:\d+$/), dueMs: expect.any(Number) };
    const opened = entries.filter(({ open }) => open !== undefined);
    expect(opened).toMatchObject([{ what: 'request' }, thread, timer, timer]);
    expect(entries.filter(({ origin }) => origin !== undefined)).toEqual([]);
    const last = (await logOf('threads', { wantsLines: true })).at(-1);
    expect(last).toMatchObject({ origin: { frames: [{ function: 'send' }, { function: '<module>' }] } });
  });
});
