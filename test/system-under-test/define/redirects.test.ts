import { describe, expect, test } from 'vitest';
import { locate } from '../../../harness/client/address-book.ts';
import { Client } from '../../../harness/client/client.ts';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import { RequestContext } from '../../../harness/client/request-context.ts';
import { isTimeout } from '../../../harness/client/request-timeout.ts';
import { failedReply, type Reply, type Transport } from '../../../harness/client/transport.ts';
import type { HttpRequest, StreamResponse } from '../../../system-under-test/contract/http.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { bound, head } from '../plug-in/bound.ts';

const nodes = ['n1', 'n2'];
const time = { nowNs: () => 0 };
const response = (status: number, body: Json = {}): Reply => ({ kind: 'response', status, body });
const redirect = (status: number, location?: string): Reply => ({
  kind: 'response',
  status,
  body: {},
  headers: location === undefined ? {} : { location },
});
const toLeader = (status = 307): Reply => redirect(status, 'http://n2/kv/x');
const refused = failedReply('refused', '');

/** Nodes that give these replies in order, and then repeat the last. */
function scripted(...replies: Reply[]) {
  const sent: (HttpRequest & { node: string })[] = [];
  const send = async (node: string, request: HttpRequest) =>
    replies[Math.min(sent.push({ ...request, node }), replies.length) - 1]!;
  const transport: Transport = {
    send,
    stream: async (node, request) => (await send(node, request)) as StreamResponse,
    locate: (location, from) => locate(location, from, { n1: ['n1:80'], n2: ['n2:80'] }, () => undefined),
    close: async () => undefined,
  };
  const options = { node: 'n1', nodes, transport, time, timeoutMs: 100 };
  return { sent, transport, options, context: new RequestContext(options) };
}

const store = (rules = '') => `headers: { x-token: t }
answers: [{ when: status = 503, failed: '"no leader"' }, ${rules}]
${head}
  write:
    request: { method: POST, path: '/kv/{{key}}', body: '{{value}}' }
    answers: [{ when: status = 200, ok: true }]
  read:
    request: { path: '/kv/{{key}}' }
    answers: [{ when: status = 200, ok: body.value }]
`;

async function perform(file: string, f: string, ...replies: Reply[]) {
  const { sent, transport } = scripted(...replies);
  const performer = new DirectPerformer({ system: bound(file), nodes, transport, time, pause: async () => undefined });
  const client = new Client({ performer, nodes, timeoutMs: 100, attempts: 1, sessions: false });
  return { ...(await client.perform({ f, key: 'x', value: 5 })), sent };
}

describe('an operation', () => {
  test.each([301, 302, 307, 308])('is repeated unchanged after a %i, and belongs to the leader', async (status) => {
    const request = { method: 'POST', path: '/kv/x', body: 5, headers: { 'x-token': 't' } };
    expect(await perform(store(), 'write', toLeader(status), response(200))).toMatchObject({
      type: 'ok',
      node: 'n2',
      redirectedBy: 'n1',
      sent: nodes.map((node) => ({ ...request, node })),
    });
  });

  test.each([
    [307, 'ok', 3],
    [302, 'info', 2],
  ])('that is rejected with `again` after a %i is %s', async (status, type, requests) => {
    const file = store('{ when: status = 409, again: true }');
    const result = await perform(file, 'write', toLeader(status), response(409), response(200));
    expect([result.type, result.sent.length]).toEqual([type, requests]);
  });

  test.each([
    [307, 'info', refused],
    [308, 'fail', response(503)],
    [301, 'info', refused],
    [301, 'fail', response(503)],
    [302, 'info', refused],
    [302, 'info', response(503)],
    [307, 'info', failedReply('timeout', '')],
  ])('that ends badly after a %i is a %s (%#)', async (status, type, last) => {
    const error = expect.stringMatching(/, after a redirect from n1$/);
    expect(await perform(store(), 'write', toLeader(status), last)).toMatchObject({ type, node: 'n2', error });
  });

  test.each([
    [303, 'http://n2/kv/x'],
    [302, 'http://n2/results/1'],
    [302, 'http://n2/kv/x?saved=1'],
    [301, '/kv/x'],
  ])('that writes is neither repeated nor failed after a %i to %s', async (status, location) => {
    const error = expect.stringContaining('the POST may already have taken effect');
    const result = (rule: string) => perform(store(rule), 'write', redirect(status, location));
    expect(await result('{ failed: body }')).toMatchObject({ type: 'info', error, sent: { length: 1 } });
    expect(await result('{ ok: true }')).toMatchObject({ type: 'ok', sent: { length: 1 } });
  });

  test('that times out after a redirect still gets the advice for timeouts', async () => {
    const result = await perform(store(), 'write', toLeader(), failedReply('timeout', ''));
    expect(result.type === 'info' && isTimeout(result.error)).toBe(true);
  });

  test('that uses GET follows a 303, and then cannot fail', async () => {
    const read = (last: Reply) => perform(store(), 'read', redirect(303, '/copies/x'), last);
    expect(await read(response(200, { value: 1 }))).toMatchObject({ value: 1, sent: [{}, { path: '/copies/x' }] });
    expect(await read(response(503))).toMatchObject({ type: 'info' });
  });

  test.each([307, 302])('that circles with %i is unknown', async (status) => {
    const circle = Array.from({ length: 20 }, (_, hop) => redirect(status, `http://${nodes[(hop + 1) % 2]}/kv/x`));
    const error = expect.stringContaining('8 redirects preceded it');
    expect(await perform(store(), 'write', ...circle)).toMatchObject({ type: 'info', error, sent: { length: 9 } });
  });

  test.each([
    ['http://user:password@other.invalid:81/kv/x?token=1', /^HTTP 307 redirects to other.invalid:81, which is not the/],
    [undefined, /^HTTP 307 has no single Location header/],
  ])('is not sent to %s, and no catch-all makes it a success', async (location, error) => {
    const result = await perform(store('{ ok: true }'), 'write', redirect(307, location));
    expect(result).toMatchObject({ type: 'info', error: expect.stringMatching(error), sent: { length: 1 } });
  });

  test('stays unknown if an earlier request had an effect', async () => {
    const file = `${head}
  write:
    - { request: { method: POST, path: /begin }, answers: [{ when: status = 200, next: {} }] }
    - { request: { method: POST, path: /kv/x }, answers: [{ when: status = 200, ok: true }] }
`;
    expect(await perform(file, 'write', response(200), toLeader(), refused)).toMatchObject({ type: 'info' });
  });

  test.each([
    [307, response(200, { ok: true, value: null }), 'ok'],
    [307, refused, 'info'],
    [307, response(503, { ok: false, error: { definite: true } }), 'fail'],
    [302, response(503, { ok: false, error: { definite: true } }), 'info'],
  ])("of faultline's own contract follows a %i (%#)", async (status, last, type) => {
    const file = `serves: [write]\n${head}  read: { request: { path: / } }\n`;
    const result = await perform(file, 'write', redirect(status, 'http://n2/v1/write'), last);
    expect(result).toMatchObject({ type, node: 'n2' });
  });
});

describe('a rule', () => {
  const write = (rule: string) => perform(store(rule), 'write', toLeader(), response(200));

  test.each(['status = 307', 'status >= 300 and status < 400', '$exists(headers.location)'])(
    'with the condition %s keeps the redirect',
    async (when) =>
      expect(await write(`{ when: '${when}', unknown: '"moved"' }`)).toMatchObject({
        error: 'HTTP 307: moved',
        node: 'n1',
      }),
  );

  test.each([
    '{ failed: body }',
    '{ ok: true }',
    '{ when: status != 200, failed: body }',
    '{ when: $not($exists(body.error)), ok: true }',
    '{ when: $parse(body).busy, failed: body }',
    '{ when: status = 308, failed: body }',
  ])('%s does not', async (rule) => expect(await write(rule)).toMatchObject({ type: 'ok', node: 'n2' }));
});

describe('other requests', () => {
  const withSetup = `setup: [{ method: POST, path: /kv/x }]\n`;
  const nodesOf = ({ sent }: ReturnType<typeof scripted>) => sent.map(({ node }) => node);

  test('the setup follows a redirect, and fails if it cannot', async () => {
    const { setUp } = bound(withSetup + store());
    const cluster = scripted(toLeader(), response(200));
    await setUp!(cluster.context);
    expect(nodesOf(cluster)).toEqual(nodes);
    const astray = scripted(redirect(307, 'http://other.invalid/kv/x'));
    await expect(setUp!(astray.context)).rejects.toThrow('not the address of a node');
  });

  test("an application's setup and the status follow none", async () => {
    const application = `name: app\nsummary: s\nstart: { command: [app] }\nrequests: { home: { path: / } }\n`;
    const cluster = scripted(toLeader());
    await bound(withSetup + application).setUp!(cluster.context);
    await bound(store()).health.status(cluster.context);
    expect(nodesOf(cluster)).toEqual(['n1', 'n1']);
  });

  test.each([
    ['', nodes],
    [', succeeds: status = 307', ['n1']],
  ])('an admin action follows one unless it expects it (%#)', async (succeeds, visited) => {
    const { admin } = bound(`admin: { compact: { run: { method: POST, path: /kv/x${succeeds} } } }\n${store()}`);
    const cluster = scripted(toLeader(), response(200));
    await admin!.compact!.perform(cluster.context, 0);
    expect(nodesOf(cluster)).toEqual(visited);
  });

  test('the member list comes from the leader', async () => {
    const file = `members: { request: { path: /kv/x }, add: { path: /add }, remove: { path: /remove } }\n${store()}`;
    const { context } = scripted(toLeader(), response(200, { n2: 7 }));
    const members = await bound(file).members!.list(context, { id: 'n1' }, { n1: 'a', n2: 'b' });
    expect(members).toEqual([{ node: 'n2', name: 7, votes: true }]);
  });

  test('a watch is opened on the leader', async () => {
    const file = `${head}  feed-watch: { request: { path: /kv/x }, format: sse, messages: [{ progress: body }] }\n`;
    async function* messages() {
      yield { body: 3 };
    }
    const { options } = scripted(toLeader(), Object.assign(response(200), { messages: messages() }));
    const received: Json[] = [];
    const context = new RequestContext({ ...options, emit: async (message) => void received.push(message) });
    const watch = { f: 'watch', object: 'feed', key: '', value: { after: null, progress: true } } as const;
    await bound(file).operations['feed-watch']!(watch, context);
    expect([context.servedBy, received]).toEqual(['n2', [{ progress: 3 }]]);
  });
});
