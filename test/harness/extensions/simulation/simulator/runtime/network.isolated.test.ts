import dns from 'node:dns';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import tls from 'node:tls';
import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import { latencyProfileOf } from '../../../../../../harness/extensions/simulation/simulator/core/latency-profile.ts';
import { currentProcess } from '../../../../../../harness/extensions/simulation/simulator/runtime/current.ts';
import { TcpNetwork } from '../../../../../../harness/extensions/simulation/simulator/runtime/net/tcp-network.ts';
import type { SimulatedProcess } from '../../../../../../harness/extensions/simulation/simulator/runtime/simulated-process.ts';
import { type Scene, simulated } from './in-process.ts';

const port = 7000;
const url = `http://localhost:${port}`;
const route = { from: 'clients', to: 'n1' };
const hostFetch = fetch;

interface NetworkScene extends Scene {
  readonly network: TcpNetwork;
  readonly node: SimulatedProcess;
  /** Starts a server in the node. */
  serve(create: () => net.Server): Promise<unknown>;
}

const networked = <T>(script: (scene: NetworkScene) => Promise<T>, seed = 1): Promise<T> =>
  simulated(
    (scene) => {
      const latencyProfile = { ...latencyProfileOf(seed), latency: () => ({ minMs: 1, meanExtraMs: 0.1 }) };
      const network = new TcpNetwork({ ...scene, latencyProfile, ports: new Map([[port, 'n1']]) });
      const node = scene.runtime.spawn('n1', 1, () => undefined);
      network.attach(node);
      const serve = (create: () => net.Server) => scene.within(node, () => once(create().listen(port), 'listening'));
      return script({ ...scene, network, node, serve });
    },
    { seed },
  );

const echo = () => net.createServer((socket) => socket.on('error', () => undefined).pipe(socket));
const outcome = (socket: net.Socket) => text(socket).catch((error: NodeJS.ErrnoException) => error.code);

describe('faults', () => {
  test('a partition stalls a connection until the heal', () =>
    networked(async ({ network, serve, sleep }) => {
      await serve(echo);
      network.links.cut([route]);
      const socket = net.connect(port).end('late');
      await sleep(10_000);
      expect(socket.connecting).toBe(true);
      network.links.cut([]);
      expect(await outcome(socket)).toBe('late');
    }));

  test('a stream stays intact on a bad link, and takes as long as the bandwidth requires', () =>
    networked(async ({ network, serve, simulation }) => {
      await serve(echo);
      network.links.shape([route], { duplication: 0.5, reordering: 0.5 });
      network.links.shape([{ from: 'n1', to: 'clients' }], { bytesPerSecond: 10_000 });
      const socket = net.connect(port);
      await once(socket, 'connect');
      const parts = Array.from({ length: 50 }, (_, at) => String(at).padEnd(2000));
      for (const part of parts) socket.write(part);
      expect(await outcome(socket.end())).toBe(parts.join(''));
      expect(Math.floor(simulation.nowMs() / 5000)).toBe(2);
    }));

  test('a paused process accepts connections, and reads their data at once when it resumes', () =>
    networked(async ({ node, serve, sleep }) => {
      await serve(() => net.createServer((socket) => socket.once('data', (bytes) => socket.end(bytes))));
      node.loop.pause();
      const socket = net.connect(port);
      await once(socket, 'connect');
      for (const part of 'abc') await sleep(socket.write(part) ? 100 : 0);
      expect(socket.bytesRead).toBe(0);
      node.loop.resume();
      expect(await outcome(socket)).toBe('abc');
    }));

  test('a kill closes sockets, resets those with unread data, and frees the port', () =>
    networked(async ({ network, node, serve, sleep }) => {
      await serve(echo);
      const idle = net.connect(port);
      const busy = net.connect(port);
      await sleep(100);
      node.loop.pause();
      busy.write('unread');
      await sleep(100);
      expect(network.isListening('n1')).toBe(true);
      node.exit('SIGKILL');
      expect(network.isListening('n1')).toBe(false);
      const outcomes = await Promise.all([idle, busy, net.connect(port)].map(outcome));
      expect(outcomes).toEqual(['', 'ECONNRESET', 'ECONNREFUSED']);
    }));

  test.each([
    ['SIGKILL', '', 0],
    ['exit code 0', 'ack', 1],
    [undefined, 'ack', 1],
  ])('a reply waits for the synchronous work before it (exit: %s)', (status, reply, seconds) =>
    networked(async ({ node, serve, simulation }) => {
      await serve(() =>
        net.createServer((socket) => {
          node.loop.block(1000);
          socket.end('ack');
        }),
      );
      if (status !== undefined) simulation.after(500, () => node.exit(status));
      expect([await outcome(net.connect(port)), Math.floor(simulation.nowMs() / 1000)]).toEqual([reply, seconds]);
    }),
  );

  test.each(['reset', 'hang'] as const)('a request whose reply is lost takes effect (%s)', (how) =>
    networked(async ({ network, serve, sleep }) => {
      let handled = 0;
      await serve(() => http.createServer((_, response) => response.end(String(++handled))));
      const connections = network.connections([route]);
      await connections.disrupt([route], { kind: 'lost-reply', share: 1, outcome: how });
      let code: string | undefined;
      fetch(url).catch((error) => {
        code = error.cause.code;
      });
      await sleep(1000);
      expect([handled, code]).toEqual([1, how === 'reset' ? 'ECONNRESET' : undefined]);
      expect(await connections.events('lost-reply')).toMatchObject([route]);
      await connections.restore('lost-reply');
      await sleep(10);
      expect([code, await (await fetch(url)).text()]).toEqual(['ECONNRESET', '2']);
    }),
  );

  test('connection-reset resets open connections', () =>
    networked(async ({ network, serve, sleep }) => {
      await serve(echo);
      const result = outcome(net.connect(port));
      await sleep(100);
      await network.connections([route]).disrupt([route], { kind: 'reset' });
      expect(await result).toBe('ECONNRESET');
    }));
});

test('clients that were loaded earlier use the simulated network, and equal seeds give equal times', async () => {
  const run = (seed: number) =>
    networked(async ({ serve, sleep, simulation }) => {
      await serve(() => http.createServer((_, response) => response.end()));
      await sleep(2000);
      const dates = [(await fetch(url)).headers.get('date'), (await hostFetch(url)).headers.get('date')];
      return { dates: [...dates, (await request(url)).headers.date], atNs: simulation.nowNs() };
    }, seed);
  const first = await run(1);
  const other = await run(2);
  const again = await run(1);
  expect(first.dates).toEqual(Array(3).fill('Thu, 01 Jan 2026 00:00:02 GMT'));
  expect(again).toEqual(first);
  expect(other.atNs).not.toBe(first.atNs);
});

describe('TLS and HTTP/2', () => {
  const pem = (name: string) => readFileSync(`${import.meta.dirname}/programs/certificates/${name}.pem`);
  const key = pem('key');
  const cert = pem('localhost');
  const shortLived = pem('short-lived');
  const connect = () => http2.connect(`https://localhost:${port}`, { ca: cert });
  const serverWith = (respond: (stream: http2.ServerHttp2Stream) => void) => () =>
    http2.createSecureServer({ key, cert }).on('stream', respond);

  test('equal seeds give equal times on a slow link, although handshakes differ in length', async () => {
    const run = () =>
      networked(async ({ network, serve, simulation }) => {
        await serve(serverWith((stream) => stream.end('x'.repeat(20_000))));
        network.links.shape([route, { from: 'n1', to: 'clients' }], { bytesPerSecond: 1e6 });
        const seen: unknown[] = [];
        for (let count = 0; count < 5; count++) {
          const session = connect();
          const stream = session.request();
          seen.push((await once(stream, 'response'))[0].date, (await text(stream)).length);
          seen.push(await new Promise((resolve) => session.ping((...results) => resolve(results))), simulation.nowNs());
        }
        return seen;
      });
    const first = await run();
    expect(first.slice(0, 2)).toEqual(['Thu, 01 Jan 2026 00:00:00 GMT', 20_000]);
    expect(await Promise.all([run(), run()])).toEqual([first, first]);
  });

  test('what native code defers runs in its own process, and a kill cancels open streams', () =>
    networked(async ({ node, serve }) => {
      let running: SimulatedProcess | undefined;
      await serve(
        serverWith((stream) => {
          stream.respond({}, { waitForTrailers: true });
          stream.on('wantTrailers', () => (running = currentProcess()));
          setTimeout(() => stream.end('body'), 100);
        }),
      );
      const stream = connect().request();
      await once(stream, 'data');
      expect(running?.name).toBe('n1');
      node.exit('SIGKILL');
      await once(stream, 'close');
      expect(stream.rstCode).toBe(http2.constants.NGHTTP2_CANCEL);
    }));

  test('HTTPS to a routed host reaches a plain server, through an agent of the process', () =>
    networked(async ({ network, node, serve, within }) => {
      network.ports.route('api.invalid', port);
      await serve(() => http.createServer((request, response) => request.pipe(response)));
      expect(await (await fetch('https://api.invalid', { method: 'PUT', body: 'a' })).text()).toBe('a');
      const [response] = await once(https.request('https://api.invalid', { method: 'PUT' }).end('b'), 'response');
      expect([response.socket.authorized, await text(response)]).toEqual([true, 'b']);
      expect(await within(node, () => https.globalAgent)).not.toBe(https.globalAgent);
    }));

  test.each<[string, () => net.Server, () => unknown]>([
    ['stream.respondWithFile', serverWith((stream) => stream.respondWithFile('none')), () => connect().request()],
    ['uses HTTP/2 with a mock', echo, () => http2.connect('https://api.invalid')],
    ['expired only in real time', () => tls.createServer({ key, cert: shortLived }), () => tls.connect(port)],
  ])('refuses: %s', async (what, create, act) => {
    const run = networked(async ({ network, serve, sleep }) => {
      network.ports.route('api.invalid', port);
      await serve(create);
      act();
      await sleep(1000);
    });
    await expect(run).rejects.toThrow(what);
  });
});

describe('refusals', () => {
  const ignore = () => undefined;
  const refusalOf = (act: () => unknown) =>
    networked(async ({ node, within, sleep }) => {
      await within(node, act).catch(ignore);
      await sleep(6000);
    }).then(ignore, (error: Error) => error.message);

  test.each<[string, () => unknown]>([
    ['connects to db.invalid:5432, outside the cluster', () => net.connect(5432, 'db.invalid')],
    ['connects to api.invalid:80, outside the cluster', () => void fetch('http://api.invalid/').catch(ignore)],
    ['connects to the Unix socket /faultline/none', () => net.connect('/faultline/none')],
    ['listens on db.invalid:7000', () => net.createServer().listen(port, 'db.invalid')],
    ['looks up db.invalid', () => dns.promises.lookup('db.invalid')],
    ['queries a name server for db.invalid', () => dns.resolve4('db.invalid', ignore)],
  ])('n1 %s', async (what, act) => {
    const message = await refusalOf(act);
    expect(message).toContain(`n1 ${what}`);
    expect(message).toMatch(/network\.isolated\.test\.ts:\d+; .+, or use --environment local/);
  });

  test('a real server on this machine is never reached', async () => {
    const accepted: (number | undefined)[] = [];
    const real = net.createServer((socket) => accepted.push(socket.end().remotePort)).listen(0, '127.0.0.1');
    await once(real, 'listening');
    const { port: realPort } = real.address() as net.AddressInfo;
    let code: unknown;
    const message = await refusalOf(async () => {
      code = await outcome(net.connect(realPort, '127.0.0.1'));
    });
    expect(code).toBe('ECONNREFUSED');
    expect(message).toContain(`127.0.0.1:${realPort}, on which no simulated process listens`);
    // The server accepts in order, so an earlier connection would precede this one.
    const probe = net.connect(realPort, '127.0.0.1');
    await once(probe, 'connect');
    const { localPort } = probe;
    await text(probe);
    real.close();
    expect(accepted).toEqual([localPort]);
  });

  test('a port that is not assigned may get its listener late', async () => {
    const message = await refusalOf(async () => {
      await outcome(net.connect(7001));
      echo().listen(7001);
    });
    expect(message).toBeUndefined();
  });
});
