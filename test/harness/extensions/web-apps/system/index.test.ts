import assert from 'node:assert';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { defineSystem } from '../../../../../harness/api/index.ts';
import { racingOf } from '../../../../../harness/extensions/web-apps/system/race.ts';
import type { StateReaders } from '../../../../../system-under-test/contract/application.ts';
import type { HttpRequest, HttpResponse } from '../../../../../system-under-test/contract/http.ts';
import { NoResponse, type OperationContext } from '../../../../../system-under-test/contract/operation.ts';
import type { System } from '../../../../../system-under-test/contract/system.ts';
import { randomValues } from '../../../../../system-under-test/define/setup/random-values.ts';

const roles = {
  db: { service: 'postgres' },
  mail: { mock: { send: { method: 'POST', path: '/send' } } },
  app: { command: ['app'] },
};
type Tools = { sql(query: string): unknown };

const book = { method: 'POST', path: '/book' };

function application(fields: object, respond = (_: HttpRequest): HttpResponse => ({ status: 200, body: { id: 1 } })) {
  const definition = { name: 'a', roles, clientsUse: 'app', requests: { book }, ...fields };
  const system = defineSystem(definition as never) as unknown as System;
  const sent: HttpRequest[] = [];
  const context = {
    http: async (request: HttpRequest) => {
      sent.push(request);
      return respond(request);
    },
  } as OperationContext;
  return {
    system,
    sent,
    setUp: () => system.setUp!(context),
    send: (f: string, seed = 1, retry = 0) =>
      system.operations[`request-${f}`]!({ f, value: { seed, retry } }, context).then(
        ({ result }) => ({ outcome: 'ok', result }),
        ({ message, didNotHappen }) => ({ outcome: didNotHappen ? 'failed' : 'unknown', message }),
      ),
    evaluate: (readers: Partial<StateReaders>, isLast = false) =>
      system.application!.invariants[0]!.evaluate(readers as StateReaders, isLast),
  };
}

describe('a request', () => {
  test.each([
    [201, [], 'ok'],
    [409, [], 'failed'],
    [302, [], 'unknown'],
    [500, [], 'unknown'],
    [302, [{ when: 'status = 302', ok: true }], 'ok'],
    [200, [{ when: 'body.id = 1', failed: 'sold out' }], 'failed'],
    [408, [{ when: 'status = 408', unknown: true }], 'unknown'],
  ])('with status %i and rules %j is %s', async (status, answers, outcome) => {
    const app = application({ requests: { book: { ...book, answers } } }, () => ({ status, body: { id: 1 } }));
    expect(await app.send('book')).toMatchObject({ outcome });
  });

  test('has independent random values, which its seed repeats', async () => {
    const body = { from: '{{$randomInt(1, 1000000)}}', to: '{{$randomInt(1, 1000000)}}', id: '{{id}}', same: '{{id}}' };
    const app = application({ requests: { book: { ...book, body, variables: { id: '{{$uuid()}}' } } } });
    for (const seed of [1, 2, 1]) await app.send('book', seed);
    const [first, second, again] = app.sent.map(({ body }) => body as Record<string, unknown>);
    expect(first!.from).not.toBe(first!.to);
    expect(first!.id).toBe(first!.same);
    expect(first!.id).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    expect(second).not.toEqual(first);
    expect(again).toEqual(first);
  });

  test('is retried unchanged, although newer responses have arrived', async () => {
    let id = 0;
    const requests = { book, pay: { path: '/pay/{{book.body.id}}', retries: 1 } };
    const app = application({ requests }, ({ path }) => ({ status: path === '/book' ? 201 : 500, body: { id: ++id } }));
    await app.send('book');
    await app.send('pay', 7);
    for (let seed = 10; seed < 20; seed++) await app.send('book', seed);
    await app.send('pay', 7, 1);
    expect(app.sent.map(({ path }) => path).filter((path) => path !== '/book')).toEqual(['/pay/1', '/pay/1']);
    expect(app.system.application!.requests.map(({ needs }) => needs)).toEqual([[], ['book']]);
  });

  test("sends only its client's cookies, and uses its client's responses", async () => {
    const login = (client: string) => ({ client, path: `/login/${client}` });
    const requests = {
      book: { path: '/book/{{client}}', client: '{{$pick(["alice", "bob"])}}' },
      pay: { path: '/pay{{book.request.path}}', client: 'bob', headers: { csrf: '{{cookies.user}}' } },
      list: { path: '/' },
    };
    const app = application({ setup: [login('alice'), login('bob')], requests }, ({ path }) => ({
      status: 200,
      body: null,
      headers: path.startsWith('/login') ? { 'set-cookie': `user=${path.slice(7)}; Path=/; Secure; Domain=a.org` } : {},
    }));
    await app.setUp();
    for (const f of ['book', 'pay']) for (let seed = 0; seed < 10; seed++) await app.send(f, seed);
    await app.send('list');
    expect(
      new Set(app.sent.slice(2).map(({ path, headers }) => `${path} ${headers?.cookie} ${headers?.csrf}`)),
    ).toEqual(
      new Set([
        '/book/alice user=alice undefined',
        '/book/bob user=bob undefined',
        '/pay/book/bob user=bob bob',
        '/ undefined undefined',
      ]),
    );
  });

  test('encodes forms and paths, and announces JSON only with a body', async () => {
    const app = application({ requests: { book, form: { path: '/ä b#?q=%20', form: { a: 'x&y', n: 1 } } } });
    await app.send('book');
    await app.send('form');
    expect(app.sent).toMatchObject([
      { withoutDefaultType: true },
      { path: '/%C3%A4%20b%23?q=%20', text: 'a=x%26y&n=1' },
    ]);
  });

  test('is recorded without credentials', async () => {
    const login = {
      path: '/in?api_key=hidden&a=1',
      headers: { Authorization: 'hidden' },
      body: { password: 'hidden' },
    };
    for (const status of [200, 401]) {
      const app = application({ requests: { login } }, () => ({ status, body: { user: { accessToken: 'hidden' } } }));
      const shown = await app.system.application!.prepare({ f: 'login', value: { seed: 1 } });
      const recorded = JSON.stringify([shown, await app.send('login')]);
      expect(recorded).toContain('/in?api_key=***&a=1');
      expect(recorded).not.toContain('hidden');
      expect(app.sent[0]).toMatchObject({ body: { password: 'hidden' } });
    }
  });

  test('hides a credential that reappears under another name', async () => {
    const fields = { setup: [{ name: 'login', path: '/' }], requests: { book: { path: '/{{login.body.token}}?a=1' } } };
    const app = application(fields, () => ({ status: 200, body: { token: 'a.long-issued.credential' } }));
    await app.setUp();
    expect(await app.system.application!.prepare({ f: 'book' })).toMatchObject({ path: '/***?a=1' });
  });

  test.each([
    [book, 'unknown'],
    [{ path: '/' }, 'ok'],
    [{ ...book, form: { a: 1 } }, 'ok'],
    [{ ...book, answers: [{ ok: true }] }, 'ok'],
  ])('%j that gets an HTML page is %s', async (request, outcome) => {
    const app = application({ requests: { request } }, () => ({
      status: 200,
      body: undefined,
      text: '<!doctype html>',
    }));
    expect(await app.send('request')).toMatchObject({ outcome });
  });

  test('is not sent if a value is missing', async () => {
    const app = application({
      setup: [{ name: 'show', path: '/' }],
      requests: { book: { path: '/{{show.body.di}}' } },
    });
    await app.setUp();
    expect(await app.send('book')).toEqual({ outcome: 'failed', message: expect.stringContaining('show.body.di') });
    expect(app.sent).toHaveLength(1);
  });

  test.each([
    [404, true],
    [409, false],
  ])('that always gets %i is called misconfigured: %s', async (status, isMistake) => {
    const app = application({}, () => ({ status, body: undefined, text: '<!DOCTYPE html><pre>Cannot POST</pre>' }));
    for (let seed = 0; seed < 20; seed++) await app.send('book', seed);
    const expected =
      'a.requests.book: the request never succeeded, and failed 20 times, last with POST /book: HTTP 404 Cannot POST';
    expect(app.system.application!.misconfiguredRequest()).toBe(isMistake ? expected : undefined);
  });

  test('that is a function records its exchanges', async () => {
    const requests = {
      async book({ http }: { http(request: object): Promise<unknown> }) {
        await http({ path: '/a' });
        await http({ method: 'POST', path: '/b', body: 1 });
      },
      idle: () => undefined,
    };
    const app = application({ requests });
    const exchanges = [{ path: '/a' }, { method: 'POST', path: '/b', body: 1, status: 200, response: { id: 1 } }];
    expect(await app.send('book')).toMatchObject({ outcome: 'ok', result: { exchanges } });
    expect(await app.send('idle')).toMatchObject({ outcome: 'unknown' });
  });
});

test('random integers stay in their range, and a group never shares a wide one', () => {
  fc.assert(
    fc.property(fc.nat(), fc.integer(), fc.nat(2000), (seed, min, width) => {
      const [one, other] = [seed, seed + 1].map((own) => randomValues({ seed: own, group: seed }, ''));
      expect(one!.randomInt(min, min + width)).toSatisfy((value: number) => value >= min && value <= min + width);
      expect(one!.randomInt(1, 2 ** 50)).not.toBe(other!.randomInt(1, 2 ** 50));
    }),
    { seed: 1 },
  );
});

describe('an invariant', () => {
  const rows = (given: unknown) => ({ query: async () => given as never });
  const calls = (...orders: number[]) => ({ calls: async () => orders.map((order) => ({ body: { order } })) as never });
  const http = (status: number, body: unknown) => ({ http: async () => ({ status, body }) as HttpResponse });
  const exists = { sql: 'q', none: '$missing(responses.book.body.id, rows.id)' };
  const stock = { request: { path: '/' }, holds: 'body.count >= 0' };

  async function evaluate(invariant: unknown, readers: Partial<StateReaders>) {
    const app = application({ invariants: { it: invariant } });
    await app.send('book');
    return app.evaluate(readers, true);
  }

  test.each([
    [{ sql: 'q' }, rows([]), { holds: true }],
    [{ sql: 'q' }, rows([{ seat: 7 }]), { holds: false, rows: [{ seat: 7 }], isAtomic: true }],
    [exists, rows([{ id: '1' }]), { holds: true }],
    [{ sql: 'q', none: '$missing(["10.50", "3.00", "100"], rows)' }, rows([10.5, 3, 1]), { rows: ['100'] }],
    [
      async ({ sql }: Tools) => assert(!(await sql('q')), 'two holders'),
      rows([]),
      { holds: false, rows: ['two holders'] },
    ],
    [exists, rows([]), { holds: false, rows: [1], isAtomic: false }],
    [{ sql: 'q', none: '$filter(rows, function($r) { $r.total != 1 })' }, rows([]), { holds: true }],
    [{ sql: 'q', none: '$map(rows.{"t": total}[t != 1].t, $string)' }, rows([{ total: 2 }]), { rows: ['2'] }],
    [{ sql: 'q', none: 'rows@$r#$at[$r.total < $at].$r' }, rows([{ total: 2 }]), { holds: true }],
    [{ sql: 'q', none: 'rows^(total)[0].total' }, rows([{ total: 2 }]), { rows: [2] }],
    [{ unique: 'calls.mail.body.order' }, calls(1, 2), { holds: true }],
    [{ unique: 'calls.mail.body.order' }, calls(1, 2, 1), { holds: false, rows: [{ order: 1, times: 2 }] }],
    [stock, http(200, { count: -1 }), { holds: false, rows: [{ count: -1 }] }],
    [{ ...stock, holds: '$not($exists(body.error))' }, http(200, {}), { holds: true }],
    [({ sql }: Tools) => sql('q'), rows([1]), { holds: false, isAtomic: true }],
  ])('%j is evaluated', async (invariant, readers, expected) => {
    expect(await evaluate(invariant, readers)).toMatchObject(expected);
  });

  test.each([
    [{ ...exists, none: '$missing(responses.book.body.di, rows.id)' }, rows([]), "body has no field 'di'"],
    [{ ...exists, none: '$missing(responses.book.body.id, rows.di)' }, rows([{ id: 1 }]), "rows has no field 'di'"],
    [{ sql: 'q', none: 'rows[sate = "lost"]' }, rows([{ state: 'lost' }]), "'sate' (its fields: state)"],
    [{ sql: 'q', none: '$filter(rows, function($r) { $r.totl != 1 })' }, rows([{ total: 2 }]), "no field 'totl'"],
    [{ sql: 'q', none: '$filter(rows, function($r) { $row.total != 1 })' }, rows([]), '$row is not defined'],
    [{ sql: 'q', none: '($bad := rows; $bda)' }, rows([]), '$bda is not defined'],
    [{ sql: 'q', holds: '$not($exists(rows[totl != 1]))' }, rows([{ total: 2 }]), "no field 'totl'"],
    [{ sql: 'q', none: 'rows.{"t": total}[tt != 1]' }, rows([{ total: 2 }]), "no field 'tt'"],
    [{ none: 'responses.bok' }, {}, "responses has no field 'bok'"],
    [{ unique: 'calls.mail.body.order' }, calls(), 'found no values'],
    [{ sql: 'q', none: '$count(rows) > 5' }, rows([]), "use 'holds'"],
    [{ sql: 'q', holds: 'rows' }, rows([{}]), 'true or false'],
    [stock, http(404, { count: 1 }), 'HTTP 404'],
    [{ ...stock, holds: 'status = 200' }, http(500, null), 'HTTP 500'],
    [({ sql }: Tools) => sql('q'), rows([true]), 'returned [true]'],
    [() => true, {}, 'read nothing'],
    [async ({ sql }: Tools) => void (await sql('q')), rows([]), 'returned nothing'],
  ])('%j neither holds nor fails', async (invariant, readers, message) => {
    await expect(evaluate(invariant, readers)).rejects.toThrow(message);
  });

  test('accepts a call that arrives between its reads', async () => {
    const answers = [calls(), calls(5)];
    const readers = { ...rows([{ id: 5 }]), calls: () => answers.shift()!.calls() };
    const invariant = { sql: 'q', none: '$missing(rows.id, calls.mail.body.order)' };
    expect(await evaluate(invariant, readers)).toMatchObject({ holds: true });
  });
});

test.each([
  [{ requests: { book: { path: '/{{shwo.body.id}}' } } }, /requests\.book\.path: .*unknown name 'shwo'/],
  [{ requests: { book: { path: '/', wieght: 2 } } }, /requests\.book\.wieght: unknown field/],
  [{ requests: { a: { path: '/{{b.body}}' }, b: { path: '/{{a.body}}' } } }, /a, b can never be sent/],
  [{ setup: [{ name: 'book', path: '/' }] }, /already has the name 'book'/],
  [{ invariants: { it: { none: 'calls.mail[route = "sent"]' } } }, /one of the routes send, found 'sent'/],
  [{ requests: {} }, /at least one entry/],
  [{ invariants: { it: { request: { path: '/' } } } }, /invariants\.it: expected sql or redis, or a condition/],
  [{ invariants: { it: { sql: 'select {{a}}' } } }, /SQL is not a template/],
  [{ invariants: { it: { sql: 'q', within: 10 } } }, /within: expected a duration/],
  [{ invariants: { it: { redis: ['GET', 'a'] } } }, /service: redis or valkey, but there is none/],
])('%j is refused', (fields, message) => {
  expect(() => application(fields)).toThrow(message);
});

describe('the response in a race', () => {
  async function answersTo(...responses: (HttpResponse | Error)[]) {
    const { system } = application({ races: { one: { concurrent: [book] } } });
    const race = await racingOf(system)!.declared[0]!.setUp(() => assert.fail());
    return Promise.all(
      responses.map((one) => race.send(0, async () => (one instanceof Error ? assert.fail(one) : one))),
    );
  }

  test('shares its large body with equal responses', async () => {
    const large = (last: number) => ({ status: 200, body: ['a'.repeat(20_000), last] });
    const [first, other, same] = await answersTo(large(1), large(2), large(1));
    expect(same!.body).toBe(first!.body);
    expect(other!.body).toEqual(large(2).body);
  });

  test('keeps its bytes and credentials for the checker', async () => {
    expect(
      await answersTo({ status: 200, body: undefined, binary: '\\xff' }, { status: 200, body: { token: 'abcd' } }),
    ).toMatchObject([{ body: '\\xff' }, { body: { token: 'abcd' } }]);
  });

  test('is marked if it arrived, but could not be read', async () => {
    const errors = ['unreadable: lz4', 'too-large: 32 MiB', 'reset'].map(
      (message) => new NoResponse(message, { notSent: false, didNotHappen: false, detail: '' }),
    );
    expect((await answersTo(...errors)).map(({ isUnreadable }) => isUnreadable)).toEqual([true, true, undefined]);
  });
});
