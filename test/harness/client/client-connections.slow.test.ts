import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import { DirectPerformer } from '../../../harness/client/performer.ts';
import type { Perform } from '../../../system-under-test/contract/operation.ts';
import type { Connections } from '../../../system-under-test/contract/system.ts';

interface Line {
  readonly port: number;
  readonly number: number;
}

const ports: Readonly<Record<string, number>> = { n1: 1, n2: 2 };
const timeoutMs = 1000;

/** A client of a system whose connections are opened by `dial`. */
function clientOf(dial: (port: number, signal: AbortSignal) => Line | Promise<Line>, act: Perform<Line>) {
  const closed: Line[] = [];
  const connections: Connections<Line> = {
    open: async ({ port }, signal) => dial(port, signal),
    close: (line) => {
      closed.push(line);
    },
  };
  const addressOf = (node: string) => (ports[node] === undefined ? undefined : { host: 'h', port: ports[node] });
  const performer = new DirectPerformer({
    system: { operations: { act: act as Perform } },
    nodes: ['n1', 'n2'],
    transport: new HttpTransport(addressOf, {}, connections as Connections<unknown>),
    time: { nowNs: () => performance.now() * 1e6 },
    pause: async () => undefined,
  });
  const perform = (node = 'n1') => performer.perform({ node, operation: { f: 'act' }, timeoutMs });
  return { closed, perform, close: () => performer.close() };
}

const counting = () => {
  let opened = 0;
  return (port: number): Line => ({ port, number: ++opened });
};
const returnsConnection: Perform<Line> = async (_, { connection }) => ({ value: { ...(await connection()) } });

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

describe('a client has one connection to each node', () => {
  test('it is reused, and closed with the client', async () => {
    const { closed, perform, close } = clientOf(counting(), returnsConnection);
    expect(await perform()).toEqual({ kind: 'ok', value: { port: 1, number: 1 } });
    expect(await perform('n2')).toEqual({ kind: 'ok', value: { port: 2, number: 2 } });
    expect(await perform()).toEqual({ kind: 'ok', value: { port: 1, number: 1 } });
    await close();
    expect(closed.map(({ port }) => port)).toEqual([1, 2]);
  });

  test('it is replaced after a failure, since a late response might still arrive', async () => {
    let isBroken = true;
    const { closed, perform } = clientOf(counting(), async (operation, context) => {
      const seen = await returnsConnection(operation, context);
      if (isBroken) throw new Error('reset');
      return seen;
    });
    expect(await perform()).toEqual({ kind: 'info', error: 'reset' });
    expect(closed).toHaveLength(1);
    isBroken = false;
    expect(await perform()).toEqual({ kind: 'ok', value: { port: 1, number: 2 } });
  });
});

describe('without a connection an operation fails definitely', () => {
  test('when the node refuses it; the next operation tries again', async () => {
    const open = counting();
    let isUp = false;
    const { perform } = clientOf((port) => {
      if (!isUp) throw new Error('ECONNREFUSED');
      return open(port);
    }, returnsConnection);
    expect(await perform()).toEqual({ kind: 'fail', error: 'ECONNREFUSED' });
    isUp = true;
    expect((await perform()).kind).toBe('ok');
  });

  test('when the node is not running', async () => {
    const performed = clientOf(counting(), returnsConnection).perform('n9');
    await vi.advanceTimersByTimeAsync(1);
    expect(await performed).toMatchObject({ kind: 'fail', error: expect.stringMatching(/^no-address/) });
  });

  test('when connecting times out; the attempt is aborted and a late connection is closed', async () => {
    const late = Promise.withResolvers<Line>();
    let signal: AbortSignal | undefined;
    const { closed, perform, close } = clientOf((_, given) => {
      signal = given;
      return late.promise;
    }, returnsConnection);
    const performed = perform();
    await vi.advanceTimersByTimeAsync(timeoutMs);
    expect(await performed).toEqual({ kind: 'fail', error: 'connect-timeout' });
    expect(signal!.aborted).toBe(true);
    late.resolve({ port: 1, number: 1 });
    await vi.advanceTimersByTimeAsync(0);
    expect(closed).toHaveLength(1);
    await close();
  });
});

test('closing a client does not wait for a pending connection', async () => {
  const { perform, close } = clientOf(() => new Promise<never>(() => undefined), returnsConnection);
  const performed = perform();
  await vi.advanceTimersByTimeAsync(1);
  await close();
  expect((await performed).kind).toBe('fail');
});
