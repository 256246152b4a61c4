import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { StreamMessage, StreamRequest, StreamResponse, Tls } from '../../system-under-test/contract/http.ts';
import { bodyOf, checkSize, jsonLines, serverSentEvents } from './stream-formats.ts';
import type { StreamOptions } from './transport.ts';
import { handshake, sendJson, webSocketMessages } from './websocket.ts';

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
  { host, port, tls }: Target,
  request: StreamRequest,
  { timeoutMs, signal }: StreamOptions,
): Promise<StreamResponse> {
  signal.throwIfAborted();
  const { method, path, format, send = [] } = request;
  const upgrade = format === 'websocket' ? handshake() : undefined;
  const body = upgrade === undefined ? contentOf(request) : undefined;
  const headers = {
    ...(format === 'sse' && { accept: 'text/event-stream', 'cache-control': 'no-cache' }),
    ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }),
    connection: 'keep-alive',
    ...request.headers,
    ...upgrade?.headers,
  };
  const options = { host: host.replace(/^\[(.*)\]$/, '$1'), port, method, path, headers, agent: false };
  const outgoing = tls
    ? process.getBuiltinModule('node:https').request({ ...options, ca: tls.ca, cert: tls.certificate, key: tls.key })
    : process.getBuiltinModule('node:http').request(options);
  let socket: Duplex | undefined;
  const close = (): void => {
    signal.removeEventListener('abort', close);
    outgoing.destroy();
    socket?.destroy();
  };
  signal.addEventListener('abort', close);
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    close();
  }, timeoutMs);
  try {
    let response: IncomingMessage;
    [response, socket] = await responseTo(outgoing, body);
    response.socket.setKeepAlive(true, keepAliveMs);
    const head = { status: response.statusCode!, headers: response.headers as Record<string, string>, body: undefined };
    if (socket !== undefined) {
      if (upgrade === undefined || response.headers['sec-websocket-accept'] !== upgrade.accept)
        throw new Error('bad-response: status 101 without the expected Sec-WebSocket-Accept');
      for (const value of send) sendJson(socket, value);
      return { ...head, messages: closing(webSocketMessages(socket), close) };
    }
    if (upgrade === undefined && head.status >= 200 && head.status < 300) {
      const type = response.headers['content-type'];
      if (format === 'sse' && head.status !== 204 && !/^text\/event-stream\s*(;|$)/i.test(type ?? ''))
        throw new Error(`bad-response: expected the content type text/event-stream, got ${type ?? 'none'}`);
      return { ...head, messages: closing((format === 'sse' ? serverSentEvents : jsonLines)(response), close) };
    }
    const text = await wholeText(response);
    close();
    const parsed = bodyOf(text);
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

/** Includes the socket if the server switches protocols. */
const responseTo = (outgoing: ClientRequest, body: string | undefined): Promise<[IncomingMessage, Duplex?]> =>
  new Promise((resolve, reject) => {
    outgoing.on('error', reject);
    outgoing.on('response', (response) => resolve([response]));
    outgoing.on('upgrade', (response, socket, early) => {
      // The reader gets the error too, but may not have started.
      socket.on('error', reject);
      if (early.length > 0) socket.unshift(early);
      resolve([response, socket]);
    });
    outgoing.end(body);
  });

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
};

/** Routine network errors get the names that they have for other requests. */
function described(error: unknown): unknown {
  const name = routineErrors[(error as NodeJS.ErrnoException).code ?? ''];
  return name === undefined ? error : new Error(name, { cause: error });
}
