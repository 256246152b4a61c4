/** Uses `ws`, because the standard `WebSocket` cannot stop reading, as a slow reader must. */

import { on } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { type ClientOptions, WebSocket } from 'ws';
import type { StreamMessage } from '../../system-under-test/contract/http.ts';
import type { Json } from '../../system-under-test/contract/json.ts';
import { jsonOrText } from '../support/exact-json.ts';
import { maxMessageBytes, textOf } from './stream-formats.ts';

/** The response has no messages if the server refuses the upgrade. Binary messages are read as UTF-8 too. */
export function openWebSocket(
  url: string,
  options: ClientOptions,
  send: readonly Json[],
  signal: AbortSignal,
): Promise<[IncomingMessage, AsyncIterable<StreamMessage>?]> {
  signal.throwIfAborted();
  const protocols = options.headers?.['sec-websocket-protocol']?.toString().split(/\s*,\s*/);
  const socket = new WebSocket(url, protocols, { ...options, maxPayload: maxMessageBytes, perMessageDeflate: false });
  signal.addEventListener('abort', () => socket.terminate());
  const received = on(socket, 'message', { close: ['close'], highWaterMark: 1 });
  const closeCode = new Promise((resolve) => socket.on('close', resolve));
  async function* messages(): AsyncGenerator<StreamMessage> {
    for await (const [bytes] of received) yield { body: jsonOrText(textOf(bytes)) };
    if ((await closeCode) === 1006) throw new Error('reset: the connection closed without a close frame');
  }
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.on('unexpected-response', (_, response) => resolve([response]));
    socket.on('upgrade', (response) =>
      socket.on('open', () => {
        for (const value of send) socket.send(JSON.stringify(value));
        resolve([response, messages()]);
      }),
    );
  });
}
