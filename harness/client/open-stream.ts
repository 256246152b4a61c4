import type { IncomingMessage } from 'node:http';
import type { StreamMessage, StreamRequest, StreamResponse, Tls } from '../../system-under-test/contract/http.ts';
import { jsonOrText } from '../support/exact-json.ts';
import { checkSize, jsonLines, serverSentEvents } from './stream-formats.ts';
import type { StreamOptions } from './transport.ts';

interface Target {
  readonly host: string;
  readonly port: number;
  readonly tls?: Tls;
}

/** A reader sends nothing, so only TCP keep-alive notices that the server's host has lost the connection. */
const keepAliveMs = 1000;

/**
 * Opens a stream on a connection of its own. The timeout covers the connection, the headers, and the body of a refusal.
 * The names of the request's headers must be in lower case.
 */
export async function openStream(
  target: Target,
  request: StreamRequest,
  { timeoutMs, signal }: StreamOptions,
): Promise<StreamResponse> {
  signal.throwIfAborted();
  const { format } = request;
  const connection = new AbortController();
  const close = (): void => {
    signal.removeEventListener('abort', close);
    connection.abort();
  };
  signal.addEventListener('abort', close);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    close();
  }, timeoutMs);
  try {
    const [response, messages] = await responseTo(target, request, connection.signal);
    response.socket.setKeepAlive(true, keepAliveMs);
    const head = { status: response.statusCode!, headers: response.headers as Record<string, string>, body: undefined };
    if (messages !== undefined) return { ...head, messages: closing(messages, close) };
    if (format !== 'websocket' && head.status >= 200 && head.status < 300) {
      const type = response.headers['content-type'];
      if (format === 'sse' && head.status !== 204 && !/^text\/event-stream\s*(;|$)/i.test(type ?? ''))
        throw new Error(`bad-response: expected the content type text/event-stream, got ${type ?? 'none'}`);
      return { ...head, messages: closing((format === 'sse' ? serverSentEvents : jsonLines)(response), close) };
    }
    const text = await wholeText(response);
    close();
    const parsed = jsonOrText(text);
    return parsed === text ? { ...head, text } : { ...head, body: parsed };
  } catch (error) {
    close();
    throw isLate ? new Error('timeout') : described(error);
  } finally {
    clearTimeout(timer);
  }
}

const contentOf = ({ send, text, body }: StreamRequest): string | undefined =>
  send?.map((value) => `${JSON.stringify(value)}\n`).join('') ?? text ?? JSON.stringify(body);

/** Includes the messages if the server accepts a WebSocket. The signal closes the connection. */
async function responseTo(
  { host, port, tls }: Target,
  request: StreamRequest,
  signal: AbortSignal,
): Promise<[IncomingMessage, AsyncIterable<StreamMessage>?]> {
  const { method, path, format, send = [] } = request;
  const address = host.replace(/^\[(.*)\]$/, '$1');
  const options = { ca: tls?.ca, cert: tls?.certificate, key: tls?.key };
  if (format === 'websocket') {
    const { openWebSocket } = await import('./websocket.ts');
    const origin = `${tls ? 'wss' : 'ws'}://${address.includes(':') ? `[${address}]` : address}:${port}`;
    return openWebSocket(origin + path.replace(/^\/?/, '/'), { ...options, headers: request.headers }, send, signal);
  }
  const body = contentOf(request);
  const headers = {
    ...(format === 'sse' && { accept: 'text/event-stream', 'cache-control': 'no-cache' }),
    ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }),
    connection: 'keep-alive',
    ...request.headers,
  };
  const http = tls ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http');
  const outgoing = http.request({ ...options, host: address, port, method, path, headers, agent: false });
  signal.addEventListener('abort', () => outgoing.destroy());
  return new Promise((resolve, reject) => {
    outgoing.on('error', reject).on('response', (response) => resolve([response]));
    // After an unrequested upgrade, this is the only event.
    outgoing.on('close', () => reject(new Error('reset'))).end(body);
  });
}

async function wholeText(response: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    checkSize(bytes);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

async function* closing(messages: AsyncIterable<StreamMessage>, close: () => void): AsyncGenerator<StreamMessage> {
  try {
    yield* messages;
  } catch (error) {
    throw described(error);
  } finally {
    close();
  }
}

const routineErrors: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  ETIMEDOUT: 'timeout',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  WS_ERR_UNSUPPORTED_MESSAGE_LENGTH: 'too-large',
};

/** Routine network errors get the names that they have for other requests. */
function described(error: unknown): unknown {
  const name = routineErrors[(error as NodeJS.ErrnoException).code ?? ''];
  return name === undefined ? error : new Error(name, { cause: error });
}
