/** Splits the bytes of a response into messages. */

import { isUtf8 } from 'node:buffer';
import type { StreamMessage } from '../../system-under-test/contract/http.ts';
import { jsonOrText } from '../support/exact-json.ts';

/** A larger message ends the stream, so that a broken server cannot exhaust the harness's memory. */
export const maxMessageBytes = 32 * 1024 * 1024;

export function checkSize(bytes: number): void {
  if (bytes > maxMessageBytes) throw new Error(`too-large: a message has more than ${maxMessageBytes} bytes`);
}

const utf8 = new TextDecoder();

/** Decoding invalid UTF-8 would map different bytes to the same replacement character. */
export function textOf(bytes: Buffer): string {
  if (!isUtf8(bytes)) throw new Error('bad-response: a message is not valid UTF-8');
  return utf8.decode(bytes);
}

const lineFeed = 10;
const carriageReturn = 13;

/** Yields only terminated lines. With `endsAtReturn`, a carriage return terminates a line too. */
async function* lines(chunks: AsyncIterable<Buffer>, endsAtReturn: boolean): AsyncGenerator<Buffer> {
  let parts: Buffer[] = [];
  let bytes = 0;
  let previous = 0;
  for await (const chunk of chunks) {
    let start = 0;
    for (let at = 0; at < chunk.length; previous = chunk[at++]!) {
      if (chunk[at] !== lineFeed && !(endsAtReturn && chunk[at] === carriageReturn)) continue;
      if (!(endsAtReturn && previous === carriageReturn && chunk[at] === lineFeed)) {
        checkSize(bytes + at - start);
        yield Buffer.concat([...parts, chunk.subarray(start, at)]);
      }
      parts = [];
      bytes = 0;
      start = at + 1;
    }
    parts.push(chunk.subarray(start));
    bytes += chunk.length - start;
    checkSize(bytes);
  }
}

/** Servers send blank lines to keep a connection alive. */
export async function* jsonLines(chunks: AsyncIterable<Buffer>): AsyncGenerator<StreamMessage> {
  for await (const line of lines(chunks, false)) {
    const text = textOf(line).trim();
    if (text !== '') yield { body: jsonOrText(text) };
  }
}

/**
 * HTML Standard, 9.2.6, except that invalid UTF-8 is an error. `retry` is ignored: the caller reconnects.
 * eventsource-parser 3.1.1 would drop an `id` without data, and delay an event that ends with a carriage return.
 */
export async function* serverSentEvents(chunks: AsyncIterable<Buffer>): AsyncGenerator<StreamMessage> {
  let data: string[] = [];
  let event = '';
  let id = '';
  let bytes = 0;
  for await (const line of lines(chunks, true)) {
    const text = textOf(line);
    if (text === '') {
      if (data.length > 0)
        yield { body: jsonOrText(data.join('\n')), event: event || 'message', ...(id !== '' && { id }) };
      data = [];
      event = '';
      bytes = 0;
    }
    const [, field, value = ''] = /^([^:]*)(?:: ?(.*))?$/s.exec(text)!;
    if (field === 'event') event = value;
    else if (field === 'id' && !value.includes('\0')) id = value;
    else if (field === 'data') {
      bytes += line.length;
      checkSize(bytes);
      data.push(value);
    }
  }
}
