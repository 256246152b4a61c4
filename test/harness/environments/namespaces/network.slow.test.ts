/** What programs see of the network of namespaces. The oracle is the kernel's own TCP and UDP. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { isRelayOfOtherRun } from '../../../../harness/environments/local/parts/other-runs.ts';
import { assertStockPortsAvailable, freePorts } from '../../../../harness/environments/network/free-ports.ts';
import type { OutsideAttempt } from '../../../../harness/environments/network/hosts/host-network.ts';
import { acceptsConnections } from '../../../../harness/environments/processes/node-process.ts';
import { SupervisorHandle } from '../../../../harness/environments/processes/supervisor-handle.ts';
import { hasNamespaces, startAgents } from './agents.ts';

const forth = { from: 'n1', to: 'n2' };
const back = { from: 'n2', to: 'n1' };
const eventually = <T>(check: () => T) => vi.waitFor(check, { timeout: 30_000, interval: 20 });
const freePort = async () => (await freePorts(1))[0]!;

describe.runIf(hasNamespaces)('a partition', () => {
  test("lets TCP's own timeouts expire, and spares the other links", async () => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 'result = echo_server()');
    await on('n1', `c = dial(${port}); c.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 500)`);
    await cluster.partitioning!.cut([forth, back]);
    expect(await on('n1', `dial(${port}, 0.5)`)).toBe('timeout');
    expect(await on('n1', 'c.send(b"x"); c.recv(1)')).toBe('ETIMEDOUT');
    expect(await on('n3', `result = echoes(dial(${port}), 100)`)).toBe(true);
    const states = await cluster.partitioning!.probe([forth, { from: 'n3', to: 'n2' }]);
    expect(states.map(({ state }) => state)).toEqual(['cut', 'through']);
  });

  test('ends without a wait for the next retransmission', async () => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 'result = echo_server()');
    await on('n1', `c = dial(${port})`);
    await cluster.partitioning!.cut([forth, back]);
    expect(await on('n1', 'c.send(b"x"); c.settimeout(1); c.recv(1)')).toBe('timeout');
    // The kernel's count (tcpi_total_retrans) shows whether the sender or the heal has delivered the segment.
    const retransmissions =
      'int.from_bytes(c.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104)[100:], sys.byteorder)';
    const next = `n = ${retransmissions}\nwhile ${retransmissions} == n: threading.Event().wait(0.01)\nresult = ${retransmissions}`;
    await on('n1', next);
    const before = await on('n1', next);
    await cluster.partitioning!.cut([]);
    expect(await on('n1', `c.settimeout(30); result = [c.recv(1).decode(), ${retransmissions}]`)).toEqual([
      'x',
      before,
    ]);
  });

  test('in one direction drops its datagrams, and leaves the stream of the other', async () => {
    const { cluster, on } = await startAgents();
    const bind = 'u = udp(); result = u.getsockname()[1]';
    const first = await on('n1', bind);
    const second = await on('n2', bind);
    const port = await on('n1', 's = listen(); result = s.getsockname()[1]');
    await on('n1', `u.connect((host, ${second}))`);
    await on('n2', `u.connect((host, ${first})); c = dial(${port})`);
    await cluster.partitioning!.cut([forth]);
    await on('n1', 'u.send(b"lost")');
    await on('n2', 'u.send(b"kept"); u.send(b"end"); threading.Thread(target=c.sendall, args=[bytes(10**6)]).start()');
    expect(await on('n1', 'result = receive_until(u, "end")')).toEqual(['kept']);
    expect(await on('n1', 'result = len(s.accept()[0].makefile("rb").read(10**6))')).toBe(10 ** 6);
    await cluster.partitioning!.cut([]);
    await on('n1', 'u.send(b"end")');
    expect(await on('n2', 'result = receive_until(u, "end")')).toEqual([]);
  });

  test('keeps multicast from only the nodes behind it', async () => {
    const { cluster, on } = await startAgents();
    const port = await freePort();
    for (const node of ['n2', 'n3']) await on(node, `u = udp(${port}, "239.1.2.3")`);
    const send = (text: string) =>
      on('n1', `socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b"${text}", ("239.1.2.3", ${port}))`);
    await cluster.partitioning!.cut([forth]);
    await send('during');
    await cluster.partitioning!.probe([forth]);
    await cluster.partitioning!.cut([]);
    await send('end');
    expect(await on('n2', 'result = receive_until(u, "end")')).toEqual([]);
    expect(await on('n3', 'result = receive_until(u, "end")')).toEqual(['during']);
  });

  test('counts only if the nodes send something, whatever the probes do', async () => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 'result = echo_server()');
    const check = await cluster.hits!.links!([forth, back], 'cut');
    await cluster.partitioning!.cut([forth, back]);
    await cluster.partitioning!.probe([forth, back]);
    await on('n3', `dial(${port})`);
    expect(await check()).toMatchObject({ kind: 'unconfirmed' });
    await on('n1', `dial(${port}, 0.1)`);
    expect(await check()).toBeUndefined();
  });
});

describe.runIf(hasNamespaces)('a bad link', () => {
  const sent = Array.from({ length: 100 }, (_, at) => at);

  test.each([
    [{ loss: 0.3 }, { lost: true, copies: false, overtaken: false }],
    [{ duplication: 0.3 }, { lost: false, copies: true, overtaken: false }],
    [{ reordering: 0.3 }, { lost: false, copies: false, overtaken: true }],
    [{ delayMs: 50 }, { lost: false, copies: false, overtaken: false }],
  ])('with %o does only that to datagrams', async (quality, expected) => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 'u = udp(); result = u.getsockname()[1]');
    await eventually(() => expect(cluster.linkQualities!.volley).toBeDefined());
    await cluster.linkQualities!.shape([forth], quality);
    await on(
      'n1',
      `u = udp()\nfor n in range(${sent.length}): u.sendto(b"%d" % n, (host, ${port})); threading.Event().wait(0.001)`,
    );
    // It takes as long as a datagram can be late.
    await cluster.linkQualities!.volley!([forth], 1);
    await cluster.linkQualities!.unshape();
    await on('n1', `u.sendto(b"end", (host, ${port}))`);
    const received: number[] = (await on('n2', 'result = receive_until(u, "end")')).map(Number);
    const firsts = [...new Set(received)];
    expect({
      lost: firsts.length < sent.length,
      copies: firsts.length < received.length,
      overtaken: firsts.some((number, at) => number < (firsts[at - 1] ?? 0)),
    }).toEqual(expected);
  });

  test('leaves a stream intact, and a datagram that is sent in fragments', async () => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 'result = echo_server()');
    const datagrams = await on('n2', 'u = udp(); result = u.getsockname()[1]');
    expect(await on('n1', `result = echoes(dial(${port}), 5_000_001)`)).toBe(true);
    await cluster.linkQualities!.shape([forth, back], { delayMs: 1 });
    await on('n1', `udp().sendto(bytes(60000), (host, ${datagrams}))`);
    expect(await on('n2', 'u.settimeout(30); result = len(u.recv(65536))')).toBe(60_000);
    await cluster.linkQualities!.shape([forth, back], { delayMs: 2, jitterMs: 5, loss: 0.1 });
    expect(await on('n1', `result = echoes(dial(${port}), 200_001)`)).toBe(true);
  });
});

describe.runIf(hasNamespaces)('connection faults', () => {
  test('reset both ends of an idle connection, and no other', async () => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 's = listen(); result = s.getsockname()[1]');
    await on('n1', `c = dial(${port})`);
    await on('n2', 'c = s.accept()[0]; c.settimeout(30)');
    await on('n3', `c = dial(${port})`);
    await cluster.connections!.disrupt([forth], { kind: 'reset' });
    for (const node of ['n1', 'n2']) expect(await on(node, 'c.recv(1)')).toBe('ECONNRESET');
    expect(await cluster.connections!.events('reset')).toMatchObject([forth]);
    await cluster.connections!.restore('reset');
    expect(await on('n3', 'c.settimeout(0.1); c.recv(1)')).toBe('timeout');
  });

  test.each(['reset', 'hang'] as const)('deliver a request and lose its reply: %s', async (outcome) => {
    const { cluster, on } = await startAgents();
    const port = await on('n2', 's = listen(); result = s.getsockname()[1]');
    await cluster.connections!.disrupt([forth], { kind: 'lost-reply', share: 1, outcome });
    await on('n1', `c = dial(${port}); c.send(b"request")`);
    expect(await on('n2', 'c = s.accept()[0]; result = c.recv(99).decode(); c.send(b"reply")')).toBe('request');
    if (outcome === 'hang') expect(await on('n1', 'c.settimeout(0.5); c.recv(9)')).toBe('timeout');
    await eventually(async () => expect(await cluster.connections!.events('lost-reply')).toMatchObject([forth]));
    await cluster.connections!.restore('lost-reply');
    expect(await on('n1', 'c.settimeout(30); c.recv(9)')).toBe('ECONNRESET');
  });
});

describe.runIf(hasNamespaces)('addresses', () => {
  test('a port that a node has just chosen is reached by its peers, by itself and from the machine', async () => {
    const { on } = await startAgents();
    const port = await freePort();
    const datagrams = await freePort();
    expect(await on('n2', `result = echoes(dial(echo_server(${port})), 9)`)).toBe(true);
    expect(await on('n1', `result = echoes(dial(${port}), 9)`)).toBe(true);
    await eventually(async () => expect(await acceptsConnections({ host: '127.0.0.1', port })).toBe(true));

    await on('n2', `u = udp(${datagrams}); threading.Thread(target=lambda: u.sendto(*u.recvfrom(9))).start()`);
    const client = createSocket('udp4');
    const sending = setInterval(() => client.send('x', datagrams, '127.0.0.1'), 50);
    const [reply] = await once(client, 'message').finally(() => clearInterval(sending));
    client.close();
    expect(String(reply)).toBe('x');
  });

  test.each([10_001, 12_501, 15_001, 19_999])('the fixed UDP port %d gets datagrams', async (port) => {
    const { on } = await startAgents();
    await on('n2', `u = udp(${port}); u.settimeout(0.1)`);
    await eventually(async () => {
      for (const node of ['n1', 'n3']) await on(node, `udp().sendto(b"${node}", (host, ${port}))`);
      expect(await on('n2', 'result = sorted(u.recv(9).decode() for _ in range(2))')).toEqual(['n1', 'n3']);
    });
  });

  test('a listener at all addresses is reached at other loopback addresses', async () => {
    const command = ['python3', '-BS', join(import.meta.dirname, 'agent.py'), '0.0.0.0', '{{clientPort}}'];
    const { on, addressOf } = await startAgents({ command });
    const { port } = addressOf('n2');
    for (const host of ['127.0.1.1', '127.0.0.2']) {
      expect(await text(connect({ host, port }).end('result = port'))).toBe(String(port));
      expect(await on('n1', `dial(${port}, 30, "${host}").close()`)).toBeNull();
    }
    const chosen = await on('n2', `result = echo_server(${await freePort()})`);
    await eventually(async () => expect(await acceptsConnections({ host: '127.0.1.1', port: chosen })).toBe(true));
  });

  test('a killed node and an unused port refuse', async () => {
    const { cluster, on, addressOf } = await startAgents();
    const address = addressOf('n2');
    await cluster.processes!.kill('n2');
    for (const port of [address.port, await freePort()]) {
      expect(await on('n1', `dial(${port})`)).toBe('ECONNREFUSED');
      expect(await on('n1', `u = udp(); u.settimeout(30); u.connect((host, ${port})); u.send(b"x"); u.recv(1)`)).toBe(
        'ECONNREFUSED',
      );
    }
    await eventually(async () => expect(await acceptsConnections(address)).toBe(false));
    await cluster.processes!.start('n2');
    expect(await on('n2', 'result = 1')).toBe(1);
  });

  test('two runs have the same stock port on every node', async () => {
    const clientPort = await freePort();
    const runs = await Promise.all([startAgents({ clientPort }), startAgents({ clientPort })]);
    const nodes = runs.flatMap((run) => ['n1', 'n2', 'n3'].map((node) => ({ run, node, ...run.addressOf(node) })));
    expect(new Set(nodes.map(({ host }) => host)).size).toBe(6);
    for (const { run, node, host, port } of nodes)
      expect([await run.on(node, 'result = host'), port]).toEqual([host, clientPort]);
    const dial = (host: string) => runs[0]!.on('n1', `dial(${clientPort}, 5, "${host}")`);
    expect(await dial(runs[0]!.addressOf('n2').host)).toBeNull();
    expect(await dial(runs[1]!.addressOf('n2').host)).toBe('ECONNREFUSED');
  });

  test("a stock port is refused if a server of the machine has it at a node's address", async () => {
    const peerPort = await freePort();
    const server = createServer().listen(peerPort, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    await expect(assertStockPortsAvailable('127.0.0.1', { peerPort })).rejects.toThrow(
      /start.peerPort: another program/,
    );
  });
});

describe.runIf(hasNamespaces)('what is outside the links', () => {
  async function listenFrom(first: number): Promise<number> {
    const server = createServer();
    for (let port = first; !server.listening; port++)
      await once(server.listen(port, '127.0.0.1'), 'listening').catch(() => {});
    onTestFinished(() => void server.close());
    return (server.address() as AddressInfo).port;
  }

  test('each server that starts on the machine is refused and reported', async () => {
    const start = vi.spyOn(SupervisorHandle, 'start');
    onTestFinished(() => start.mockRestore());
    const { on } = await startAgents();
    const attempts: OutsideAttempt[] = [];
    const supervisor: SupervisorHandle = await start.mock.results[0]!.value;
    supervisor.onSighting = (report) => void (report.kind === 'outside' && attempts.push(report.attempt));
    for (const port of [await listenFrom(0), await listenFrom(13_000), await listenFrom(18_000)])
      await eventually(async () => {
        expect(await on('n1', `dial(${port})`)).toBe('ECONNREFUSED');
        expect(attempts).toContainEqual({ node: 'n1', protocol: 'tcp', host: '127.0.0.1', port, isOnMachine: true });
      });
    expect(attempts).toHaveLength(3);
  });

  test("another run's relay is no server of the machine", async () => {
    const { addressOf } = await startAgents();
    const attempt = { node: 'n1', protocol: 'tcp', host: '127.0.0.1', isOnMachine: true } as const;
    expect(isRelayOfOtherRun({ ...attempt, port: await listenFrom(0) })).toBe(false);
    expect(isRelayOfOtherRun({ ...attempt, port: addressOf('n2').port })).toBe(true);
  });

  test.each([
    [
      'one path for the Unix sockets of two nodes',
      {
        n1: 's = socket.socket(socket.AF_UNIX); s.bind("DIRECTORY/s"); s.listen(); __import__("os").unlink(s.getsockname())',
        n2: 's = socket.socket(socket.AF_UNIX); s.bind("DIRECTORY/s"); s.listen()',
      },
      /n1 and another node listen on the same Unix socket/,
    ],
    [
      'a Unix socket between nodes',
      {
        n1: 's = socket.socket(socket.AF_UNIX); s.bind("DIRECTORY/s"); s.listen()',
        n2: 'c = socket.socket(socket.AF_UNIX); c.connect("DIRECTORY/s")',
      },
      /n2 connects to the Unix socket .* of n1/,
    ],
  ])('%s is noted', async (_, programs, note) => {
    const { on, running, directory } = await startAgents();
    for (const [node, code] of Object.entries(programs)) await on(node, code.replace('DIRECTORY', directory));
    await eventually(() => expect(running.notes?.()).toContainEqual(expect.stringMatching(note)));
  });
});
