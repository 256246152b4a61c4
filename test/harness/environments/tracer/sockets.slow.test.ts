import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { PortOwners } from '../../../../harness/environments/local/port-owners.ts';
import { type Router, TracedSockets } from '../../../../harness/environments/tracer/network/traced-sockets.ts';
import { stream } from '../../../../nemesis/random.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

async function start() {
  const router = {
    redirect: vi.fn<Router['redirect']>(),
    drops: vi.fn<Router['drops']>(),
    onUdpConnect: vi.fn<Router['onUdpConnect']>(),
  };
  const sockets = new TracedSockets(router);
  const program = await startTraced(python, scratchDirectory(), sockets);
  await program.ask('from sockets import *');
  return { ...program, router, sockets };
}

async function greeter(host: string, greeting: string): Promise<number> {
  const server = createServer((socket) => socket.end(greeting)).listen(0, host);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

async function receiver() {
  const received: string[] = [];
  const socket = createSocket('udp4', (bytes) => received.push(String(bytes))).bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  await once(socket, 'listening');
  return { port: socket.address().port, received };
}

describe.runIf(canTrace)('traced sockets', () => {
  test.for([
    ['127.0.0.2', '127.0.0.2', '127.0.0.1'],
    ['::ffff:127.0.0.1', '127.0.0.1', '127.0.0.1'],
    ['::1', '::1', '::1'],
  ] as const)('a connection to %s goes where the router decides', async ([dialed, host, loopback], { skip }) => {
    if (dialed.includes(':')) await greeter('::1', '').catch(() => skip('this host has no IPv6'));
    const { ask, kill, router } = await start();
    const port = await greeter(host, 'server');
    for (const [redirection, expected] of [
      ['unchanged', 'server'],
      [await greeter(loopback, 'relay'), 'relay'],
      ['refused', 'ECONNREFUSED'],
    ] as const) {
      router.redirect.mockResolvedValue(redirection);
      expect(await ask(`result = greeting('${dialed}', ${port})`)).toBe(expected);
      expect(router.redirect).toHaveBeenLastCalledWith({ host, port });
      if (redirection !== 'refused') expect(await ask(`result = peer_port('${dialed}', ${port})`)).toBe(String(port));
    }
    await kill();
  });

  test.each(['sendto', 'sendmsg', 'sendmmsg'])('%s silently loses exactly the dropped datagrams', async (call) => {
    const { ask, kill, router, sockets } = await start();
    const cut = await receiver();
    const open = await receiver();
    router.drops.mockImplementation(async ({ port }) => port === cut.port);
    const random = stream(1, call);
    const expected: (readonly [string, number])[] = [];
    for (const [round, isFiltering] of [false, true, true, false].entries()) {
      await sockets.setFiltering(isFiltering);
      const datagrams = Array.from(
        { length: 20 },
        (_, at) => [`${round}${'x'.repeat(at)}`, random() < 0.5 ? cut.port : open.port] as const,
      );
      const lengths = JSON.parse(await ask(`result = ${call}(${JSON.stringify(datagrams)})`));
      expect(lengths).toEqual(datagrams.map(([text]) => text.length));
      expected.push(...datagrams.filter(([, port]) => !isFiltering || port === open.port));
    }
    for (const { port, received } of [cut, open]) {
      const texts = expected.filter(([, to]) => to === port).map(([text]) => text);
      await expect.poll(() => received.toSorted(), { timeout: 20_000 }).toEqual(texts.toSorted());
    }
    await kill();
  });

  test('the connection of a UDP socket is reported, and an invalid address gets the error of the kernel', async () => {
    const { ask, kill, router, sockets } = await start();
    const { port } = await receiver();
    await sockets.setFiltering(true);
    for (const call of ['connect', 'sendmsg', 'sendmmsg'])
      expect(await ask(`result = libc.${call}(udp.fileno(), 1, 16, 0)`)).toBe('-1');
    expect(await ask(`udp.connect((host, ${port})); result = udp.getpeername()[1]`)).toBe(String(port));
    expect(router.onUdpConnect.mock.calls).toMatchObject([[{ port }]]);
    expect(router.redirect).not.toHaveBeenCalled();
    await kill();
  });

  test('a port belongs to a node only if the node listens on that address', async () => {
    const { ask, pid } = await start();
    const owners = new PortOwners('tcp', () => [{ name: 'n1', pid }]);
    const host = '127.0.0.1';
    expect(await owners.at({ host, port: await greeter(host, '') })).toEqual({ node: undefined });
    const port = Number(await ask('server = socket.create_server((host, 0)); result = server.getsockname()[1]'));
    expect(await owners.at({ host, port })).toEqual({ node: 'n1' });
    expect(await owners.at({ host: '127.0.0.2', port })).toBeUndefined();
  });
});
