import { describe, expect, test } from 'vitest';
import { Client, type ClientOptions } from '../../../harness/client/client.ts';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import { failedReply, type Reply, type SendOptions, type Transport } from '../../../harness/client/transport.ts';
import { realTime } from '../../../harness/support/real-time.ts';
import type { HttpRequest, HttpResponse } from '../../../system-under-test/contract/http.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import { OperationError } from '../../../system-under-test/contract/operation.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { bound, head } from '../../system-under-test/plug-in/bound.ts';

interface Sent {
  readonly node: string;
  readonly request: HttpRequest;
  readonly options: SendOptions;
}

/** Returns these replies in order. */
class Script implements Transport {
  readonly sent: Sent[] = [];
  readonly #replies: Reply[];

  constructor(replies: readonly Reply[]) {
    this.#replies = [...replies];
  }

  async send(node: string, request: HttpRequest, options: SendOptions): Promise<Reply> {
    this.sent.push({ node, request, options });
    const reply = this.#replies.shift();
    if (reply === undefined) throw new Error('the client sent more requests than the script expects');
    return reply;
  }

  async close(): Promise<void> {}
}

const readValue = ({ status, body }: HttpResponse): Json | undefined => {
  if (body === undefined) throw new OperationError(`status ${status} without JSON`, { brokenContract: true });
  const { kind, value } = body as { kind: 'ok' | 'failed' | 'unknown'; value?: Json };
  if (value === 'over') throw new OperationError('the session is over', { didNotHappen: true, sessionOver: true });
  if (kind !== 'ok') throw new OperationError(`said ${kind}`, { didNotHappen: kind === 'failed' });
  return value;
};

/** A system whose outcomes are read from the response body. */
const system: Pick<System, 'operations' | 'openSession'> = {
  operations: {
    async write(_, { http, session }) {
      const value = readValue(
        await http({ method: 'POST', path: '/write', body: (session ?? null) as unknown as Json }),
      );
      return value === undefined ? {} : { value };
    },
    async look(_, { http }) {
      await http({ method: 'GET', path: '/', harmless: true });
      return {};
    },
  },
  openSession: async ({ http }) => readValue(await http({ method: 'POST', path: '/session', body: {} })) as string,
};

const replyWith = (kind: 'ok' | 'failed' | 'unknown', value?: Json): Reply => ({
  kind: 'response',
  status: 200,
  body: { kind, ...(value === undefined ? {} : { value }) },
});
const refused = failedReply('refused', 'ECONNREFUSED');
const lost = failedReply('timeout', 'no answer');

const nodes = ['n1', 'n2', 'n3'];

function clientOf(transport: Transport, options: Partial<ClientOptions> = {}): Client {
  const performer = new DirectPerformer({
    system,
    nodes,
    transport,
    time: { nowNs: () => 0 },
    pause: async () => undefined,
  });
  return new Client({ performer, nodes, timeoutMs: 100, attempts: 1, sessions: false, ...options });
}

function perform(replies: readonly Reply[], options: Partial<ClientOptions> = {}, f = 'write') {
  const transport = new Script(replies);
  const client = clientOf(transport, options);
  return { transport, client, ending: client.perform({ f, key: 'x', value: 1 }) };
}

describe('one attempt', () => {
  test.each([
    ['a refused connection', refused, 'fail'],
    ['a lost response', lost, 'info'],
    ['a definite error', replyWith('failed'), 'fail'],
    ['an indefinite error', replyWith('unknown'), 'info'],
    ['success', replyWith('ok'), 'ok'],
    ['a response that is not JSON', { kind: 'response', status: 200, body: undefined } as Reply, 'info'],
  ])('%s', async (_what, reply, type) => {
    const { transport, ending } = perform([reply]);
    expect((await ending).type).toBe(type);
    expect(transport.sent).toHaveLength(1);
  });

  test('a harmless request without a response fails definitely', async () => {
    const { transport, ending } = perform([lost, lost], { attempts: 2 }, 'look');
    expect(await ending).toMatchObject({ type: 'fail', error: 'timeout' });
    expect(transport.sent.map(({ node }) => node)).toEqual(['n1', 'n2']);
  });

  test('a response that breaks the contract is recorded as a protocol error', async () => {
    const { client, ending } = perform([{ kind: 'response', status: 500, body: undefined }]);
    await ending;
    expect(client.protocolErrors).toEqual([{ f: 'write', error: 'status 500 without JSON' }]);
  });
});

describe('retries, all under one identity', () => {
  const session = replyWith('ok', 'client-9');
  const retrying = { attempts: 3, sessions: true };

  test.each([
    ['refused three times: it never happened', [refused, refused, refused], 'fail', 3],
    ['refused, lost, refused: it may have happened', [refused, lost, refused], 'info', 3],
    ['lost, then a definite error: it may have happened', [lost, replyWith('failed'), replyWith('failed')], 'info', 3],
    ['lost, then ok: it happened once', [lost, replyWith('ok')], 'ok', 2],
    ['ok at once', [replyWith('ok')], 'ok', 1],
  ])('%s', async (_what, replies, type, attempts) => {
    const { transport, ending } = perform([session, ...replies], retrying);
    expect((await ending).type).toBe(type);
    const identities = transport.sent.slice(1).map(({ request }) => request.body);
    expect(identities).toEqual(Array.from({ length: attempts }, () => ({ client: 'client-9', sequence: 1 })));
  });

  test('each retry goes to the next node', async () => {
    const { transport, ending } = perform([session, lost, lost, lost], retrying);
    await ending;
    expect(transport.sent.map(({ node }) => node)).toEqual(['n1', 'n1', 'n2', 'n3']);
  });

  test('an operation fails definitely if no session can be opened', async () => {
    const { transport, ending } = perform([refused, refused, lost], retrying);
    expect(await ending).toMatchObject({ type: 'fail', error: 'no session: timeout' });
    expect(transport.sent.map(({ request }) => request.path)).toEqual(['/session', '/session', '/session']);
  });

  test('a session is opened on the first node that responds', async () => {
    const { transport, ending } = perform([refused, session, replyWith('ok')], retrying);
    expect((await ending).type).toBe('ok');
    expect(transport.sent.map(({ node }) => node)).toEqual(['n1', 'n2', 'n1']);
  });

  test('an operation whose session is over did not happen, and the next one opens another', async () => {
    const over = replyWith('failed', 'over');
    const transport = new Script([session, over, over, over, replyWith('ok', 'client-12'), replyWith('ok')]);
    const client = clientOf(transport, { nodes: ['n1'], ...retrying });
    expect((await client.perform({ f: 'write' })).type).toBe('fail');
    expect((await client.perform({ f: 'write' })).type).toBe('ok');
    expect(transport.sent.at(-1)!.request.body).toMatchObject({ client: 'client-12' });
  });

  test('the sequence counts operations, not attempts', async () => {
    const transport = new Script([session, lost, replyWith('ok'), replyWith('ok')]);
    const client = clientOf(transport, { nodes: ['n1'], ...retrying });
    await client.perform({ f: 'write' });
    await client.perform({ f: 'write' });
    expect(transport.sent.at(-1)!.request.body).toEqual({ client: 'client-9', sequence: 2 });
  });
});

test.each<[string, string, Partial<HttpResponse>, string[]]>([
  ['a success without a rule', '{ when: body = "done", ok: true }', {}, ['unreadable']],
  ['a success that only a catch-all calls unknown', '{ unknown: body }', {}, ['unreadable']],
  ['a success that an unknown rule names', '{ when: body = "locked", unknown: body }', {}, []],
  ['an error without a rule', '{ when: status = 200, ok: true }', { status: 503 }, []],
  ['an error on which a rule throws', '{ when: $number(body) = 1, ok: true }', { status: 503 }, ['unreadable']],
  ['a body that may be cut off', '{ when: body.done, ok: true }', { body: undefined, unframed: true }, ['truncated']],
])('which responses are misread: %s', async (_, rule, response, expected) => {
  const misread: string[] = [];
  const file = bound(`${head}  write: { request: { method: PUT, path: / }, answers: [${rule}] }`);
  const transport: Transport = {
    send: async () => ({ kind: 'response', status: 200, body: 'locked', ...response }),
    close: async () => undefined,
  };
  const performer = new DirectPerformer({
    system: file,
    nodes,
    transport,
    time: realTime(),
    pause: async () => undefined,
  });
  const client = clientOf(transport, { performer, sessions: false, onMisread: (_f, _error, how) => misread.push(how) });
  expect(await client.perform({ f: 'write', key: 'k', value: 1 })).toMatchObject({ type: 'info' });
  expect(misread).toEqual(expected);
});

test('if every node refuses, the result is the refusal of the one that served last', async () => {
  const replies = [refused, replyWith('ok'), refused, replyWith('failed'), refused];
  const { client, ending } = perform(replies, { seeksServer: true });
  expect(await ending).toMatchObject({ type: 'ok', node: 'n2' });
  expect(await client.perform({ f: 'write', key: 'x', value: 2 })).toMatchObject({ error: 'said failed', node: 'n2' });
});

test('if every node refuses, the result is the one response that differs from the others', async () => {
  const file = bound(
    `${head}  write: { request: { method: PUT, path: / }, answers: [{ when: status = 503, failed: body }] }`,
  );
  const bodies = ['not the leader', 'transfer in progress', 'not the leader'];
  const transport = new Script(bodies.map((body) => ({ kind: 'response', status: 503, body })));
  const performer = new DirectPerformer({
    system: file,
    nodes,
    transport,
    time: realTime(),
    pause: async () => undefined,
  });
  const result = await clientOf(transport, { performer, seeksServer: true }).perform({
    f: 'write',
    key: 'k',
    value: 1,
  });
  expect(result).toMatchObject({ type: 'fail', node: 'n2', error: expect.stringContaining('transfer in progress') });
});
