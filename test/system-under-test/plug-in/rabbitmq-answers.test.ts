import { expect, test } from 'vitest';
import { systemNamed } from '../../../harness/config/systems.ts';
import { exchange, outcomeOf, requestOf } from '../contract/exchange.ts';

const rabbitmq = (queues: string) => systemNamed('rabbitmq').configured!({ queues });
const dequeue = { f: 'dequeue', key: 'q1' };

test('a dequeue is final on a quorum queue and unconfirmed on a classic one', async () => {
  const delivered = { status: 200, body: [{ payload: '14' }] };
  expect(await outcomeOf(rabbitmq('quorum'), dequeue, delivered)).toMatchObject({ kind: 'ok', value: 14 });
  const classic = (await outcomeOf(rabbitmq('classic'), dequeue, delivered)) as { readonly value?: unknown };
  // With a receipt, the workload would try to acknowledge it.
  expect(classic.value).toEqual({ element: 14 });
});

test('an enqueue that finds no queue creates it, and publishes once more', async () => {
  const published = (routed: boolean) => ({ status: 200, body: { routed } });
  const responses = [published(false), { status: 201, body: null }, published(true)];
  const { requests, outcome } = await exchange(rabbitmq('quorum'), { f: 'enqueue', key: 'q1', value: 1 }, responses);
  expect(requests.map(({ method }) => method)).toEqual(['POST', 'PUT', 'POST']);
  expect(requests[2]).toEqual(requests[0]);
  expect(outcome.kind).toBe('ok');
});

test('a classic queue keeps a message until the management API has received it', async () => {
  expect((await requestOf(rabbitmq('classic'), dequeue)).body).toMatchObject({ ackmode: 'reject_requeue_false' });
  expect((await requestOf(rabbitmq('quorum'), dequeue)).body).toMatchObject({ ackmode: 'ack_requeue_false' });
});

test.each([
  [{ reason: "NOT_FOUND - no queue 'q1' in vhost '/'" }, 'fail'],
  [{ reason: "NOT_FOUND - home node 'n2@host' of durable queue 'q1' in vhost '/' is down or inaccessible" }, 'info'],
  [{}, 'info'],
])('a 404 with %j is recorded as %s', async (body, kind) => {
  expect(await outcomeOf(rabbitmq('classic'), dequeue, { status: 404, body })).toMatchObject({ kind });
});
