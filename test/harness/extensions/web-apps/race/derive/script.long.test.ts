import fc from 'fast-check';
import { expect, test } from 'vitest';
import { addMissingCookies } from '../../../../../../harness/extensions/web-apps/race/derive/record/missing-cookies.ts';
import { Recording } from '../../../../../../harness/extensions/web-apps/race/derive/record/recording.ts';
import { routeOf } from '../../../../../../harness/extensions/web-apps/race/derive/script/routes.ts';
import { scriptOf } from '../../../../../../harness/extensions/web-apps/race/derive/script/script.ts';
import { racingOf } from '../../../../../../harness/extensions/web-apps/system/race.ts';
import { clusterOf } from '../../../../../../harness/run/plan.ts';
import type { HttpRequest } from '../../../../../../system-under-test/contract/http.ts';

const { system } = clusterOf({
  system: `${import.meta.dirname}/../../../../../../examples/tickets/tickets.yaml`,
  environment: 'local',
  options: {},
});

type Step = [
  request: Partial<HttpRequest>,
  response?: { status?: number; headers?: Record<string, string>; body?: unknown },
];

const textOf = (body: unknown) => (typeof body === 'string' ? body : (JSON.stringify(body) ?? ''));
const onTheWire = ({ path = '/', headers = {}, body, text }: Partial<HttpRequest>) => ({
  path,
  headers,
  text: text ?? textOf(body),
});
const form = (fields: string[][]) => ({
  headers: { 'content-type': 'application/x-www-form-urlencoded' },
  text: String(new URLSearchParams(fields as [string, string][])),
});

/** Records one conversation, and replays it against the responses of another. It must then send that one's requests. */
async function expectReplay(recorded: Step[], later = recorded, client = racingOf(system)!.createClient()) {
  const recording = new Recording();
  for (const [request, { status = 200, headers = {}, body = {} } = {}] of recorded) {
    const { text, ...sent } = onTheWire(request);
    recording.add(
      'http://app',
      { ...sent, method: 'POST', body: Buffer.from(text) },
      { status, headers, body: Buffer.from(textOf(body)) },
    );
  }
  const script = scriptOf(recording.exchanges, client);
  const sent: object[] = [];
  for (const [at, { entry }] of script.entries())
    await client.send(entry, async (request) => {
      sent.push(onTheWire(request));
      return { status: 200, body: {}, ...later[at]![1] } as never;
    });
  expect(sent, JSON.stringify(script)).toEqual(later.map(([request]) => onTheWire(request)));
  return { saved: JSON.stringify(script), client };
}

const token = (encoding: BufferEncoding) =>
  fc
    .noBias(fc.uint8Array({ minLength: 20, maxLength: 20 }))
    .map((bytes) => `a1${Buffer.from(bytes).toString(encoding)}`);
const id = fc.integer({ min: 1, max: 3 });
const values = fc.noShrink(
  fc.record({
    show: id,
    order: id,
    page: id,
    bearer: token('base64url'),
    csrf: token('base64'),
    alice: token('hex'),
    bob: token('hex'),
    link: token('hex'),
  }),
);

const conversation = ({
  show,
  order,
  page,
  bearer,
  csrf,
  alice,
  bob,
  link,
}: Record<string, string | number>): Step[] => [
  [{ path: '/login' }, { headers: { 'set-cookie': `sid=${alice}; Path=/`, 'x-auth-token': `${bearer}` } }],
  [{ path: '/login' }, { headers: { 'set-cookie': `sid=${bob}; Path=/` } }],
  [
    { path: '/shows', headers: { cookie: `sid=${alice}`, 'x-xsrf-token': `${alice}` } },
    { body: { data: { id: show } } },
  ],
  [
    { path: '/graphql', body: { query: 'mutation { createOrder { id } }' } },
    { body: { data: { createOrder: { id: `${order}` } } } },
  ],
  [
    {
      path: `/shows/${show}/seats/2`,
      headers: { cookie: `sid=${bob}` },
      body: { orderId: order!, show_ids: [`${show}`], quantity: 1 },
    },
  ],
  [
    {
      path: '/graphql',
      body: { query: `mutation { cancelOrder(id: "${order}") }` },
      headers: { authorization: `Bearer ${bearer}` },
    },
  ],
  [
    { path: '/form' },
    { body: `<html><input name="a" value="b"><input name="csrf" value="${csrf}"><a href="/invite/${link}">` },
  ],
  [
    { path: '/pages', ...form([['csrf', `${csrf}`]]) },
    { status: 302, headers: { location: `/pages/${page}/edit` } },
  ],
  [
    {
      path: `/pages/${page}.json?invite=${link}`,
      ...form([
        ['tag', 'a b'],
        ['tag', 'c'],
        ['csrf', `${csrf}`],
      ]),
    },
  ],
  [{ path: '/keys', body: { [link!]: 1 } }],
];

test('ids, tokens and cookies are carried to where the client had put them', () =>
  fc.assert(
    fc.asyncProperty(values, values, async (first, second) => {
      const { saved } = await expectReplay(conversation(first), conversation(second));
      for (const value of Object.values(first).filter((one) => typeof one === 'string'))
        expect(saved).not.toContain(value);
    }),
    { seed: 1, numRuns: 25 },
  ));

test('recorded text stays text, also next to a carried value', () => {
  const pieces = fc.array(
    fc.constantFrom('{', '}', '{{', '}}', ' ', '"', '$uuid()', 'é', '\n', ',ID,', '{ID}', ' ID '),
    { minLength: 1, maxLength: 5 },
  );
  const steps = (text: string, id: string): Step[] => [
    [{}, { body: { id } }],
    [{ body: { note: text.replaceAll('ID', id) } }],
  ];
  return fc.assert(
    fc.asyncProperty(
      pieces,
      async (all) => void (await expectReplay(steps(all.join(''), 'ab12cd34'), steps(all.join(''), 'ef56ab78'))),
    ),
    { seed: 2, numRuns: 300 },
  );
});

test('the last row of a list is found in a shorter list too', () => {
  const steps = (ids: number[]): Step[] => [
    [{ path: '/shows' }, { body: ids.map((id) => ({ id })) }],
    [{}, { body: ids.map((id) => `<a href="/halls/${id}"><a href="/halls/${id}/edit">`).join('') }],
    [{ path: `/shows/${ids.at(-1)}/halls/${ids.at(-1)}` }],
  ];
  return expectReplay(steps([4, 9]), steps([1]));
});

test('a credential that is a number is hidden too', async () => {
  const { saved, client } = await expectReplay([[{ body: { pin: 4829 } }]]);
  expect(saved + client.redactor.excerpt({ pin: 4829 })).not.toContain('4829');
});

test('a reference is carried by its value, and another field with that value is marked', async () => {
  const steps = (id: number): Step[] => [
    [{ path: '/users' }, { body: { id } }],
    [{ path: '/send', body: { to: id, amount: 4 } }],
  ];
  expect((await expectReplay(steps(4), steps(2))).saved).toContain('"ambiguous":["amount"]');
});

test('a number beyond a double keeps its digits', () => expectReplay([[{ text: '{"id":9007199254740993}' }]]));

test.each<Partial<HttpRequest>>([
  { body: { user: { password: 'hunter2' } } },
  { body: { query: 'mutation { login(user: "a", password: "hunter2") }' } },
  { body: { query: 'mutation ($p: String!) { login(password: $p) }', variables: { p: 'hunter2' } } },
  { body: { passwords: ['hunter2'] } },
  { body: { password: { current: 'hunter2' } } },
  { body: { tokens: [{ access: 'hunter2' }] } },
  { text: '{"id":9007199254740993,"apiKeys":["hunter2"]}' },
  { path: '/?api_key=hunter2' },
  { headers: { authorization: 'Basic hunter2' } },
  { headers: { 'x-parse-master-key': 'hunter2' } },
  { headers: { cookie: 'sid=hunter2' } },
  form([['user[password]', 'hunter2']]),
  form([
    ['pwd', 'hunter2'],
    ['a', ''],
    ['a', ''],
  ]),
  { text: '--x\r\nContent-Disposition: form-data; name="user[password]"\r\n\r\nhunter2\r\n--x--' },
  { text: '<user><password>hunter2</password></user>' },
])('the credential in %j is sent, but not saved', async (request) => {
  const { saved, client } = await expectReplay([[request]]);
  expect(saved).not.toContain('hunter2');
  expect(client.redactor.excerpt(request)).not.toContain('hunter2');
});

test.each([
  [{ path: '/api/v1/shows/17/seats?page=2' }, 'POST /api/v1/shows/:id/seats'],
  [{ path: '/issues/7.json' }, 'POST /issues/:id.json'],
  [
    { path: '/graphql', body: { query: 'mutation Add($id: ID!) { alias: addItem(id: $id) { id } }' } },
    'POST /graphql addItem',
  ],
  [{ path: '/ajax.php', ...form([['action', 'vote']]) }, 'POST /ajax.php vote'],
])('%j has the route %s', (request, route) => {
  expect(routeOf({ method: 'POST', ...request })).toBe(route);
});

test.each(['/events/game-night-', '/e/'])('a slug of only letters is carried from a redirect to %s', async (prefix) => {
  const steps = (slug: string): Step[] => [
    [{ path: '/events' }, { status: 302, headers: { location: prefix + slug } }],
    [{ path: `${prefix}${slug}/join` }],
  ];
  await expectReplay(steps('ebrsy'), steps('fbu7n'));
});

test('a declared secret is not saved, wherever it is in a request', async () => {
  const secret = `hunter's "x"`;
  const client = racingOf(system)!.createClient();
  client.addSecret('LOGIN', secret);
  const body = { note: `use ${secret} here`, json: JSON.stringify([secret]) };
  const steps: Step[] = [[{ path: `/?q=${encodeURIComponent(`a ${secret}`)}`, body }]];
  expect((await expectReplay(steps, steps, client)).saved).not.toContain('hunter');
});

test('the fields of a route with a secret name are not credentials', async () => {
  const { saved } = await expectReplay([[{ path: '/auth/tokens', body: { user: 'alice', tokens: 500 } }]]);
  expect(saved).not.toContain('secrets');
});

test.each([
  ['x-xsrf-token', 'XSRF-TOKEN', 'new12345='],
  ['x-csrftoken', 'shop_csrf_token', 'new12345='],
  ['x-form-token', 'form_token', 'new12345='],
  ['x-api-key', 'XSRF-TOKEN', 'old12345='],
])('without recorded cookies, the header %s after the cookie %s is %s', async (header, cookie, expected) => {
  const recording = new Recording();
  const body = Buffer.alloc(0);
  for (const headers of [{}, { [header]: 'old12345=' }])
    recording.add('', { method: 'POST', path: '/', headers, body }, { status: 200, headers: {}, body }, 'browser');
  const client = racingOf(system)!.createClient();
  const sent: unknown[] = [];
  const issuing = (token: string) => async (request: HttpRequest) => {
    sent.push(request.headers?.[header]);
    return { status: 200, body: {}, headers: { 'set-cookie': ['_csrf=key12345', `${cookie}=${token}%3D; Path=/`] } };
  };
  await addMissingCookies(recording, client, (replay) => replay(issuing('trial123')), new AbortController().signal);
  for (const { entry } of scriptOf(recording.exchanges, client)) await client.send(entry, issuing('new12345'));
  expect(sent.at(-1)).toBe(expected);
  expect(recording.notes.join().includes(cookie)).toBe(expected.startsWith('new'));
});

test('a deeply nested body is replayed with its carried values', () => {
  const steps = (id: string): Step[] => [
    [{}, { body: { id } }],
    [{ text: `${'['.repeat(500)}"${id}"${']'.repeat(500)}` }],
  ];
  return expectReplay(steps('ab12cd34'), steps('ef56ab78'));
});

test('a request with too many carried values is not sent', async () => {
  const body = Array.from({ length: 2001 }, (_, at) => `id${1e6 + at}`);
  const response = { status: 200, body };
  const client = racingOf(system)!.createClient();
  const [, bulk] = scriptOf(
    [null, body].map((sent) => ({ request: { method: 'POST', path: '/', body: sent }, response })),
    client,
  );
  expect((await client.send(bulk!.entry, async () => response)).body).toContain('more than 2,000 carried values');
});

test('a multipart form is shown as its names and values, without a password', async () => {
  const part = (name: string, value: string) =>
    `--B\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`;
  const entry = {
    method: 'POST' as const,
    path: '/',
    text: `${part('title', 'a b')}${part('password', 'hunter2222')}--B--\r\n`,
  };
  const answer = await racingOf(system)!
    .createClient()
    .send(entry, async () => ({ status: 200, headers: {}, body: {} }) as never);
  expect(answer.request).toBe('POST / title=a b password=***');
});
