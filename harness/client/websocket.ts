/** The client side of RFC 6455, without extensions. The standard `WebSocket` cannot stop reading, as a slow reader must. */
import { createHash, randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { StreamMessage } from '../../system-under-test/contract/http.ts';
import type { Json } from '../../system-under-test/contract/json.ts';
import { bodyOf, checkSize, textOf } from './stream-formats.ts';

const opcodes = { continuation: 0, text: 1, binary: 2, close: 8, ping: 9, pong: 10 } as const;

/** The headers of an opening handshake, and the `Sec-WebSocket-Accept` that must answer them. */
export function handshake(): { readonly headers: Readonly<Record<string, string>>; readonly accept: string } {
  const key = randomBytes(16).toString('base64');
  return {
    headers: { connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-version': '13', 'sec-websocket-key': key },
    accept: createHash('sha1').update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest('base64'),
  };
}

export function sendJson(socket: Duplex, value: Json): void {
  socket.write(frameOf(opcodes.text, Buffer.from(JSON.stringify(value))));
}

function frameOf(opcode: number, payload: Buffer): Buffer {
  const { length } = payload;
  const [code, lengthBytes] = length < 126 ? [length, 0] : length < 2 ** 16 ? [126, 2] : [127, 8];
  const extended = Buffer.alloc(8);
  extended.writeBigUInt64BE(BigInt(length));
  const mask = randomBytes(4);
  const masked = payload.map((byte, at) => byte ^ mask[at % 4]!);
  return Buffer.concat([Buffer.of(0x80 | opcode, 0x80 | code), extended.subarray(8 - lengthBytes), mask, masked]);
}

/** Binary messages are read as UTF-8 too. */
export async function* webSocketMessages(socket: Duplex): AsyncGenerator<StreamMessage> {
  const read = exactReader(socket);
  let parts: Buffer[] = [];
  let bytes = 0;
  for (;;) {
    const [first, second] = (await read(2)) as Buffer & [number, number];
    const [isFinal, opcode] = [first >= 0x80, first & 0x7f];
    const expected = parts.length > 0 ? [opcodes.continuation] : [opcodes.text, opcodes.binary];
    if (second >= 0x80 || !([...expected, opcodes.close, opcodes.ping, opcodes.pong] as number[]).includes(opcode))
      throw new Error(`bad-response: unexpected WebSocket frame 0x${Buffer.of(first, second).toString('hex')}`);
    let length = second;
    if (second === 126) length = (await read(2)).readUInt16BE();
    if (second === 127) length = Number((await read(8)).readBigUInt64BE());
    checkSize(bytes + length);
    const payload = await read(length);
    if (opcode === opcodes.close) return void socket.write(frameOf(opcodes.close, payload.subarray(0, 2)));
    if (opcode === opcodes.ping) socket.write(frameOf(opcodes.pong, payload));
    if (opcode >= opcodes.ping) continue;
    parts.push(payload);
    bytes += length;
    if (!isFinal) continue;
    yield { body: bodyOf(textOf(Buffer.concat(parts))) };
    [parts, bytes] = [[], 0];
  }
}

function exactReader(socket: Duplex): (length: number) => Promise<Buffer> {
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  let rest: Buffer = Buffer.alloc(0);
  return async (length) => {
    const parts = [rest];
    for (let bytes = rest.length; bytes < length; bytes += parts.at(-1)!.length) {
      const { done, value } = await chunks.next();
      if (done) throw new Error('reset: the connection closed without a close frame');
      parts.push(value);
    }
    const all = parts.length === 1 ? rest : Buffer.concat(parts);
    rest = all.subarray(length);
    return all.subarray(0, length);
  };
}
