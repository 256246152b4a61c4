import { expect, test } from 'vitest';
import { RequestContext } from '../../../../harness/client/request-context.ts';
import type { Transport } from '../../../../harness/client/transport.ts';
import type { StreamMessage, StreamRequest } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { parseWatchMessage } from '../../../../system-under-test/contract/watch.ts';
import { bound, head } from '../../plug-in/bound.ts';

const file = `${head}  feed-watch:
    request: { method: POST, path: '/{{prefix}}', headers: { Last-Event-ID: '{{after != null ? after}}' } }
    format: sse
    send: [{ from: '{{after}}' }, '{{progress ? "progress"}}']
    answers:
      - { when: status = 410, cancelled: body }
      - { when: status = 200, created: true }
    messages:
      - { when: event = "change", events: body.changes }
      - { when: event = "progress", progress: id }
      - { when: event = "ping", ignore: true }
secrets: [TOKEN]
`;

/** `given` is the stream, or the status that refuses it. */
async function watch(given: readonly StreamMessage[] | number, value: Json = { after: null, progress: false }) {
  const emitted: Json[] = [];
  let request: StreamRequest | undefined;
  async function* messages(): AsyncGenerator<StreamMessage> {
    yield* given as readonly StreamMessage[];
  }
  const stream: Transport['stream'] = async (_, sent) => {
    request = sent;
    return typeof given === 'number'
      ? { status: given, body: 'gone' }
      : { status: 200, body: undefined, messages: messages() };
  };
  const context = new RequestContext({
    node: 'n1',
    nodes: ['n1'],
    time: { nowNs: () => 0 },
    timeoutMs: 1000,
    transport: { stream } as Transport,
    emit: async (message) => void emitted.push(parseWatchMessage(message)),
  });
  const perform = bound(file, { TOKEN: 'sesame' }).configured!({}, 'run.').operations['feed-watch']!;
  const error = await perform({ f: 'watch', object: 'feed', key: 'w/', value }, context).then(
    () => undefined,
    ({ message }: Error) => message,
  );
  return { request, emitted, error };
}

test('headers and values without a value are omitted from the request', async () => {
  const common = { method: 'POST', path: '/run.w/', format: 'sse' };
  expect((await watch([])).request).toEqual({ ...common, headers: {}, send: [{ from: null }] });
  expect((await watch([], { after: 0, progress: true })).request).toEqual({
    ...common,
    headers: { 'last-event-id': 0 },
    send: [{ from: 0 }, 'progress'],
  });
});

test('rules turn messages into watch messages, without the scope and without secrets', async () => {
  const change = (position: number, value: Json) => ({ position, key: 'run.w/a', value });
  const { emitted, error } = await watch([
    { event: 'change', body: { changes: change(1, 'sesame') } },
    { event: 'ping', body: '' },
    { event: 'change', body: { changes: [] } },
    { event: 'change', body: { changes: [change(2, null), change(3, 7)] } },
    { event: 'progress', body: '', id: '4' },
  ]);
  const event = (position: number, value: Json) => ({ position, key: 'w/a', value });
  expect(error).toBeUndefined();
  expect(emitted).toEqual([
    { created: true },
    { events: [event(1, '***')] },
    { events: [event(2, null), event(3, 7)] },
    { progress: 4 },
  ]);
});

test('a status can cancel the subscription', async () => {
  expect(await watch(410)).toMatchObject({ emitted: [{ cancelled: 'gone' }], error: undefined });
  expect(await watch(503)).toMatchObject({ emitted: [], error: 'HTTP 503 instead of a stream: gone' });
});

test.each([
  [{ event: 'other', body: 'sesame' }, /^it\.yaml:11:5: no rule matches the event 'other' with the data \*\*\*$/],
  [{ event: 'change', body: {} }, /^it\.yaml:12:35: events has no value for the message \{\}$/],
  [{ event: 'change', body: { changes: { key: 'a' } } }, /^it\.yaml:12:35: invalid watch message/],
])('the message %j ends the subscription', async (message, expected) => {
  const { emitted, error } = await watch([message, { event: 'progress', body: '', id: '4' }]);
  expect(error).toMatch(expected);
  expect(emitted).toEqual([{ created: true }]);
});

test.each([
  ['format: sse', 'format: json-lines', /^it\.yaml:12:11: .*unknown name 'event'/],
  ['format: sse', 'format: websocket', /^it\.yaml:5:16: .*opened with GET, not POST/],
  ['method: POST', 'body: {}', /^it\.yaml:7:5: .*either send or request\.body/],
  ['ignore: true', 'ignore: true, created: true', /^it\.yaml:14:9: .*exactly one of events, progress/],
  ['secrets: [TOKEN]', 'watch: { order: any }', /^it\.yaml:15:10: field 'watch\.order'/],
])('a file with %s changed to %s is refused', (right, wrong, expected) => {
  expect(() => bound(file.replace(right, wrong), { TOKEN: 'sesame' })).toThrow(expected);
});
