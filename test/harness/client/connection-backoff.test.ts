import { expect, test, vi } from 'vitest';
import { withBackoff } from '../../../harness/client/connection-backoff.ts';

function setUp() {
  const open = vi.fn<() => Promise<string>>().mockRejectedValue(new Error('refused'));
  const delays: number[] = [];
  const connections = withBackoff({ open, close: () => undefined }, async (ms) => delays.push(ms));
  const connect = (node = 'n1', { signal } = new AbortController()) =>
    connections.open({ node, host: '127.0.0.1', port: 1 }, signal).catch((error) => error.message);
  return { open, delays, connect, connectMany: () => Promise.all(Array.from({ length: 20 }, () => connect())) };
}

test('clients share one attempt after each growing delay, and all connect once the node is back', async () => {
  const { open, delays, connect, connectMany } = setUp();
  await connect();
  for (let round = 0; round < 6; round++) expect(await connectMany()).toEqual(Array(20).fill('refused'));
  expect(open).toHaveBeenCalledTimes(7);
  open.mockResolvedValue('connected');
  await connect('n2');
  expect(delays).toEqual([10, 20, 40, 80, 160, 160]);
  expect(await connectMany()).toEqual(Array(20).fill('connected'));
  expect(open).toHaveBeenCalledTimes(28);
  await connect();
  expect(delays).toHaveLength(7);
});

test('an attempt that hangs holds up no later client', async () => {
  const { open, connect } = setUp();
  await connect();
  open.mockReturnValueOnce(new Promise(() => undefined)).mockResolvedValue('connected');
  void connect();
  await vi.waitFor(() => expect(open).toHaveBeenCalledTimes(2));
  expect(await connect()).toBe('connected');
});

test("one client's timeout is not the failure of another", async () => {
  const { open, connect } = setUp();
  await connect();
  open.mockRejectedValueOnce(new Error('aborted')).mockResolvedValue('connected');
  const timeout = new AbortController();
  const both = Promise.all([connect('n1', timeout), connect()]);
  timeout.abort();
  expect(await both).toEqual(['aborted', 'connected']);
});
