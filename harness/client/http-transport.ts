import { Client, errors } from 'undici';
import type {
  HttpRequest,
  HttpResponse,
  RequestTarget,
  StreamRequest,
  StreamResponse,
  Tls,
} from '../../system-under-test/contract/http.ts';
import type { System } from '../../system-under-test/contract/system.ts';
import type { ViewEntry } from '../support/view-entry.ts';
import { type AddressBook, locate } from './address-book.ts';
import { connectorWith } from './connector.ts';
import { OpenConnections, refusalDelay } from './open-connections.ts';
import { openStream } from './open-stream.ts';
import { type Content, decodeResponse, maxResponseBytes, tooLarge, UnreadableBody } from './response-body.ts';
import { signRequest } from './sign-request.ts';
import {
  type ClientError,
  failedReply,
  type Reply,
  type SendOptions,
  type SentRequest,
  type StreamOptions,
  type Transport,
} from './transport.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
  /** Set for HTTPS. */
  readonly tls?: Tls;
  /** For a client program: the files that it sees. */
  readonly view?: ViewEntry;
  /** Path prefix for every request. */
  readonly base?: string;
  /** 0 for none. Default: undici's 10 s. */
  readonly connectTimeoutMs?: number;
}

export const maxHeaderBytes = 2 ** 20;

export const originOf = ({ host, port, tls }: Address): string =>
  `http${tls === undefined ? '' : 's'}://${host}:${port}`;

/**
 * One client's keep-alive connections: one per address, with one request in flight on each and no retries. A connection
 * is dropped after a timeout, so that a late response cannot be matched to the next request.
 */
export class HttpTransport implements Transport {
  readonly #addressOf: (node: string) => Address | undefined;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #untypedHeaders: Readonly<Record<string, string>>;
  readonly #clients = new Map<string, Client>();
  readonly #connections: OpenConnections | undefined;
  readonly #addressBook: () => AddressBook;

  constructor(
    addressOf: (node: string) => Address | undefined,
    headers: Readonly<Record<string, string>> = {},
    connections?: System['connections'],
    addressBook: () => AddressBook = () => ({}),
  ) {
    this.#addressBook = addressBook;
    this.#addressOf = addressOf;
    this.#headers = { 'content-type': 'application/json', ...headers };
    this.#untypedHeaders = headers;
    if (connections !== undefined) this.#connections = new OpenConnections(connections, addressOf);
  }

  locate(location: string, from: RequestTarget): RequestTarget | undefined {
    return locate(location, from, this.#addressBook(), this.#addressOf);
  }

  async connect(node: string, { timeoutMs }: SendOptions): Promise<unknown> {
    if (this.#connections === undefined) throw new Error('the system does not define custom connections');
    return this.#connections.to(node, timeoutMs);
  }

  async disconnect(node?: string): Promise<void> {
    await this.#connections?.close(node);
  }

  async send(node: string, request: HttpRequest, options: SendOptions): Promise<Reply> {
    const reply = await this.#send(node, request, options);
    // These failures are instantaneous, so yield to the event loop.
    if (reply.kind === 'fail' && (reply.error === 'no-address' || reply.error === 'not-sent')) await refusalDelay();
    return reply;
  }

  async #send(node: string, request: HttpRequest, options: SendOptions): Promise<Reply> {
    const address = this.#addressOf(node);
    if (address === undefined) return failedReply('no-address', `${node} currently has no address`);
    const origin = originOf(address);
    let client = this.#clients.get(origin);
    if (client === undefined || client.destroyed || client.closed) {
      const { ca, certificate: cert, key } = address.tls ?? {};
      client = new Client(origin, {
        // Over HTTP/2, undici releases after 7.30 retry refused requests automatically (nodejs/undici, #5598).
        allowH2: false,
        pipelining: 1,
        bodyTimeout: 0,
        headersTimeout: 0,
        maxHeaderSize: maxHeaderBytes,
        connect: connectorWith({
          ca,
          cert,
          key,
          ...(address.connectTimeoutMs === undefined ? {} : { timeout: address.connectTimeoutMs }),
        }),
      });
      this.#clients.set(origin, client);
    }
    // Undici silently drops a header without a value, which would make a conditional request unconditional.
    const lacking = Object.entries(request.headers ?? {}).find(([, value]) => value === undefined || value === null);
    if (lacking !== undefined) return failedReply('not-sent', `the header ${lacking[0]} has no value`);
    const { method, signing } = request;
    const plain = { path: pathOf(address, request), headers: this.#headersOf(request) };
    const { path, headers } =
      signing === undefined
        ? plain
        : signRequest({ ...plain, origin, method, body: contentToSend(request) ?? '' }, signing);
    return dispatch(client, { ...request, path }, headers, options.timeoutMs);
  }

  describe(node: string, request: HttpRequest): SentRequest | undefined {
    const address = this.#addressOf(node);
    if (address === undefined) return undefined;
    const body = textToSend(request);
    const tls = address.tls && (['ca', 'certificate'] as const).filter((part) => address.tls![part] !== undefined);
    return {
      method: request.method,
      origin: originOf(address),
      path: pathOf(address, request),
      headers: this.#headersOf(request),
      ...(body !== undefined && { body }),
      ...(request.text !== undefined && request.encoding !== undefined && { isBinary: true as const }),
      ...(tls !== undefined && tls.length > 0 && { tls }),
    };
  }

  #headersOf({ headers, withoutDefaultType }: HttpRequest): Readonly<Record<string, string>> {
    const defaults = withoutDefaultType ? this.#untypedHeaders : this.#headers;
    return headers === undefined ? defaults : { ...defaults, ...inLowerCase(headers) };
  }

  async stream(node: string, request: StreamRequest, options: StreamOptions): Promise<StreamResponse> {
    const address = this.#addressOf(node);
    if (address === undefined) throw new Error('no-address');
    const headers = { ...this.#headers, ...inLowerCase(request.headers ?? {}) };
    return openStream(address, { ...request, path: pathOf(address, request), headers }, options);
  }

  async close(): Promise<void> {
    const clients = [...this.#clients.values()];
    this.#clients.clear();
    await Promise.all([this.disconnect(), ...clients.map((client) => client.destroy())]);
  }
}

const pathOf = ({ base = '' }: Address, { path }: HttpRequest): string => base + path;

function dispatch(
  client: Client,
  request: HttpRequest,
  headers: Readonly<Record<string, string>>,
  timeoutMs: number,
): Promise<Reply> {
  return new Promise((resolve) => {
    // Once true, bytes may have been sent: undici 7.30 calls onRequestStart just before it writes (writeH1 in
    // client-h1.js).
    let started = false;
    let status = 0;
    let responseHeaders: ResponseHeaders = {};
    let bytes = 0;
    const chunks: Buffer[] = [];
    const settle = (reply: Reply): void => {
      clearTimeout(timer);
      resolve(reply);
    };
    const timer = setTimeout(() => {
      const missing = status === 0 ? 'no response' : `HTTP ${status}, but no complete body`;
      resolve(
        started
          ? failedReply('timeout', `${missing} within ${timeoutMs} ms`)
          : failedReply('connect-timeout', `no connection within ${timeoutMs} ms`),
      );
      void client.destroy();
    }, timeoutMs);
    client.dispatch(
      {
        method: request.method,
        path: request.path,
        headers,
        body: contentToSend(request),
        idempotent: false,
      },
      {
        onRequestStart() {
          started = true;
        },
        onResponseStart(_controller, statusCode, headers) {
          status = statusCode;
          responseHeaders = headers as typeof responseHeaders;
        },
        onResponseData(controller, chunk) {
          bytes += chunk.length;
          if (bytes > maxResponseBytes) controller.abort(tooLarge());
          else chunks.push(chunk);
        },
        onResponseEnd() {
          const body = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
          settle(replyOf(request, status, responseHeaders, body));
        },
        onResponseError(_controller, error) {
          if (error instanceof UnreadableBody) settle(failedReply(error.code, error.message));
          else if (error instanceof errors.HeadersOverflowError)
            settle(failedReply('too-large', 'the headers of the response exceed the limit of 1 MiB'));
          else settle(failedReply(started ? indefinite(error) : definite(error), describe(error)));
        },
      },
    );
  });
}

/**
 * The default headers are lowercase, so this lets the request override them. A server that gets both uses the first.
 */
const inLowerCase = (headers: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));

/** These responses end after their headers and need no length (RFC 9112, 6.3). */
const statusesWithoutBody = [204, 304];

function definite(error: Error): ClientError {
  const code = codeOf(error);
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'unresolved';
  if (code === 'UND_ERR_CONNECT_TIMEOUT' || code === 'ETIMEDOUT') return 'connect-timeout';
  if (code === 'EHOSTUNREACH' || code === 'ENETUNREACH') return 'unreachable';
  if (/CERT|TLS|SSL|SIGNATURE|EPROTO/.test(code)) return 'untrusted';
  // A server that dies while accepting a connection resets it. Any other error is local, such as port exhaustion.
  return ['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'UND_ERR_SOCKET'].includes(code) ? 'refused' : 'not-sent';
}

/** Undici also closes the socket itself, at an upgrade or a response that it did not expect. */
function indefinite(error: Error): ClientError {
  const isRejected = error instanceof errors.SocketError && /^bad (response|upgrade)/.test(error.message);
  return isRejected || error instanceof errors.HTTPParserError ? 'bad-response' : 'reset';
}

const codeOf = (error: Error): string => String((error as NodeJS.ErrnoException).code ?? error.name);

const describe = (error: Error): string => `${codeOf(error)}: ${error.message}`;

type ResponseHeaders = NonNullable<HttpResponse['headers']>;

function replyOf(request: HttpRequest, status: number, headers: ResponseHeaders, bytes: Buffer): Reply {
  const head = { kind: 'response', status, headers } as const;
  if (request.method === 'HEAD' || statusesWithoutBody.includes(status)) return { ...head, body: null };
  try {
    const content = decodeResponse(bytes, headers);
    if (request.acceptsUnframed || isComplete(content, bytes, headers)) return { ...head, ...content };
    return { ...head, body: undefined, unframed: true };
  } catch (error) {
    if (error instanceof UnreadableBody) return failedReply(error.code, error.message);
    throw error;
  }
}

/**
 * A body that is delimited by connection close may be truncated, and undici treats it as complete even after a reset
 * (RFC 9112, 6.3). JSON that parses is complete unless it ends with a digit: `39` may be a prefix of `391`.
 */
function isComplete({ body }: Content, bytes: Buffer, headers: ResponseHeaders): boolean {
  const isFramed =
    headers['content-length'] !== undefined || /\bchunked\s*$/i.test(String(headers['transfer-encoding'] ?? ''));
  // Compressed JSON can end with any byte.
  if (isFramed || typeof body === 'object') return true;
  return body !== undefined && !/\d/.test(String.fromCharCode(bytes.at(-1)!));
}

const textToSend = ({ text, body }: HttpRequest): string | undefined => text ?? JSON.stringify(body);

function contentToSend(request: HttpRequest): Buffer | string | null {
  const { text, encoding } = request;
  return text === undefined || encoding === undefined ? (textToSend(request) ?? null) : Buffer.from(text, encoding);
}
