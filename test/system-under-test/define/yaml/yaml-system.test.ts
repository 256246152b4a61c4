import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import type { HttpResponse } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { NodeLaunch } from '../../../../system-under-test/contract/nodes.ts';
import type { NodeContext, Operation, OperationContext } from '../../../../system-under-test/contract/operation.ts';
import { exchange, outcomeOf, requestOf } from '../../contract/exchange.ts';
import { bound, head } from '../../plug-in/bound.ts';

const responseWith = (status: number, body: Json = {}): HttpResponse => ({ status, body });

test('start.nodes limits the size of a cluster', () => {
  const file = (start: string) => `name: one\nsummary: s\nstart: { command: [server]${start} }\n`;
  expect(bound(file(', nodes: 1')).processes?.maxNodes).toBe(1);
  expect(bound(file('')).processes?.maxNodes).toBeUndefined();
  expect(() => bound(file(', nodes: 0'))).toThrow(/nodes/);
});

describe('the hook that heals a link', () => {
  const file = (hooks: string) =>
    `name: lab\nsummary: s\nexternal: { urls: ['http://a:1'], hooks: { cut: a, ${hooks} } }\n`;

  test('gets the link', async () => {
    const { external } = bound(file("heal: 'unblock {{from}}'"));
    expect(external!.hooks).toEqual(['cut', 'heal']);
    expect(await external!.hook('heal', { from: 'n1' })).toBe('unblock n1');
  });

  test.each(['mend: c', 'heal: b, mend: c'])('is refused under an unknown name: %s', (hooks) =>
    expect(() => bound(file(hooks))).toThrow(/external\.hooks\.mend.*unknown field; known: .*heal/),
  );
});

describe('requests', () => {
  test('a lone expression keeps its type, and an embedded one becomes a string', async () => {
    const system = bound(`${head}
  write:
    request:
      method: PUT
      path: /keys/{{$encodeUrlComponent(key)}}?n={{value}}
      body: { value: '{{value}}', list: ['{{value}}', 'is {{value}}'], fixed: 1 }
`);
    expect(await requestOf(system, { f: 'write', key: 'a/b', value: 5 })).toEqual({
      method: 'PUT',
      path: '/keys/a%2Fb?n=5',
      body: { value: 5, list: [5, 'is 5'], fixed: 1 },
    });
    const text = await requestOf(system, { f: 'write', key: 'k', value: '5' });
    expect(text.body).toEqual({ value: '5', list: ['5', 'is 5'], fixed: 1 });
  });

  test('the text field is always a string', async () => {
    const system = bound(`${head}  write: { request: { method: PUT, path: '/{{key}}', text: '{{value}}' } }\n`);
    for (const [value, text] of [
      [5, '5'],
      ['5', '5'],
      [[1, 'a'], '[1,"a"]'],
    ] as const)
      expect(await requestOf(system, { f: 'write', key: 'k', value })).toEqual({ method: 'PUT', path: '/k', text });
  });

  test('literals are not treated as names', async () => {
    const system = bound(
      `${head}  read: { request: { path: /, body: ['{{true}}', '{{5}}', '{{null}}', '{{key}}'] } }\n`,
    );
    expect((await requestOf(system, { f: 'read', key: 'x' })).body).toEqual([true, 5, null, 'x']);
  });

  test('options change the request, and headers are sent with every request', async () => {
    const system = bound(
      `secrets: [TOKEN]\noptions: { from: { summary: s, default: a, values: [a, b] } }
headers: { authorization: 'Bearer {{secrets.TOKEN}}' }\n${head}
  read: { request: { path: '/{{options.from}}/{{key}}', headers: { accept: text/plain } } }\n`,
      { TOKEN: 'sesame' },
    );
    const headers = { authorization: 'Bearer sesame', accept: 'text/plain' };
    const call = { f: 'read', key: 'x' };
    expect(await requestOf(system, call)).toEqual({ method: 'GET', path: '/a/x', headers });
    expect(await requestOf(system.configured!({ from: 'b' }), call)).toMatchObject({ path: '/b/x' });
  });

  test('base64 handles every character, and numbers differ from numeric strings', async () => {
    const system = bound(`${head}  write: { request: { path: /, body: '{{$base64encode($json(value))}}' } }\n`);
    for (const value of [7, '7', 'žluťoučký 🐎', null, { a: [true] }]) {
      const { body } = await requestOf(system, { f: 'write', key: 'x', value });
      expect(JSON.parse(Buffer.from(body as string, 'base64').toString())).toEqual(value);
    }
  });

  test('concurrent evaluations are independent', async () => {
    const system = bound(`${head}  write: { request: { path: '/{{$sum([1..9].($$.value))}}' } }\n`);
    const values = Array.from({ length: 50 }, (_, value) => value);
    const requests = await Promise.all(values.map((value) => requestOf(system, { f: 'write', key: 'x', value })));
    expect(requests.map(({ path }) => path)).toEqual(values.map((value) => `/${9 * value}`));
  });
});

describe('responses', () => {
  const system = bound(
    `secrets: [TOKEN]\n${head}
  read:
    request: { path: /x }
    answers:
      - { when: status = 200, ok: body.value }
      - { when: status = 409, unknown: body.why }
  cas:
    request: { path: /x }
    answers:
      - { when: status = 200, ok: body.done }
      - { when: status = 201, ok: $number(body.done) }
answers:
  - { when: status = 404, failed: body.why }
`,
    { TOKEN: 'sesame' },
  );
  const read: Operation = { f: 'read', key: 'x' };
  const cas: Operation = { f: 'cas', key: 'x', value: [1, 2] };

  test.each<[string, Operation, HttpResponse, unknown]>([
    ['a value', read, responseWith(200, { value: [1, 'a'] }), { kind: 'ok', value: [1, 'a'] }],
    ['one list within a list', read, responseWith(200, { value: [[1]] }), { kind: 'ok', value: [[1]] }],
    ['nothing there', read, responseWith(200), { kind: 'ok', value: null }],
    ['a rule for all operations', read, responseWith(404, { why: 'gone' }), { kind: 'fail', error: 'HTTP 404: gone' }],
    ['said to be unknown', read, responseWith(409, { why: 'late' }), { kind: 'info', error: 'HTTP 409: late' }],
    [
      'a response that matches no rule',
      read,
      responseWith(500, { a: 1 }),
      { kind: 'info', error: 'HTTP 500, which matches no rule: {"a":1}' },
    ],
    [
      'text',
      read,
      { status: 500, body: undefined, text: '<html>' },
      { kind: 'info', error: 'HTTP 500, which matches no rule: <html>' },
    ],
    ['a successful swap', cas, responseWith(200, { done: true }), { kind: 'ok', result: true }],
    [
      'a zero field that was left out',
      cas,
      responseWith(200),
      {
        kind: 'info',
        misread: 'unreadable',
        error: expect.stringMatching(/^it\.yaml:14:31: cas must return true if.*got null/),
      },
    ],
    [
      'an expression that breaks',
      cas,
      responseWith(201, { done: 'x' }),
      { kind: 'info', misread: 'unreadable', error: expect.stringMatching(/^it\.yaml:15:9: HTTP 201: .*cast/) },
    ],
    [
      'a secret in a response',
      read,
      responseWith(404, { why: 'no sesame here' }),
      { kind: 'fail', error: 'HTTP 404: no *** here' },
    ],
  ])('%s', async (_, call, response, answer) => {
    const look = (answer as { kind: string }).kind === 'ok' ? expect.anything() : undefined;
    expect(await outcomeOf(system, call, response)).toEqual({ ...(answer as object), origin: expect.anything(), look });
  });

  test('no secret is printed with the cause of an error', async () => {
    const context = {
      node: 'n1',
      http: async () => responseWith(201, { done: 'sesame' }),
    } as unknown as OperationContext;
    const printed = await system.operations.cas!(cas, context).catch((error) => inspect(error, { depth: null }));
    expect(printed).toContain('***');
    expect(printed).not.toContain('sesame');
  });

  test('the example response, which a report may show, contains no secret', async () => {
    expect(await outcomeOf(system, read, responseWith(200, { value: 1, token: 'sesame' }))).toMatchObject({
      look: { form: 'HTTP 200: token, value', example: 'HTTP 200 {"value":1,"token":"***"}' },
    });
  });
});

describe('an operation of several requests', () => {
  const source = (harmless: boolean): string => `${head}
  counter-add:
    - request: { path: '/get/{{key}}' }
      harmless: ${harmless}
      answers:
        - next: { total: body.n + delta, was: body.n }
    - request: { path: '/swap/{{was}}/{{total}}' }
      answers:
        - { when: status = 200, ok: total }
        - { when: status = 409, again: true }
`;
  const operation: Operation = { f: 'add', object: 'counter', key: 'c', value: 3 };

  test('passes values between requests, and restarts after losing a race', async () => {
    const { requests, outcome } = await exchange(bound(source(true)), operation, [
      ...[responseWith(200, { n: 4 }), responseWith(409), responseWith(200, { n: 5 }), responseWith(200)],
    ]);
    expect(requests.map(({ path }) => path)).toEqual(['/get/c', '/swap/4/7', '/get/c', '/swap/5/8']);
    expect(outcome).toMatchObject({ kind: 'ok', result: 8 });
  });

  test('fails definitely as long as all its requests were harmless', async () => {
    const begun = [responseWith(200, { n: 4 }), responseWith(409)];
    expect((await exchange(bound(source(true)), operation, begun)).outcome.kind).toBe('fail');
    expect((await exchange(bound(source(false)), operation, begun)).outcome.kind).toBe('info');
    expect((await exchange(bound(source(true)), operation, [begun[0]!])).outcome.kind).toBe('info');
  });
});

describe('the rule again', () => {
  const write: Operation = { f: 'write', key: 'x', value: 1 };
  const first = (method: string, more = '') =>
    `{ request: { method: ${method}, path: /first }, answers: [{ next: {} }]${more} }`;
  const last = (method: string, more = '') =>
    `{ request: { method: ${method}, path: /last }, answers: [{ when: status = 200, ok: 1 }, { again: true }]${more} }`;
  const systemWith = (name: string, steps: readonly string[]) => bound(`${head}\n  ${name}: [${steps.join(', ')}]\n`);
  const losingOnce = (steps: readonly string[]): HttpResponse[] => [
    ...steps.slice(1).map(() => responseWith(200)),
    responseWith(409),
    ...steps.map(() => responseWith(200)),
  ];

  test.each([
    ['a write before a poll', [first('PUT'), last('GET')]],
    ['a write before a harmless poll', [first('PUT'), last('GET', ', harmless: true')]],
    ['a write before another write', [first('POST'), last('POST')]],
    ['a write between a read and a poll', [first('GET', ', harmless: true'), first('PUT'), last('GET')]],
    ['a GET before a harmless poll', [first('GET'), last('POST', ', harmless: true')]],
    ['a GET in an API that writes with GET', [first('GET'), last('GET')]],
  ])('does not repeat %s', async (_, steps) => {
    const { requests, outcome } = await exchange(systemWith('write', steps), write, losingOnce(steps));
    expect(requests).toHaveLength(steps.length);
    expect(outcome).toMatchObject({
      kind: 'info',
      misread: 'unreadable',
      error: expect.stringMatching(/^it\.yaml:\d+:\d+: 'again' would repeat the request at it\.yaml:\d+:\d+, /),
    });
  });

  test.each([
    ['a harmless request', 'write', [first('POST', ', harmless: true'), last('POST')]],
    ['a GET before a conditional write', 'write', [first('GET'), last('PUT')]],
    ['the request that it rejects', 'write', [last('PUT')]],
    ['any request of a read', 'read', [first('POST'), last('GET')]],
  ])('repeats %s', async (_, f, steps) => {
    const { requests, outcome } = await exchange(systemWith(f, steps), { ...write, f }, losingOnce(steps));
    expect(requests).toHaveLength(2 * steps.length);
    expect(outcome.kind).toBe('ok');
  });
});

test('a custom operation records its result as the value', async () => {
  const system = bound(`name: it
summary: a system
ownOperations:
  transfer:
    request: { method: POST, path: '/{{value.from}}', body: '{{value}}' }
    answers: [{ when: status = 200, ok: body }]
  generate:
    request: { method: POST, path: /ids }
    answers: [{ ok: body.id }]
`);
  const value = { from: 'n1', to: 'n2', amount: 5 };
  const transfer = { f: 'transfer', value };
  expect(await requestOf(system, transfer)).toEqual({ method: 'POST', path: '/n1', body: value });
  const body = { ...value, number: 1 };
  expect(await outcomeOf(system, transfer, responseWith(200, body))).toMatchObject({ kind: 'ok', value: body });
  expect(await outcomeOf(system, transfer, responseWith(500))).toMatchObject({ kind: 'info' });
  expect(
    await outcomeOf(system.configured!({}, 'run1-'), { f: 'generate' }, responseWith(200, { id: '7' })),
  ).toMatchObject({
    kind: 'ok',
    value: '7',
  });
});

describe('a node', () => {
  const launch: NodeLaunch = {
    id: 'n2',
    generation: 1,
    members: ['n1', 'n2'],
    peers: { n1: '10.0.0.1:7', n2: '10.0.0.2:7' },
    ports: { gossip: 9 },
    addresses: { n1: { gossip: '10.0.0.1:9' }, n2: { gossip: '10.0.0.2:9' } },
    host: '0.0.0.0',
    clientPort: 80,
    peerPort: 7,
    dataDirectory: '/d',
    cluster: 'run-1',
    seed: 1,
    options: {},
    bugs: [],
    testHooks: false,
  };

  test('is started by its command', async () => {
    const system = bound(`start:
  command: [it, '--me={{address}}:{{clientPort}}', '{{$join(nodes.peer, ",")}}', '{{directory}}']
  environment: { NAME: '{{node}}', SIZE: '{{$count(nodes) * 0}}' }\n${head}  read: { request: { path: / } }\n`);
    expect(await system.processes!.command(launch)).toEqual({
      program: 'it',
      arguments: ['--me=10.0.0.2:80', '10.0.0.1:7,10.0.0.2:7', '/d'],
      environment: { NAME: 'n2', SIZE: '0' },
    });
    expect(system.processes!.fixedPorts).toBe('one');
  });

  test('can declare additional ports and a startup timeout', async () => {
    const system = bound(`start:
  command: [it, '--gossip={{ports.gossip}}', '--join={{nodes[0].addresses.gossip}}']
  ports: [gossip]
  readyWithin: 2m\n${head}  read: { request: { path: / } }\n`);
    expect(system.processes).toMatchObject({ furtherPorts: ['gossip'], readyWithinMs: 120_000 });
    expect((await system.processes!.command(launch)).arguments).toEqual(['--gossip=9', '--join=10.0.0.1:9']);
  });

  test('reports its status', async () => {
    const system = bound(`status: { request: { path: /me }, ready: body.up, leads: body.role = "boss", term: body.t }
${head}  read: { request: { path: / } }\n`);
    const asked: unknown[] = [];
    const statusFor = (body: Json): Promise<unknown> => {
      const http = async (request: unknown) => {
        asked.push(request);
        return responseWith(200, body);
      };
      return system.health.status({ node: 'n1', http } as unknown as NodeContext);
    };
    expect(await statusFor({ up: false })).toBeUndefined();
    expect(await statusFor({ up: true, role: 'boss', t: 3 })).toEqual({ id: 'n1', role: 'leader', term: 3 });
    expect(await statusFor({ up: true })).toEqual({ id: 'n1', role: 'follower' });
    expect(asked[0]).toEqual({ method: 'GET', path: '/me' });
  });
});

describe('an uninformative response is not an observation', () => {
  const system = bound(`${head}
  read: { request: { path: / }, answers: [{ when: status = 200, ok: body.value }] }
  write: { request: { path: / }, answers: [{ when: status = 200, ok: true }] }
  set-read: { request: { path: / }, answers: [{ when: status = 200, ok: '[body.rows.v]' }] }
  counter-read: { request: { path: / }, answers: [{ when: status = 200, ok: body }] }
`);
  const page: HttpResponse = { status: 200, body: undefined, text: '<html>busy</html>' };
  const cut: HttpResponse = { status: 200, body: undefined, unframed: true };
  const set: Operation = { f: 'read', object: 'set', key: 'x' };
  const counter: Operation = { f: 'read', object: 'counter', key: 'x' };

  test.each<[string, Operation, HttpResponse, string, RegExp | undefined]>([
    ['a page instead of JSON', { f: 'read', key: 'x' }, page, 'info', /^it\.yaml:5:\d+: .*not JSON: <html>/],
    ['the same where the rule makes a list of whatever it finds', set, page, 'info', /not JSON/],
    ['a possibly truncated body', { f: 'read', key: 'x' }, cut, 'info', /Content-Length/],
    ['a write, whose status says all', { f: 'write', key: 'x', value: 1 }, cut, 'ok', undefined],
    ['a counter in text', counter, { status: 200, body: undefined, text: 'many' }, 'info', /the total/],
    [
      'a counter as a string',
      counter,
      responseWith(200, '39'),
      'info',
      /it\.yaml:8:\d+: counter-read must return the total.*"39"/,
    ],
    ['a counter', counter, responseWith(200, 39), 'ok', undefined],
    ['an empty set', set, responseWith(200, {}), 'ok', undefined],
  ])('%s', async (_, call, response, kind, why) => {
    const answer = await outcomeOf(system, call, response);
    expect(answer.kind).toBe(kind);
    if (why !== undefined) expect((answer as { readonly error: string }).error).toMatch(why);
  });

  test('absence can be derived from the status', async () => {
    const one = bound(
      `${head}  read: { request: { path: / }, answers: [{ ok: 'status = 404 ? null : body.value' }] }\n`,
    );
    const read: Operation = { f: 'read', key: 'x' };
    expect(await outcomeOf(one, read, { ...page, status: 404 })).toMatchObject({ kind: 'ok', value: null });
    expect(await outcomeOf(one, read, page)).toMatchObject({ kind: 'info' });
    expect(await outcomeOf(system, read, { ...page, status: 404 })).toMatchObject({ kind: 'info' });
  });

  test('a number returned as a string is not treated as an invented value', async () => {
    const rejected = { kind: 'info', error: expect.stringMatching(/^it\.yaml:5:\d+: read returned the string "39"/) };
    const read: Operation = { f: 'read', key: 'x' };
    expect(await outcomeOf(system, read, responseWith(200, { value: '39' }))).toMatchObject(rejected);
    expect(await outcomeOf(system, set, responseWith(200, { rows: [{ v: 1 }, { v: '2' }] }))).toMatchObject({
      kind: 'info',
    });
    for (const value of [39, 'text', '039', '9007199254740993', { n: 39 }])
      expect(await outcomeOf(system, read, responseWith(200, { value }))).toMatchObject({ kind: 'ok', value });
    await outcomeOf(system, { f: 'write', key: 'x', value: '39' }, responseWith(200, {}));
    expect(await outcomeOf(system, read, responseWith(200, { value: '39' }))).toMatchObject({
      kind: 'ok',
      value: '39',
    });
  });

  test('a set must be a list, although JSONata unwraps singleton lists', async () => {
    const careless = bound(`${head}  set-read: { request: { path: / }, answers: [{ ok: body.rows.v }] }\n`);
    const two = await outcomeOf(careless, set, responseWith(200, { rows: [{ v: 1 }, { v: 2 }] }));
    expect(JSON.parse(JSON.stringify(two))).toMatchObject({ value: [1, 2] });
    expect(await outcomeOf(careless, set, responseWith(200, { rows: [{ v: 1 }] }))).toMatchObject({ kind: 'info' });
  });

  test('a request with a missing value is not sent, and the error names its line', async () => {
    const conditional = bound(`${head}
  write:
    - request: { path: / }
      answers: [{ next: { tag: headers.ETag, missing: headers.Age } }]
    - request: { method: PUT, path: /, headers: { If-Match: '{{tag}}', Age: '{{missing}}' } }
`);
    const write: Operation = { f: 'write', key: 'x', value: 1 };
    const withTag = (headers: Record<string, string>): HttpResponse => ({ status: 200, headers, body: {} });
    const { requests } = await exchange(conditional, write, [withTag({ etag: '"7"', age: '3' })]);
    expect(requests[1]!.headers).toEqual({ 'if-match': '"7"', age: '3' });
    const lacking = await exchange(conditional, write, [withTag({ etag: '"7"' })]);
    expect(lacking.requests).toHaveLength(1);
    expect(lacking.outcome).toMatchObject({
      kind: 'info',
      error: expect.stringMatching(/^not sent: it\.yaml:\d+:\d+: \{\{missing\}\} has no value$/),
    });
  });

  test('conditional values and optional arguments may be omitted', async () => {
    const system = bound(`options: { reads: { summary: s, default: strict, values: [strict, stale] } }
${head}
  read: { request: { path: '/{{key}}{{options.reads = "stale" ? "?stale"}}' } }
  cas: { request: { path: /, body: { from: '{{(from != null ? from)}}', to: '{{to}}' } } }
  acquire: { request: { path: /, body: { seconds: '{{waitMs / 1000}}', lock: '{{lock}}' } } }
`);
    const read: Operation = { f: 'read', key: 'x' };
    expect((await requestOf(system, read)).path).toBe('/x');
    expect((await requestOf(system.configured!({ reads: 'stale' }), read)).path).toBe('/x?stale');
    expect((await requestOf(system, { f: 'cas', key: 'x', value: [null, 2] })).body).toEqual({ to: 2 });
    const acquire: Operation = { f: 'acquire', key: 'l', value: { owner: 'a', ttlMs: 5 } };
    expect((await requestOf(system, acquire)).body).toEqual({ lock: 'l' });
  });

  test('a possibly truncated body is not treated as a rejection', async () => {
    const system = bound(`${head}
  cas: { request: { path: / }, answers: [{ when: body.done, ok: true }, { when: status = 200, ok: false }] }
  set-add: { request: { path: / }, answers: [{ when: body.done, ok: true }, { when: status = 200, failed: body }] }
  counter-add: { request: { path: / }, answers: [{ when: body.done, ok: body.n }, { when: status = 200, again: true }] }
  read:
    request: { path: / }
    answers: [{ when: status = 200 and $exists(body.value), ok: body.value }, { when: status = 404, ok: null }]
`);
    const calls: Operation[] = [
      { f: 'cas', key: 'x', value: [1, 2] },
      { f: 'add', object: 'set', key: 'x', value: 1 },
      { f: 'add', object: 'counter', key: 'x', value: 1 },
    ];
    for (const call of calls) {
      expect(await outcomeOf(system, call, cut)).toMatchObject({
        kind: 'info',
        error: expect.stringMatching(/^it\.yaml:\d+:\d+: .*Content-Length/),
      });
      const whole = (await outcomeOf(system, call, responseWith(200, { done: false }))) as { readonly error?: string };
      expect(whole.error ?? '').not.toContain('Content-Length');
    }
    expect(await outcomeOf(system, { f: 'read', key: 'x' }, { ...cut, status: 404 })).toMatchObject({ value: null });
    const inTwo = bound(`${head}
  counter-add:
    - { request: { path: / }, harmless: true, answers: [{ when: status = 200, next: { total: (body.n ?? 0) + delta } }] }
    - { request: { path: '/{{total}}' }, answers: [{ ok: total }] }
`);
    expect(await outcomeOf(inTwo, calls[2]!, cut)).toMatchObject({ kind: 'info' });
  });
});

describe('the operations of applications', () => {
  const system = bound(`jobs: { effects: exactly-once, mayOverlap: false, within: 500ms }
${head}
  idempotent-request:
    request: { method: POST, path: /charges, headers: { idempotency-key: '{{key}}' }, body: { amount: '{{value}}' } }
    answers: [{ when: status = 200, ok: '{"reply": body}' }, { when: status = 409, ok: '{"inProgress": true}' }]
  idempotent-effects: { request: { path: '/charges/{{key}}' }, answers: [ok: '[body.id]'] }
  job-submit: { request: { method: PUT, path: '/jobs/{{key}}' }, answers: [ok: true] }
  job-status: { request: { path: '/jobs/{{key}}' }, answers: [ok: body] }
`);
  const job = { finished: true, effects: 1, executions: [{ worker: '4711', startedMs: 1 }] };

  test('jobs declares the guarantees', () =>
    expect(system.guarantees?.jobs).toEqual({ effects: 'exactly-once', mayOverlap: false, within: '500ms' }));

  test.each<[string, HttpResponse, object]>([
    ['idempotent-request', responseWith(200, { id: '12' }), { result: { reply: { id: '12' } } }],
    ['idempotent-request', responseWith(409), { result: { inProgress: true } }],
    ['idempotent-effects', responseWith(200, []), { value: [] }],
    ['idempotent-effects', responseWith(200, [{ id: '12' }]), { value: ['12'] }],
    ['job-submit', responseWith(202), {}],
    ['job-status', responseWith(200, job), { value: job }],
  ])('%s reads %j', async (f, response, seen) => {
    expect(await outcomeOf(system, { f, key: 'k', value: 5 }, response)).toMatchObject({ kind: 'ok', ...seen });
  });
});

test('a status can compare the leader with the name of the node', async () => {
  const { health } = bound(
    "name: it\nsummary: s\nstatus: { request: { path: '/{{node}}' }, leads: body.leader = node }",
  );
  const http = async ({ path }: { path: string }) => ({
    status: path.startsWith('/n') ? 200 : 404,
    body: { leader: 'n2' },
  });
  const statuses = await Promise.all(['n1', 'n2'].map((node) => health.status({ node, http } as never)));
  expect(statuses.map((status) => status?.role)).toEqual(['follower', 'leader']);
});
