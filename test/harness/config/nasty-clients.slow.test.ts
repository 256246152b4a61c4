import { EventEmitter } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { defineSystem, didNotHappen, type SystemDefinition } from '../../../harness/api/index.ts';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import { DirectPerformer, type Outcome } from '../../../harness/client/performer.ts';
import { TimeLimit } from '../../../harness/client/time-limit.ts';
import { realTime } from '../../../harness/support/real-time.ts';
import type { Operation } from '../../../system-under-test/contract/operation.ts';
import { systemIn } from '../../../system-under-test/define/system-in.ts';

const never = new Promise<never>(() => undefined);
const read: Operation = { f: 'read', key: 'k' };

/** Creates one client of a system with this definition. */
function clientOf<Client>(definition: Pick<SystemDefinition<Client>, 'connect' | 'close' | 'operations'>) {
  const system = systemIn(defineSystem({ name: 'nasty', start: () => ['true'], ...definition }));
  const time = realTime();
  const transport = new HttpTransport(() => ({ host: 'localhost', port: 1 }), {}, system.connections);
  const limit = new TimeLimit(time);
  const performer = new DirectPerformer({ system, nodes: ['n1'], transport, time, pause, limit });
  return (operation: Operation, timeoutMs = 300): Promise<Outcome> =>
    performer.perform({ node: 'n1', operation, timeoutMs });
}

test('a client that hangs times out, and the next operation gets a new connection', async () => {
  let connections = 0;
  const closed: number[] = [];
  const perform = clientOf({
    connect: () => ++connections,
    close(client) {
      closed.push(client);
      return never;
    },
    operations: { read: (client) => (client === 1 ? never : client) },
  });
  expect(await perform(read)).toEqual({ kind: 'info', error: 'timeout' });
  expect(await perform(read)).toEqual({ kind: 'ok', value: 2 });
  expect(closed).toEqual([1]);
});

test('an operation without a connection fails definitely, and a slow connection serves the next one', async () => {
  const slow = Promise.withResolvers<string>();
  const perform = clientOf({ connect: () => slow.promise, operations: { read: (client) => client } });
  expect(await perform(read, 2000)).toEqual({ kind: 'fail', error: 'no connection: no response within 1000 ms' });
  slow.resolve('slow');
  expect(await perform(read)).toEqual({ kind: 'ok', value: 'slow' });
});

test('a connection that arrives after it was abandoned is closed', async () => {
  let connections = 0;
  const closed: number[] = [];
  const late = Promise.withResolvers<number>();
  const perform = clientOf({
    connect: () => (++connections === 1 ? late.promise : connections),
    close: (client) => closed.push(client),
    operations: { read: (client) => client },
  });
  expect(await perform(read)).toEqual({ kind: 'info', error: 'timeout' });
  expect(await perform(read)).toEqual({ kind: 'ok', value: 2 });
  late.resolve(1);
  await pause(0);
  expect(closed).toEqual([1]);
});

test('an unhandled error event fails only the operation', async () => {
  const perform = clientOf({
    connect: () => new EventEmitter(),
    operations: {
      read: () => {
        setImmediate(() => new EventEmitter().emit('error', new Error('reset by a callback')));
        return never;
      },
      write: (client) => client.emit('error', new Error('its client is told')),
    },
  });
  expect(await perform(read, 1000)).toEqual({ kind: 'info', error: 'reset by a callback' });
  expect(await perform({ f: 'write', key: 'k', value: 1 })).toEqual({ kind: 'ok' });
});

test('an error after the response, or a duplicate response, is ignored', async () => {
  const thrown = Promise.withResolvers<void>();
  const perform = clientOf({
    connect: () => 'client',
    operations: {
      read: () =>
        new Promise((resolve) => {
          resolve(1);
          resolve(2);
          setImmediate(() => {
            thrown.resolve();
            throw new Error('late');
          });
        }),
    },
  });
  expect(await perform(read)).toEqual({ kind: 'ok', value: 1 });
  await thrown.promise;
  expect(await perform(read)).toEqual({ kind: 'ok', value: 1 });
});

test('only didNotHappen makes a failure definite', async () => {
  const perform = clientOf({
    connect: () => 'client',
    operations: {
      read: () => Promise.reject('no Error at all'),
      write: (_, { value }) => {
        throw value === 1 ? didNotHappen('read-only') : new Error('reset');
      },
    },
  });
  expect(await perform(read)).toEqual({ kind: 'info', error: 'no Error at all' });
  expect(await perform({ f: 'write', key: 'k', value: 1 })).toEqual({ kind: 'fail', error: 'read-only' });
  expect(await perform({ f: 'write', key: 'k', value: 2 })).toEqual({ kind: 'info', error: 'reset' });
});

test.each<[unknown, Operation, string]>([
  [undefined, read, "operation 'read' returned undefined; it must return the value, or null if the key does not exist"],
  [new Date(0), read, "operation 'read' returned 1970-01-01T00:00:00.000Z; it must return the value, or null"],
  [12n, read, "operation 'read' returned 12n"],
  ['OK', { f: 'cas', key: 'k', value: [1, 2] }, "operation 'cas' returned 'OK'; it must return true if"],
  [undefined, { f: 'read', key: 'k', object: 'set' }, "operation 'set-read' returned undefined; it must return a list"],
])('%s is rejected with the expected result type', async (given, operation, why) => {
  const answer = () => given as never;
  const perform = clientOf({ connect: () => 'client', operations: { read: answer, cas: answer, 'set-read': answer } });
  expect(await perform(operation)).toEqual({
    kind: 'info',
    misread: 'unreadable',
    error: expect.stringContaining(why),
  });
});
