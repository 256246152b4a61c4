/** The framing of HTTP/1.1 (RFC 9112). Node's parser has no public interface that reports where a message ends. */

import type { Json } from '../../../../../system-under-test/contract/json.ts';
import { parseExactJson } from '../../../../support/exact-json.ts';
import type { ByteQueue, Parsing } from '../statements/byte-queue.ts';
import { Decoder } from '../statements/decoder.ts';
import type { Reply } from '../statements/exchange.ts';
import { textOrHex } from '../statements/summary.ts';

type Headers = ReadonlyMap<string, string>;

export class HttpDecoder extends Decoder {
  /** A response without a length ends with its connection. */
  #unframed: Reply | undefined;

  override onServerEnd(): void {
    if (this.#unframed !== undefined && this.current !== undefined) this.complete(this.#unframed);
  }

  protected *requests(): Parsing {
    yield* this.rejectTls();
    for (;;) {
      const line = yield* this.client.line();
      if (line === '') continue;
      const text = /^(\S+ \S+) HTTP\/1\.[01]$/.exec(line)?.[1];
      if (text === undefined) throw new Error('expected a request in HTTP/1.1');
      const headers = yield* readHeaders(this.client);
      // The server must see the head to ask for the body, and cannot act without the body.
      const hasBody = isChunked(headers) || Number(headers.get('content-length')) > 0;
      if (hasBody && headers.get('expect') === '100-continue') this.request();
      const body = yield* readBody(this.client, headers);
      this.request({ statements: [{ text, parameters: body.length === 0 ? [] : [parsed(body, headers)] }] });
    }
  }

  protected *responses(): Parsing {
    for (;;) {
      const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(yield* this.server.line())?.[1]);
      if (Number.isNaN(status) || status === 101) throw new Error('expected a response in HTTP/1.1');
      const headers = yield* readHeaders(this.server);
      const call = status < 200 ? undefined : this.current;
      const reply = { summary: String(status), isError: status >= 400 };
      if (status >= 200 && status !== 204 && status !== 304 && !call?.statements[0]?.text.startsWith('HEAD ')) {
        if (!isChunked(headers) && !headers.has('content-length')) this.#unframed = reply;
        for (; this.#unframed !== undefined; yield) {
          this.server.take(this.server.length);
          this.respond(call);
        }
        yield* readBody(this.server, headers);
      }
      this.respond(call);
      if (call !== undefined) this.complete(reply);
    }
  }
}

const isChunked = (headers: Headers): boolean => headers.get('transfer-encoding')?.endsWith('chunked') === true;

function* readHeaders(queue: ByteQueue): Parsing<Headers> {
  const headers = new Map<string, string>();
  for (let line = yield* queue.line(); line !== ''; line = yield* queue.line()) {
    const [name, ...value] = line.toLowerCase().split(':');
    headers.set(name!, value.join(':').trim());
  }
  return headers;
}

function* readBody(queue: ByteQueue, headers: Headers): Parsing<Buffer> {
  if (!isChunked(headers)) return yield* queue.read(Number(headers.get('content-length') ?? 0));
  const chunks: Buffer[] = [];
  for (;;) {
    const size = Number.parseInt(yield* queue.line(), 16);
    if (size === 0) break;
    chunks.push((yield* queue.read(size + 2)).subarray(0, size));
  }
  yield* readHeaders(queue);
  return Buffer.concat(chunks);
}

function parsed(body: Buffer, headers: Headers): Json {
  const text = textOrHex(body);
  try {
    return parseExactJson(text);
  } catch {
    return headers.get('content-type')?.includes('urlencoded') ? Object.fromEntries(new URLSearchParams(text)) : text;
  }
}
