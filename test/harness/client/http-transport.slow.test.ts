import { execFileSync } from 'node:child_process';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterEach, describe, expect, test } from 'vitest';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import type { Reply } from '../../../harness/client/transport.ts';

const servers: Server[] = [];
const transports: HttpTransport[] = [];
const sockets = new Set<Socket>();

afterEach(async () => {
  await Promise.all(transports.splice(0).map((transport) => transport.close()));
  for (const socket of sockets) socket.destroy();
  await Promise.all(servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))));
});

async function listening(server: Server): Promise<number> {
  servers.push(server);
  server.on('connection', (socket) => sockets.add(socket));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

function transportTo(port: number | undefined): HttpTransport {
  const transport = new HttpTransport(() => (port === undefined ? undefined : { host: '127.0.0.1', port }));
  transports.push(transport);
  return transport;
}

/** A server that reads a request's headers and then calls `behave`. It counts requests. */
async function raw(behave: (socket: Socket) => void): Promise<{ port: number; requests: () => number }> {
  let requests = 0;
  const port = await listening(
    createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', () => {
        requests++;
        behave(socket);
      });
    }),
  );
  return { port, requests: () => requests };
}

const request = { method: 'POST', path: '/v1/write', body: { key: 'x' } } as const;

describe('definite failures', () => {
  test('a refused connection', async () => {
    const port = await listening(createServer());
    await new Promise((resolve) => servers.pop()!.close(resolve));
    expect(await transportTo(port).send('n1', request, { timeoutMs: 500 })).toMatchObject({
      kind: 'fail',
      error: 'refused',
    });
  });

  test('a node without an address', async () => {
    expect(await transportTo(undefined).send('n1', request, { timeoutMs: 500 })).toMatchObject({
      kind: 'fail',
      error: 'no-address',
    });
  });
});

describe('indeterminate outcomes', () => {
  test.each([
    ['no response in time', () => undefined, 'timeout'],
    ['a reset after the request', (socket: Socket) => socket.resetAndDestroy(), 'reset'],
    ['a close after the request', (socket: Socket) => socket.end(), 'reset'],
    ['a response that is not HTTP', (socket: Socket) => socket.end('hello\r\n\r\n'), 'bad-response'],
    [
      'a body cut short',
      (socket: Socket) => socket.end('HTTP/1.1 200 OK\r\ncontent-length: 100\r\n\r\n{"ok":'),
      'reset',
    ],
    ['headers that never end', (socket: Socket) => socket.write('HTTP/1.1 200 OK\r\nx: '), 'timeout'],
    [
      'a body that never ends',
      (socket: Socket) => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\n{'),
      'timeout',
    ],
  ])('%s', async (_what, behave, error) => {
    const server = await raw(behave);
    const reply = await transportTo(server.port).send('n1', request, { timeoutMs: 300 });
    expect(reply).toMatchObject({ kind: 'info', error });
    expect(server.requests()).toBe(1); // sent once, regardless of the outcome
  });
});

describe('responses', () => {
  test('JSON is parsed, and the connection is used again', async () => {
    let connections = 0;
    const server = createHttpServer((incoming, response) => {
      incoming.resume().on('end', () => response.end(JSON.stringify({ ok: true, path: incoming.url })));
    });
    server.on('connection', () => connections++);
    const transport = transportTo(await listening(server));
    for (let i = 0; i < 5; i++) {
      const reply = await transport.send('n1', request, { timeoutMs: 1000 });
      expect(reply).toMatchObject({ kind: 'response', status: 200, body: { ok: true, path: '/v1/write' } });
    }
    expect(connections).toBe(1);
  });

  test('a non-JSON body is returned as text', async () => {
    const port = await listening(createHttpServer((_, response) => response.writeHead(502).end('<html>')));
    expect(await transportTo(port).send('n1', request, { timeoutMs: 1000 })).toMatchObject({
      kind: 'response',
      status: 502,
      body: undefined,
      text: '<html>',
    });
  });

  test('a late response is not matched to the next request', async () => {
    let count = 0;
    const port = await listening(
      createHttpServer((_, response) => {
        const mine = ++count;
        setTimeout(() => response.end(String(mine)), mine === 1 ? 200 : 0);
      }),
    );
    const transport = transportTo(port);
    expect(await transport.send('n1', request, { timeoutMs: 100 })).toMatchObject({ kind: 'info', error: 'timeout' });
    expect(await transport.send('n1', request, { timeoutMs: 1000 })).toMatchObject({ body: 2 });
  });
});

describe('hostile servers', () => {
  const head = 'HTTP/1.1 200 OK\r\ncontent-type: application/json\r\n';
  const timeoutMs = 1500;

  async function answered(behave: (socket: Socket) => void, limitMs = timeoutMs): Promise<{ readonly reply: Reply }> {
    const { port } = await raw(behave);
    const reply = await transportTo(port).send('n1', request, { timeoutMs: limitMs });
    return { reply };
  }

  /** Writes the same data repeatedly, as fast as it is read or at a fixed interval. */
  const pour = (socket: Socket, piece: string | Buffer, everyMs = 0): void => {
    const more = (): void => {
      if (socket.destroyed) return;
      const room = socket.write(piece);
      if (everyMs > 0) setTimeout(more, everyMs);
      else if (room) setImmediate(more);
      else socket.once('drain', more);
    };
    more();
  };
  const megabyte = Buffer.alloc(2 ** 20, 'x');

  test.each<[string, (socket: Socket) => void, object]>([
    ['headers that come a byte at a time', (socket) => pour(socket, 'x', 20), { kind: 'info' }],
    [
      'a body that trickles indefinitely',
      (socket) => {
        socket.write(`${head}content-length: 100000\r\n\r\n`);
        pour(socket, ' ', 20);
      },
      { kind: 'info', error: 'timeout' },
    ],
    [
      'a body that never ends',
      (socket) => {
        socket.write(`${head}connection: close\r\n\r\n`);
        pour(socket, megabyte);
      },
      { kind: 'info', error: 'too-large' },
    ],
    [
      'a reply of 100 MB',
      (socket) => {
        socket.write(`${head}content-length: ${100 * 2 ** 20}\r\n\r\n`);
        pour(socket, megabyte);
      },
      { kind: 'info', error: 'too-large' },
    ],
    ['endless headers', (socket) => pour(socket, `${head}${'x: y\r\n'.repeat(10_000)}`), { kind: 'info' }],
    [
      'a reset in the midst of the body',
      (socket) => socket.write(`${head}content-length: 9\r\n\r\n{"ok"`, () => socket.resetAndDestroy()),
      { kind: 'info', error: 'reset' },
    ],
    ['a truncated body', (socket) => socket.end(`${head}content-length: 99\r\n\r\n{"ok":true}`), { kind: 'info' }],
    ['a non-HTTP response', (socket) => socket.end('+PONG\r\n'), { kind: 'info', error: 'bad-response' }],
    [
      'invalid UTF-8',
      (socket) => socket.end(Buffer.from(`${head}content-length: 3\r\n\r\n"\xff"`, 'latin1')),
      { kind: 'response', status: 200, body: undefined, binary: '\\x22ff22' },
    ],
    [
      'a compressed body',
      (socket) => socket.end(Buffer.concat([Buffer.from(`${head}content-encoding: gzip\r\n\r\n`), gzipSync('[1]')])),
      { kind: 'response', body: [1] },
    ],
    [
      'an unknown encoding',
      (socket) => socket.end(Buffer.from(`${head}content-encoding: lz4\r\n\r\n\xff`, 'latin1')),
      { kind: 'info', error: 'unreadable' },
    ],
    [
      'HTTP/1.0, whose body ends with the connection',
      (socket) => socket.end('HTTP/1.0 200 OK\r\n\r\n{"ok":true}'),
      { kind: 'response', status: 200, body: { ok: true } },
    ],
    [
      'numbers that a double cannot hold',
      (socket) =>
        socket.end('HTTP/1.0 200 OK\r\n\r\n{"a":9007199254740993,"b":0.1234567890123456,"c":[-12345678901234567890]}'),
      { body: { a: '9007199254740993', b: 0.1234567890123456, c: ['-12345678901234567890'] } },
    ],
  ])('%s', async (_, behave, expected) => {
    const isLarge = 'error' in expected && expected.error === 'too-large';
    const { reply } = await answered(behave, isLarge ? 60_000 : timeoutMs);
    expect(reply).toMatchObject(expected);
  });

  test('a redirect is returned, not followed', async () => {
    const elsewhere = await raw((socket) => socket.end('HTTP/1.0 200 OK\r\n\r\n{}'));
    const { reply } = await answered((socket) =>
      socket.end(
        `HTTP/1.1 307 Elsewhere\r\nlocation: http://127.0.0.1:${elsewhere.port}/\r\ncontent-length: 0\r\n\r\n`,
      ),
    );
    expect(reply).toMatchObject({ kind: 'response', status: 307 });
    expect(elsewhere.requests()).toBe(0);
  });
});

describe('a response delimited by connection close', () => {
  const answers = async (body: string, headers = '') => {
    const { port } = await raw((socket) => socket.end(`HTTP/1.1 200 OK\r\n${headers}\r\n${body}`));
    return transportTo(port).send('n1', request, { timeoutMs: 500 });
  };

  test.each([
    ['{"value": 391}', { value: 391 }],
    ['"text"', 'text'],
    ['null', null],
  ])('is complete if its JSON is self-delimiting: %s', async (text, body) => {
    expect(await answers(text)).toMatchObject({ kind: 'response', body });
  });

  test.each(['{"value": 39', '39', '90071992547409931', 'some text', ''])(
    'is dropped if it may be truncated: %s',
    async (text) => {
      expect(await answers(text)).toMatchObject({ kind: 'response', status: 200, body: undefined, unframed: true });
    },
  );

  test.each([
    ['GET', '204 No Content'],
    ['GET', '304 Not Modified'],
    ['HEAD', '200 OK'],
  ] as const)('has no body at all: %s, %s', async (method, status) => {
    const { port } = await raw((socket) => socket.end(`HTTP/1.1 ${status}\r\n\r\n`));
    const reply = await transportTo(port).send('n1', { method, path: '/' }, { timeoutMs: 500 });
    expect(reply).toMatchObject({ kind: 'response', body: null });
    expect(reply).not.toHaveProperty('unframed');
  });

  test('is complete if its length was announced', async () => {
    expect(await answers('39', 'Content-Length: 2\r\n')).toMatchObject({ body: 39 });
    expect(await answers('2\r\n39\r\n0\r\n\r\n', 'Transfer-Encoding: chunked\r\n')).toMatchObject({ body: 39 });
    expect(await answers('39', 'Transfer-Encoding: identity\r\n')).toMatchObject({ unframed: true });
  });
});

test('a request header overrides a default header, regardless of case', async () => {
  let head = '';
  const port = await listening(
    createServer((socket) => {
      socket.on('error', () => undefined);
      socket.on('data', (bytes) => {
        head += bytes;
        socket.end('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
      });
    }),
  );
  await transportTo(port).send('n1', { ...request, headers: { 'Content-Type': 'text/plain' } }, { timeoutMs: 500 });
  expect(head.match(/^content-type: .*$/gim)).toEqual([expect.stringMatching(/text\/plain/)]);
});

test('a request that cannot be written is reported as not sent, with the reason', async () => {
  const { port, requests } = await raw((socket) => socket.end());
  const reply = await transportTo(port).send('n1', { ...request, path: '/a b' }, { timeoutMs: 500 });
  expect(reply).toMatchObject({ kind: 'fail', error: 'not-sent', detail: expect.stringContaining('path') });
  expect(requests()).toBe(0);
});

test('local resource exhaustion is not attributed to the node', () => {
  const program = `
    import { openSync } from 'node:fs';
    const { HttpTransport } = await import(process.argv[1]);
    const transport = new HttpTransport(() => ({ host: '127.0.0.1', port: 1 }));
    let reply;
    // Another thread may release a descriptor, and then the connection is really refused.
    for (let attempt = 0; attempt < 5 && (reply?.detail.includes('ECONNREFUSED') ?? true); attempt++) {
      try { for (;;) openSync('/dev/null'); } catch {}
      reply = await transport.send('n1', { method: 'GET', path: '/' }, { timeoutMs: 1000 });
    }
    console.log(reply.error, reply.detail);
    process.exit();`;
  const module = new URL('../../../harness/client/http-transport.ts', import.meta.url).href;
  const words = ['-c', 'ulimit -n 60; exec "$0" "$@"', process.execPath, '--input-type=module', '-e', program, module];
  expect(execFileSync('sh', words, { encoding: 'utf8' })).toMatch(/^not-sent EMFILE/);
});

test('a header without a value is not silently dropped', async () => {
  const { port, requests } = await raw((socket) => socket.end());
  const headers = { 'If-Match': undefined as unknown as string };
  const reply = await transportTo(port).send('n1', { ...request, headers }, { timeoutMs: 500 });
  expect(reply).toMatchObject({ kind: 'fail', error: 'not-sent', detail: 'the header If-Match has no value' });
  expect(requests()).toBe(0);
});

test.each([
  ['whose node is down', undefined, '/'],
  ['whose requests cannot be written', 1, '/a b'],
])('clients %s do not starve timers', async (_, port, path) => {
  const transport = transportTo(port);
  let isOver = false;
  setTimeout(() => {
    isOver = true;
  }, 20);
  const endMs = performance.now() + 3000;
  while (!isOver && performance.now() < endMs) await transport.send('n1', { method: 'GET', path }, { timeoutMs: 1000 });
  expect(isOver).toBe(true);
});

describe('unusual responses', () => {
  const ok = 'HTTP/1.1 200 OK\r\ncontent-length: 2\r\n';
  const withHeader = (bytes: number) => `${ok}x-long: ${'a'.repeat(bytes)}\r\n\r\n{}`;

  test.each([
    ['100 Continue', `HTTP/1.1 100 Continue\r\n\r\n${ok}\r\n{}`, { status: 200, body: {} }],
    ['103 Early Hints', `HTTP/1.1 103 Early Hints\r\n\r\n${ok}\r\n{}`, { status: 200, body: {} }],
    ['long headers', withHeader(100_000), { status: 200 }],
    ['headers beyond the limit', withHeader(2 ** 21), { error: 'too-large' }],
    ['an upgrade', 'HTTP/1.1 101 Switching\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n', { error: 'bad-response' }],
  ])('%s, twice', async (_, response, expected) => {
    const transport = transportTo((await raw((socket) => socket.write(response))).port);
    const send = () => transport.send('n1', { method: 'GET', path: '/' }, { timeoutMs: 20_000 });
    expect([await send(), await send()]).toMatchObject([expected, expected]);
  });
});
