import { describe, expect, test } from 'vitest';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Operation } from '../../../../system-under-test/contract/operation.ts';
import { outcomeOf } from '../../contract/exchange.ts';
import { bound, head } from '../../plug-in/bound.ts';

const operations = {
  'set-read': { f: 'read', object: 'set', key: 'k' },
  'scan-prefix': { f: 'scan-prefix', value: { prefix: 'p', limit: 2, cursor: null } },
  'counter-read': { f: 'read', object: 'counter', key: 'k' },
  acquire: { f: 'acquire', key: 'k', value: { owner: 'a', ttlMs: 1000 } },
} as const satisfies Record<string, Operation>;
type Name = keyof typeof operations;

const outcome = (name: Name, ok: string, body: Json) =>
  outcomeOf(bound(`${head}  ${name}: { request: { path: / }, answers: [{ ok: '${ok}' }] }\n`), operations[name], {
    status: 200,
    body,
  });

const misread = (error: RegExp) => ({ kind: 'info', misread: 'unreadable', error: expect.stringMatching(error) });

describe('null for an empty list', () => {
  test.each<[Name, string]>([
    ['set-read', 'body.page.rows[]'],
    ['set-read', '[body.page.rows.$parse($)]'],
    ['scan-prefix', '{"entries": [body.page.rows.{"key": name}]}'],
  ])('is named if %s turns it into an item with %s', async (name, ok) =>
    expect(await outcome(name, ok, { page: { rows: null } })).toMatchObject(
      misread(/^it\.yaml:\d+:\d+: .*null, such as body\.page\.rows,/),
    ),
  );

  test.each<[Name, string, Json, Json]>([
    ['set-read', '[body.rows[$ != null]]', null, []],
    ['set-read', '[body.rows[$ != null]]', [0], [0]],
    ['set-read', '[body.rows[$ != null]]', [0, 1], [0, 1]],
    ['set-read', 'body.rows', [null], [null]],
    ['scan-prefix', '{"entries": body.rows}', null, []],
    ['scan-prefix', '{"entries": [body.rows[$ != null].{"key": name}]}', null, []],
    ['scan-prefix', '{"entries": [body.rows[$ != null].{"key": name}]}', [{ name: 'p' }], [['p']]],
  ])('%s with %s reads %j', async (name, ok, rows, value) =>
    expect(await outcome(name, ok, { rows, next: null })).toMatchObject({ kind: 'ok', value }),
  );
});

describe('large numbers', () => {
  const large = '9007199254740993';

  test.each<[Name, string]>([
    ['acquire', '{"token": $number(body.n)}'],
    ['counter-read', '$number(body.n)'],
  ])('are refused if %s may have rounded them', async (name, ok) =>
    expect(await outcome(name, ok, { n: large })).toMatchObject(misread(/^it\.yaml:\d+:\d+: .*\$number may have/)),
  );

  test('are refused as a token, whatever their source', async () =>
    expect(await outcome('acquire', '{"token": body.n}', { n: 2 ** 60 })).toMatchObject(misread(/decimal string/)));

  test.each([
    ['17', 17],
    [large, large],
  ])('the token "%s" is exact', async (n, result) =>
    expect(await outcome('acquire', '{"token": body.n}', { n })).toMatchObject({ kind: 'ok', result }),
  );
});
