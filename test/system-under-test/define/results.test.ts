/** What an operation returns reaches the history, or else is an error. */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import type { Transport } from '../../../harness/client/transport.ts';
import { Watcher } from '../../../harness/client/watcher.ts';
import { defineSystem } from '../../../harness/config/define-system.ts';
import type { HttpResponse } from '../../../system-under-test/contract/http.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import type { Operation, OperationContext } from '../../../system-under-test/contract/operation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { ClientSlot, messageOf } from '../../../system-under-test/define/client-slot.ts';
import { adaptOperation } from '../../../system-under-test/define/defined-operation.ts';
import { type OperationName, parseResult } from '../../../system-under-test/define/operation-forms.ts';
import { bound } from '../plug-in/bound.ts';

const request = { owner: 'c1', ttlMs: 500 };
const acquire = { f: 'acquire', key: 'l', value: request };
const status = { finished: true, effects: 1, steps: ['pack', 'ship'] };

test.each<[OperationName, Operation, Json, object]>([
  ['job-status', { f: 'job-status', key: 'j' }, status, { value: status }],
  [
    'idempotent-request',
    { f: 'idempotent-request', key: 'k' },
    { reply: 1, cached: true },
    { result: { reply: 1, cached: true } },
  ],
  ['acquire', acquire, { token: 3 }, { result: 3 }],
  ['acquire', acquire, { token: 3, term: 8 }, { result: 3, value: { ...request, term: 8 } }],
  [
    'acquire',
    acquire,
    { held: true, owner: 'c2' },
    { result: false, value: { ...request, returned: { held: true, owner: 'c2' } } },
  ],
  [
    'lease-acquire',
    { ...acquire, object: 'lease' },
    { token: 't', validMs: 9, term: 8 },
    { result: 't', value: { ...request, validMs: 9, term: 8 } },
  ],
  [
    'fenced-read',
    { f: 'fenced-read', key: 'r', value: { token: 3 } },
    { value: 1, age: 2 },
    { result: true, value: { token: 3, value: 1, age: 2 } },
  ],
])('%s keeps every field: %j, %j', (name, operation, given, seen) => {
  expect(parseResult(name, operation, given)).toEqual(seen);
});

const transport = { close: async () => undefined } as Transport;
const time = { nowNs: () => 0 };

test('a failure to connect to another node does not show that the operation had no effect', async () => {
  const connect = ({ node }: { node: string }) => (node === 'n1' ? {} : Promise.reject(new Error('refused')));
  const slotOf = (node = 'n1') => new ClientSlot({ connect }, { node, host: '', port: 0, options: {} });
  const write = adaptOperation('write', (_client, _args, context) => context.connect('n2'), { options: {}, scope: '' });
  const context = { connection: async (node?: string) => slotOf(node) };
  await expect(write({ f: 'write', key: 'x', value: 1 }, context as never)).rejects.toMatchObject({
    message: 'no connection: refused',
    didNotHappen: false,
  });
});

describe('an operation without a result', () => {
  function write(given: unknown, keepsAllFields: boolean) {
    const slot = new ClientSlot({ connect: () => ({}) }, { node: 'n1', host: '', port: 0, options: {} });
    const adapted = adaptOperation('write', () => given, { options: {}, scope: '' });
    const operations = {
      write: (operation: Operation) => adapted(operation, { connection: async () => slot } as never),
    };
    const performer = new DirectPerformer({
      system: { operations },
      nodes: ['n1'],
      transport,
      time,
      pause: async () => undefined,
    });
    return performer.perform({
      node: 'n1',
      operation: { f: 'write', key: 'x', value: 1 },
      timeoutMs: 9,
      keepsAllFields,
    });
  }

  test.each<[unknown, boolean, object]>([
    [{ revision: 4 }, true, { kind: 'ok', result: { revision: 4 } }],
    [{ revision: 4 }, false, { kind: 'ok', result: undefined }],
    [false, true, { kind: 'ok', result: undefined }],
    [new Map(), true, { kind: 'ok', result: undefined }],
    [{ at: new Date(0) }, false, { kind: 'ok' }],
    [{ at: new Date(0) }, true, { kind: 'info', error: expect.stringContaining('must return JSON') }],
    [
      new Error('read-only'),
      false,
      { kind: 'info', error: expect.stringContaining('instead of throwing it: read-only') },
    ],
    [new Response('', { status: 503 }), false, { kind: 'info', error: expect.stringContaining('status 503') }],
  ])('returns %o; own checkers: %s', async (given, keepsAllFields, outcome) => {
    expect(await write(given, keepsAllFields)).toMatchObject(outcome);
  });
});

test.each([true, false])('the other fields of watch messages are kept for own checkers: %s', async (keeps) => {
  const event = { position: 1, key: 'k', value: 2 };
  const message = { events: [{ ...event, author: 'a' }], shard: 3 };
  const { promise: emitted, resolve } = Promise.withResolvers<void>();
  const watcher = new Watcher(
    (_, { emit }) =>
      emit!(message)
        .then(resolve)
        .then(() => ({})),
    keeps,
  );
  watcher.subscribe(
    { f: 'subscribe', value: { watcher: 0, after: null } },
    { node: 'n1', nodes: ['n1'], transport, time, timeoutMs: 9 },
  );
  await emitted;
  expect((watcher.take({ f: 'watch' }).result as Json[])[0]).toEqual(keeps ? message : { events: [event] });
});

describe('in a system file', () => {
  const perform = (system: System, f: string, response: HttpResponse) =>
    system.operations[f]!({ f, key: 'j' }, { http: async () => response } as unknown as OperationContext);
  const head = 'name: s\nsummary: s\nstart: { command: [server] }\n';

  test('an operation that the server implements keeps every field', async () => {
    const response = { status: 200, body: { ok: true, value: status } };
    expect(await perform(bound(`${head}serves: [job-status]`), 'job-status', response)).toEqual({ value: status });
  });

  test('an own operation cannot take its result from a body that is not JSON', async () => {
    const system = bound(`${head}ownOperations: { audit: { request: { path: / }, answers: [{ ok: body.twice }] } }`);
    expect(await perform(system, 'audit', { status: 200, body: { twice: [4] } })).toMatchObject({ value: [4] });
    await expect(perform(system, 'audit', { status: 200, body: undefined, text: '<html>' })).rejects.toThrow(
      /not JSON: <html>/,
    );
  });
});

test.each([
  [/unknown field 'setup'/, { setup: () => undefined }],
  [/own operation 'audit' must be a function/, { ownOperations: { audit: '/audit' } }],
])('a part of a definition that would be ignored is an error: %s', (message, changes) => {
  const valid = { name: 's', start: () => ['server'], connect: () => 1, operations: { read: () => 1 } };
  expect(() => defineSystem({ ...valid, ...changes } as never)).toThrow(message);
});

test('a definition with a field of its own keeps working, with a warning', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const definition = { name: 's', start: () => ['server'], connect: () => 1, operations: { read: () => 1 }, team: 'a' };
  expect(defineSystem(definition as never)).toBeDefined();
  expect(write).toHaveBeenCalledWith(expect.stringContaining("the unknown field 'team' is ignored"));
});

test('an error is described with its cause, and a thrown object with its fields', () => {
  expect(messageOf(new Error('fetch failed', { cause: new Error('refused') }))).toBe('fetch failed: refused');
  expect(messageOf({ status: 409 })).toBe('{ status: 409 }');
});
