import { PassThrough } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { clientProgram, type DefinedOperations, defineSystem } from '../../../harness/api/index.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import type { System } from '../../../system-under-test/contract/system.ts';

const base = { name: 'feed', start: () => ['server'] };
const watching = (watch: NonNullable<DefinedOperations<null>['feed-watch']>) =>
  defineSystem({ ...base, connect: () => null, operations: { 'feed-watch': watch } });
const program = (script: string) =>
  defineSystem({ ...base, ...clientProgram({ command: ['sh', '-c', script], operations: ['feed-watch'] }) });

/** Subscribes as a watcher does. A `slow` one stops reading after the first message. */
async function subscribe(defined: unknown, { slow = false, scope = '' } = {}) {
  const { operations, connections } = (defined as System).configured!({}, scope);
  const controller = new AbortController();
  const { signal } = controller;
  const slot = await connections!.open({ node: 'n1', host: '127.0.0.1', port: 1 }, signal);
  const messages: Json[] = [];
  const emit = async (message: Json) => {
    messages.push(message);
    if (slow) await new Promise((resume) => signal.addEventListener('abort', resume));
  };
  const context = { node: 'n1', nodes: ['n1'], signal, emit, connection: async () => slot };
  const operation = { f: 'watch', object: 'feed', key: 'w/', value: { after: 3, progress: false } } as const;
  const ended = operations['feed-watch']!(operation, context as never).then(
    () => 'closed',
    (error: Error) => error.message,
  );
  const stop = () => {
    controller.abort();
    void connections!.close(slot);
    return ended;
  };
  return { messages, ended, stop };
}

const eventually = (check: () => void) => vi.waitFor(check, { timeout: 60_000, interval: 10 });

test('a generator gets scoped arguments, is read on demand, and is closed', async () => {
  const steps: string[] = [];
  const system = watching(async function* (_, { prefix, after }) {
    try {
      for (;;) {
        steps.push(prefix);
        yield { events: [{ position: after! + 1, key: `${prefix}a`, value: 1 }] };
      }
    } finally {
      steps.push('closed');
    }
  });
  const { messages, stop } = await subscribe(system, { slow: true, scope: 'run7.' });
  await turn();
  await stop();
  await turn();
  expect(messages).toEqual([{ events: [{ position: 4, key: 'w/a', value: 1 }] }]);
  expect(steps).toEqual(['run7.w/', 'closed']);
});

test('a blocked generator gets a signal, and blocked streams are closed', async () => {
  const nodeStream = new PassThrough({ objectMode: true });
  const cancel = vi.fn();
  const onAbort = vi.fn();
  const systems = [
    watching(() => nodeStream),
    watching(() => new ReadableStream({ cancel })),
    watching(async function* (_, __, { signal }) {
      yield await new Promise<never>(() => signal.addEventListener('abort', onAbort));
    }),
  ];
  for (const system of systems) {
    const { stop } = await subscribe(system);
    await turn();
    expect(await stop()).toBe('closed');
  }
  expect([nodeStream.destroyed, cancel.mock.calls.length, onAbort.mock.calls.length]).toEqual([true, 1, 1]);
});

test('invalid results and guarantees are explained', async () => {
  const { ended } = await subscribe(watching(() => [] as never));
  expect(await ended).toBe("operation 'feed-watch' returned []; it must return an async iterable");
  const late = { ...base, connect: () => null, operations: {}, watch: { withinMs: 60_000 } };
  expect(() => defineSystem(late)).toThrow(/watch\.withinMs: .*15000/);
});

const ready = `echo '{"type":"ready"}'; read -r request;`;
const send = (value: string, id = 1) => `echo '{"id":${id},"type":"message","value":'"${value}"'}';`;

test('all messages of a program are delivered in order, even if it has exited', async () => {
  const script = `${ready} ${send('$request')} i=0; while [ $i -lt 3000 ]; do ${send('$i')} i=$((i+1)); done; exit 3`;
  const { messages, ended, stop } = await subscribe(program(script));
  expect(await ended).toBe('sh exited with exit code 3');
  const request = { id: 1, operation: 'feed-watch', prefix: 'w/', after: 3, progress: false };
  expect(messages).toEqual([request, ...Array(3000).keys()]);
  await stop();
});

test('a line with another id ends the subscription', async () => {
  const { messages, ended, stop } = await subscribe(program(`${ready} ${send('1', 2)} ${send('2')} read -r end`));
  expect(await ended).toContain('invalid response from the client');
  expect(messages).toEqual([]);
  await stop();
});

test('a program that ignores the end of its input is killed', async () => {
  const { messages, stop } = await subscribe(program(`${ready} ${send('$$')} exec sleep 600`), { slow: true });
  await eventually(() => expect(messages).toHaveLength(1));
  await stop();
  await eventually(() => expect(() => process.kill(messages[0] as number, 0)).toThrow('ESRCH'));
});

test('a program that is still starting is killed', async () => {
  const { stop } = await subscribe(program('exec sleep 600'));
  await turn();
  expect(await stop()).toBe('no connection: the client was stopped before it was ready');
});
