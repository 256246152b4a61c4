import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { HttpTransport } from '../../../harness/client/http-transport.ts';
import { jsonLines, maxMessageBytes, serverSentEvents } from '../../../harness/client/stream-formats.ts';
import type { StreamMessage, StreamRequest } from '../../../system-under-test/contract/http.ts';

async function all(messages: AsyncIterable<StreamMessage> | undefined, into: StreamMessage[] = []) {
  for await (const message of messages!) into.push(message);
  return into;
}

async function* chunksOf(bytes: Buffer, cuts: readonly number[] = []): AsyncGenerator<Buffer> {
  const ends = [...cuts.toSorted((a, b) => a - b), bytes.length];
  for (const [at, end] of ends.entries()) yield bytes.subarray(ends[at - 1] ?? 0, end);
}

describe('formats', () => {
  test.each([
    [
      jsonLines,
      '{"a":"ž🐎"}\r\n\n[9007199254740993]\nplain\n39',
      [{ a: 'ž🐎' }, ['9007199254740993'], 'plain'].map((body) => ({ body })),
    ],
    [
      serverSentEvents,
      '\ufeffdata: 🐎\r\ndata:  b\r\n\r\n: note\nevent: lost\n\nid: 7\revent:put\rdata:[1]\r\rid: \0\ndata\n\nid\nretry: 1\ndata: 2\n\ndata: 3\n',
      [
        { body: '🐎\n b', event: 'message' },
        { body: [1], event: 'put', id: '7' },
        { body: '', event: 'message', id: '7' },
        { body: 2, event: 'message' },
      ],
    ],
  ])('%o yields the complete messages, wherever the chunks end', async (parse, text, expected) => {
    const bytes = Buffer.from(text);
    const property = fc.asyncProperty(
      fc.array(fc.nat(bytes.length), { size: 'medium', maxLength: 60 }),
      async (cuts) => {
        expect(await all(parse(chunksOf(bytes, cuts)))).toEqual(expected);
      },
    );
    await fc.assert(property, { seed: 1 });
  });

  test('invalid UTF-8 and an endless line are errors', async () => {
    await expect(all(jsonLines(chunksOf(Buffer.of(0xff, 10))))).rejects.toThrow('not valid UTF-8');
    await expect(all(jsonLines(chunksOf(Buffer.alloc(maxMessageBytes + 1, 'x'))))).rejects.toThrow('too-large');
  });
});

/** `respond` gets the server's socket and the first bytes of the request. */
async function open(
  request: Partial<StreamRequest>,
  respond: (socket: Socket, head: string) => void,
  timeoutMs = 60_000,
) {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', (bytes) => respond(socket, String(bytes)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const controller = new AbortController();
  onTestFinished(() => {
    controller.abort();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const transport = new HttpTransport(() => ({ host: '127.0.0.1', port, base: '/api' }));
  const whole: StreamRequest = { method: 'GET', path: '/feed', format: 'json-lines', ...request };
  return { ...(await transport.stream('n1', whole, { timeoutMs, signal: controller.signal })), controller };
}

const ok = 'HTTP/1.1 200 OK\r\n\r\n';

function upgrade(head: string): string {
  const key = /sec-websocket-key: (\S+)/i.exec(head)![1];
  const accept = createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64');
  return `HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\nsec-websocket-accept: ${accept}\r\n\r\n`;
}

const frame = (first: number, payload: Buffer | string): Buffer =>
  Buffer.concat([Buffer.of(first, Buffer.byteLength(payload)), Buffer.from(payload)]);

describe('connections', () => {
  test('values are sent as lines, below the base path', async () => {
    const { messages } = await open({ method: 'POST', send: [{ a: 1 }, 2] }, (socket, head) =>
      socket.end(`${ok}${JSON.stringify(head)}\n`),
    );
    expect((await all(messages))[0]!.body).toMatch(/^POST \/api\/feed .*\r\n\r\n\{"a":1\}\n2\n$/s);
  });

  test.each(['sse', 'websocket'] as const)('a refusal of %s has a body and no messages', async (format) => {
    const response = await open({ format }, (socket) => socket.end('HTTP/1.1 410 Gone\r\n\r\n{"oldest":5}'));
    expect(response).toMatchObject({ status: 410, body: { oldest: 5 } });
    expect(response.messages).toBeUndefined();
  });

  test('a missing response, and a response of another kind, are errors', async () => {
    await expect(open({}, () => undefined, 20)).rejects.toThrow('timeout');
    await expect(open({ format: 'sse' }, (socket) => socket.end(ok))).rejects.toThrow('text/event-stream, got none');
    const wrongKey = upgrade('sec-websocket-key: other');
    await expect(open({ format: 'websocket' }, (socket) => socket.end(wrongKey))).rejects.toThrow('Accept');
    await expect(open({}, (socket) => socket.write(wrongKey))).rejects.toThrow('reset');
  });

  test.each(['json-lines', 'websocket'] as const)(
    '%s: an idle reader blocks the server, and the signal closes',
    async (format) => {
      const text = `"${'x'.repeat(100)}"`;
      const message = format === 'websocket' ? frame(0x81, text) : Buffer.from(`${text}\n`);
      let server!: Socket;
      const { messages, controller } = await open({ format }, (socket, head) => {
        server = socket;
        socket.write(format === 'websocket' ? upgrade(head) : ok);
        socket.write(Buffer.alloc(message.length * 600_000, message));
      });
      await messages![Symbol.asyncIterator]().next();
      await new Promise((resolve) => setTimeout(resolve, 300));
      expect(server.writableLength).toBeGreaterThan(0);
      controller.abort();
      await vi.waitFor(() => expect(server.destroyed).toBe(true), 30_000);
    },
  );

  test('a WebSocket times out, ends at a close frame, and limits the size of a message', async () => {
    await expect(open({ format: 'websocket' }, () => undefined, 50)).rejects.toThrow('timeout');
    const headers = { 'Sec-WebSocket-Protocol': 'v2, v1' };
    const receive = async (...frames: Buffer[]) => {
      const { messages } = await open({ format: 'websocket', headers }, (socket, head) => {
        const response = upgrade(head).replace('\r\n', '\r\nsec-websocket-protocol: v1\r\n');
        socket.write(Buffer.concat([Buffer.from(response), ...frames]));
      });
      return all(messages);
    };
    expect(await receive(frame(0x82, '1'), frame(0x81, '2'), frame(0x88, ''))).toEqual([{ body: 1 }, { body: 2 }]);
    await expect(receive(Buffer.of(0x81, 127, 0, 0, 0, 0, 2, 0, 0, 1))).rejects.toThrow('too-large');
  });

  test('a WebSocket joins fragments, answers pings, and drops a truncated message', async () => {
    const horse = Buffer.from('"🐎"');
    const long = Buffer.concat([Buffer.of(0x81, 126, 1, 0), Buffer.alloc(256, 'x')]);
    let received = Buffer.alloc(0);
    const { messages } = await open({ format: 'websocket', send: ['hi'] }, (socket, head) => {
      const frames = [frame(0x01, horse.subarray(0, 3)), frame(0x89, 'p'), frame(0x80, horse.subarray(3)), long];
      socket.write(Buffer.concat([Buffer.from(upgrade(head)), ...frames]));
      socket.on('data', (bytes: Buffer) => {
        received = Buffer.concat([received, bytes]);
        if (received.length === 17) socket.end(frame(0x81, '391').subarray(0, 4));
      });
    });
    const got: StreamMessage[] = [];
    await expect(all(messages, got)).rejects.toThrow('without a close frame');
    expect(got).toEqual([{ body: '🐎' }, { body: 'x'.repeat(256) }]);
    const decoded = (sent: Buffer) => [sent[0], String(sent.subarray(6).map((byte, at) => byte ^ sent[2 + (at % 4)]!))];
    expect([received.subarray(0, 10), received.subarray(10)].map(decoded)).toEqual([
      [0x81, '"hi"'],
      [0x8a, 'p'],
    ]);
  });
});
