import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../../harness/client/performer.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import {
  type NodeContext,
  type Operation,
  operationName,
  type Seen,
} from '../../../../system-under-test/contract/operation.ts';
import { decodeResponse, requestOf } from '../../../../system-under-test/kit/client/operations.ts';
import { exchange, outcomeOf } from '../../contract/exchange.ts';

/** The reference systems share these operations, and this one offers all of them. */
const raftKv = systems['raft-kv']!;
const success = (value: Json): Json => ({ ok: true, value, meta: {} });
const ok = (rest: object = {}): Outcome => ({ kind: 'ok', ...rest });

describe('request encoding and response decoding of every operation', () => {
  const table: readonly (readonly [Operation, string, Json, Json, Outcome])[] = [
    [{ f: 'read', key: 'x' }, 'read', { key: 'x' }, 3, ok({ value: 3 })],
    [{ f: 'read', key: 'x' }, 'read', { key: 'x' }, null, ok({ value: null })],
    [{ f: 'read', key: 'x', object: 'set' }, 'read', { key: 'x' }, null, ok({ value: [] })],
    [{ f: 'read', key: 'x', object: 'set' }, 'read', { key: 'x' }, [1], ok({ value: [1] })],
    [{ f: 'read', key: 'x', object: 'counter' }, 'read', { key: 'x' }, null, ok({ value: 0 })],
    [{ f: 'write', key: 7, value: 3 }, 'write', { key: '7', value: 3 }, null, ok()],
    [{ f: 'cas', key: 'x', value: [1, 2] }, 'cas', { key: 'x', from: 1, to: 2 }, false, ok({ result: false })],
    [
      { f: 'scan-prefix', value: { scan: '0.1', prefix: 'a', limit: 1, cursor: null } },
      'scan-prefix',
      { prefix: 'a', limit: 1, cursor: null },
      { entries: [{ key: 'ab', value: 3 }], cursor: 'ab' },
      ok({ value: [['ab', 3]], result: { cursor: 'ab' } }),
    ],
    [
      { f: 'scan-range', value: { scan: '0.1', from: 'a', to: 'c', limit: 1, cursor: 'ab' } },
      'scan-range',
      { from: 'a', to: 'c', limit: 1, cursor: 'ab' },
      { entries: [], cursor: null },
      ok({ value: [], result: { cursor: null } }),
    ],
    [
      { f: 'txn-abort', value: [['w', 'x', 1]] },
      'txn',
      { ops: [['w', 'x', 1]], guard: { key: 'guard', value: 'never written' } },
      false,
      ok({ result: true }),
    ],
    [{ f: 'delete', key: 'x' }, 'delete', { key: 'x' }, true, ok({ result: true })],
    [{ f: 'append', key: 'x', value: 3 }, 'append', { key: 'x', value: 3 }, null, ok()],
    [{ f: 'add', key: 'x', value: 3, object: 'set' }, 'append', { key: 'x', value: 3 }, null, ok()],
    [{ f: 'add', key: 'x', value: 3, object: 'counter' }, 'add', { key: 'x', delta: 3 }, 8, ok({ result: 8 })],
    [
      {
        f: 'txn',
        value: [
          ['read', 'x', null],
          ['write', 'y', 1],
          ['append', 'z', 2],
        ],
      },
      'txn',
      {
        ops: [
          ['r', 'x', null],
          ['w', 'y', 1],
          ['append', 'z', 2],
        ],
      },
      [
        ['r', 'x', 5],
        ['w', 'y', 1],
        ['append', 'z', 2],
      ],
      ok({
        value: [
          ['read', 'x', 5],
          ['write', 'y', 1],
          ['append', 'z', 2],
        ],
      }),
    ],
    [
      { f: 'acquire', key: 'l', value: { owner: 'c', ttlMs: 9 } },
      'acquire',
      { lock: 'l', owner: 'c', ttlMs: 9 },
      { token: 4 },
      ok({ result: 4 }),
    ],
    [
      { f: 'acquire', key: 'l', value: { owner: 'c', ttlMs: 9 } },
      'acquire',
      { lock: 'l', owner: 'c', ttlMs: 9 },
      { held: true },
      ok({ result: false }),
    ],
    [
      { f: 'renew', key: 'l', value: { owner: 'c', token: 4 } },
      'renew',
      { lock: 'l', owner: 'c', token: 4 },
      true,
      ok({ result: true }),
    ],
    [
      { f: 'release', key: 'l', value: { owner: 'c', token: 4 } },
      'release',
      { lock: 'l', owner: 'c', token: 4 },
      false,
      ok({ result: false }),
    ],
    [
      { f: 'fenced-read', key: 'r', value: { token: 4 } },
      'fenced-read',
      { resource: 'r', token: 4 },
      { value: null },
      ok({ value: { token: 4, value: null }, result: true }),
    ],
    [
      { f: 'fenced-read', key: 'r', value: { token: 4 } },
      'fenced-read',
      { resource: 'r', token: 4 },
      { stale: true },
      ok({ value: { token: 4 }, result: false }),
    ],
    [
      { f: 'fenced-write', key: 'r', value: { token: 4, value: 1 } },
      'fenced-write',
      { resource: 'r', token: 4, value: 1 },
      false,
      ok({ result: false }),
    ],
    [{ f: 'put', object: 'feed', key: 'x', value: 3 }, 'feed-put', { key: 'x', value: 3 }, 7, ok({ result: 7 })],
    [{ f: 'delete', object: 'feed', key: 'x' }, 'feed-delete', { key: 'x' }, false, ok({ result: false })],
    [
      { f: 'batch', object: 'feed', value: [['x', null]] },
      'feed-batch',
      { changes: [{ key: 'x', value: null }] },
      7,
      ok({ result: 7 }),
    ],
    [{ f: 'compact', object: 'feed', value: 7 }, 'feed-compact', { position: 7 }, true, ok()],
  ];

  test.each(table)('%j -> %s %j; %j means %j', async (asked, name, body, value, answer) => {
    const { requests, outcome } = await exchange(raftKv, asked, [{ status: 200, body: success(value) }]);
    expect(requests).toEqual([{ method: 'POST', path: `/v1/${name}`, body }]);
    expect(outcome).toEqual(answer);
  });

  test('the catalogue offers exactly the operations in this table, besides streams', () => {
    expect(new Set(table.map(([call]) => operationName(call)))).toEqual(
      new Set(Object.keys(raftKv.operations).filter((name) => !name.includes('-txn') && name !== 'feed-watch')),
    );
  });

  test('a session is sent as client and seq', async () => {
    const { requests } = await exchange(raftKv, { f: 'read', key: 'x' }, [], { client: '9', sequence: 4 });
    expect(requests[0]!.body).toEqual({ client: '9', seq: 4, key: 'x' });
    const opening = await exchange(raftKv, 'open-session', [{ status: 200, body: success('12') }]);
    expect(opening.requests).toEqual([{ method: 'POST', path: '/v1/session', body: {} }]);
    expect(opening.outcome).toEqual(ok({ value: '12' }));
  });
});

describe('locks without fencing tokens, which no reference system serves in this way', () => {
  const wish = { owner: 'c', ttlMs: 9 };
  const mine = { owner: 'c', token: 'g' };

  test.each<[f: string, value: Json, answer: Json, meaning: Seen | undefined]>([
    ['acquire', wish, { token: 'g', validMs: 8 }, { value: { ...wish, validMs: 8 }, result: 'g' }],
    ['acquire', wish, { held: true }, { result: false }],
    ['acquire', wish, { token: 'g' }, undefined],
    ['acquire', wish, { validMs: 8 }, undefined],
    ['renew', { ...mine, ttlMs: 9 }, { validMs: 8 }, { value: { ...mine, ttlMs: 9, validMs: 8 }, result: true }],
    ['renew', { ...mine, ttlMs: 9 }, false, { result: false }],
    ['renew', { ...mine, ttlMs: 9 }, true, undefined],
    ['release', mine, false, { result: false }],
  ])('%s %j with response %j decodes to %j', (f, value, answer, meaning) => {
    const operation: Operation = { f, object: 'lease', key: 'l', value };
    expect(requestOf(operation)).toEqual([`lease-${f}`, { lock: 'l', ...(value as object) }]);
    expect(decodeResponse(operation, answer)).toEqual(meaning);
  });
});

describe('outcomes', () => {
  const write: Operation = { f: 'write', key: 'x', value: 1 };
  const refused = (definite: unknown): Json => ({
    ok: false,
    error: { code: 'c', definite: definite as Json, text: 't' },
  });

  test.each([
    [503, refused(true), 'fail'],
    [503, refused(false), 'info'],
    [503, refused('true'), 'info'],
    [503, { ok: false }, 'info'],
    [500, undefined, 'info'],
    [500, 'oops', 'info'],
    [502, {}, 'info'],
    [200, undefined, 'info'],
    [200, {}, 'info'],
    [200, { ok: true }, 'info'],
    [200, success('a write answers null'), 'info'],
    [201, success(null), 'info'],
    [200, success(null), 'ok'],
  ] as const)('HTTP %i %j is %s', async (status, body, kind) => {
    expect((await outcomeOf(raftKv, write, { status, body: body as Json | undefined })).kind).toBe(kind);
  });

  test.each([
    ['cas', [1, 2], 'yes'],
    ['acquire', { owner: 'a', ttlMs: 1 }, { token: 'four' }],
    ['acquire', { owner: 'a', ttlMs: 1 }, { held: false }],
    ['fenced-read', { token: 1 }, {}],
    ['txn', [['r', 'x', null]], []],
    ['txn', [['r', 'x', null]], ['r']],
  ])('a %s of %j with response %j is a protocol error', async (f, value, answer) => {
    const response = { status: 200, body: success(answer as Json) };
    expect(await outcomeOf(raftKv, { f, key: 'x', value }, response)).toMatchObject({
      kind: 'info',
      brokenContract: true,
    });
  });

  test('a non-numeric total is a protocol error', async () => {
    const add: Operation = { f: 'add', object: 'counter', key: 'x', value: 1 };
    expect(await outcomeOf(raftKv, add, { status: 200, body: success('nine') })).toMatchObject({
      brokenContract: true,
    });
  });

  test.each([
    [{ f: 'nothing' }],
    [{ f: 'read' }],
    [{ f: 'write', key: 'x' }],
    [{ f: 'cas', key: 'x', value: [1] }],
    [{ f: 'acquire', key: 'l', value: 3 }],
  ])('%j is not a valid operation', async (wrong) => {
    expect((await exchange(raftKv, wrong)).requests).toEqual([]);
  });

  test('a status with a missing field is rejected', async () => {
    const statusFrom = (body: unknown) =>
      raftKv.health.status({ http: async () => ({ status: 200, body }) } as unknown as NodeContext);
    const whole = {
      id: 'n1',
      cluster: 'c',
      role: 'leader',
      term: 1,
      leader: null,
      commit: 1,
      applied: 1,
      digest: 'd',
      clocks: { monotonicMs: 1, wallMs: 2 },
      syncMs: 0,
    };
    expect(await statusFrom(whole)).toEqual(whole);
    for (const name of Object.keys(whole)) expect(await statusFrom({ ...whole, [name]: undefined })).toBeUndefined();
    expect(await statusFrom(undefined)).toBeUndefined();
    const withoutLog = { id: 'n1', cluster: 'c', clocks: { monotonicMs: 1, wallMs: 2 }, syncMs: 0 };
    expect(await statusFrom(withoutLog)).toEqual(withoutLog);
    expect(await statusFrom({ ...withoutLog, term: 1 })).toBeUndefined();
  });
});

test('every planted bug names options and operations that exist', () => {
  for (const bug of raftKv.bugs) {
    for (const [name, value] of Object.entries(bug.options)) expect(raftKv.options[name]?.values).toContain(value);
  }
  expect(new Set(raftKv.bugs.map(({ name }) => name)).size).toBe(raftKv.bugs.length);
});
