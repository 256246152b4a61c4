import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Outcome } from '../../../../harness/client/performer.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import type { HttpResponse } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Operation } from '../../../../system-under-test/contract/operation.ts';
import { outcomeOf, requestOf } from '../../contract/exchange.ts';

/** The TypeScript client of raft-kv, for comparison with the one from the system file. */
const native = systems['raft-kv']!;
const byFile = systemNamed(join(import.meta.dirname, '../../../../system-under-test/reference/raft-kv/raft-kv.yaml'));

const given = (value: Json): HttpResponse => ({ status: 200, body: { ok: true, value } });
const refused = (definite: boolean): HttpResponse => ({
  status: 503,
  body: { ok: false, error: { definite, code: 'no-leader', text: 'nobody leads' } },
});
const responses: readonly HttpResponse[] = [
  ...([null, true, false, 7, 'a', [], [1], [[1]], { a: null }, [['r', 'x', 4]], [['r', 'x', null]]] as const).map(
    given,
  ),
  ...[refused(true), refused(false)],
  { status: 200, body: undefined, text: '' },
  { status: 502, body: undefined, text: '<html>' },
  { status: 500, body: 'oops' },
];

/** The outcome as recorded in the history, without the error text. */
const meaning = (outcome: Outcome) => {
  const { kind, value, result } = outcome as { kind: string; value?: Json; result?: Json };
  return { kind, value, result };
};

test.each<Operation>([
  { f: 'read', key: 'x' },
  { f: 'write', key: 'x', value: { n: 1 } },
  { f: 'cas', key: 'x', value: [null, 2] },
  { f: 'add', object: 'set', key: 's', value: 3 },
  { f: 'read', object: 'set', key: 's' },
  { f: 'txn', key: 't', value: [['r', 'x', null]] },
  { f: 'txn', object: 'list', value: [['append', 'x', 1]] },
  { f: 'txn', object: 'counter', key: 't', value: [['add', 'x', 1]] },
])('both clients send %j and interpret its responses identically', async (operation) => {
  expect(await requestOf(byFile, operation)).toEqual(await requestOf(native, operation));
  for (const outcome of responses) {
    const expected = meaning(await outcomeOf(native, operation, outcome));
    // For an operation without a result, a system file may treat any 200 response as success.
    const lenient = expected.kind === 'info' && ['write', 'add'].includes(operation.f) && outcome.status === 200;
    if (!lenient)
      expect(meaning(await outcomeOf(byFile, operation, outcome)), JSON.stringify(outcome)).toEqual(expected);
  }
});
