/** A reverse proxy that records. It forwards one request at a time, so that the recorded order is the order of effects. */

import { once } from 'node:events';
import {
  createServer,
  request as forward,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { Duplex, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { decompressed, maxResponseBytes } from '../../../../../client/response-body.ts';
import type { Observation } from '../tests/observation.ts';
import { isSafeMethod, type RawRequest, type RawResponse, Recording } from './recording.ts';

/** A long poll may be waiting for the next request. */
const maxTurnMs = 2000;

export interface ProxiedRequest {
  readonly observation: Observation;
  /** They are forwarded, but not recorded. */
  readonly headers: Readonly<Record<string, string>>;
  onResponse(): void;
}

interface ProxyOptions {
  readonly recording?: Recording;
  /** Before each request is forwarded. */
  begin?(): Promise<ProxiedRequest>;
  /** After each response. Throws to end the recording. */
  check?(): void;
}

export class RecordingProxy {
  readonly recording: Recording;
  /** Aborted if the recording cannot go on. */
  readonly failure = new AbortController();
  readonly #options: ProxyOptions;
  readonly #target: string;
  readonly #server = createServer();
  readonly #sockets = new Set<Duplex>();
  #host = '';
  #turn: Promise<unknown> = Promise.resolve();

  /** `target` is the application's host and port. */
  constructor(target: string, options: ProxyOptions = {}) {
    this.recording = options.recording ?? new Recording();
    this.#options = options;
    this.#target = target;
    this.#server.on('connection', (socket) =>
      this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket))),
    );
    this.#server.on(
      'request',
      (request, response) => void this.#serve(request, response).catch(() => response.destroy()),
    );
    this.#server.on('upgrade', (request, socket, head) => this.#tunnel(request, socket, head));
  }

  /** Resolves to its origin. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    this.#host = `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    return `http://${this.#host}`;
  }

  async close(): Promise<void> {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.#turn;
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const request = requestOf(incoming, await beginningOf(incoming));
    this.#turn = this.#turn.then(async () => {
      const begun = await this.#options.begin?.().catch((error: unknown) => void this.failure.abort(error));
      const done = this.#forward({ ...request, headers: { ...request.headers, ...begun?.headers } }, incoming, outgoing)
        .catch(() => void outgoing.destroy())
        .finally(() => begun?.onResponse())
        .then((response) => this.#record(request, response, begun?.observation));
      return Promise.race([done, wait(maxTurnMs, undefined, { ref: false })]);
    });
  }

  /** Each side sees only the address that it knows, so that links lead through the proxy and origin checks pass. */
  async #forward(
    request: RawRequest,
    incoming: IncomingMessage,
    outgoing: ServerResponse,
  ): Promise<RawResponse | undefined> {
    const { method, path, body } = request;
    if (outgoing.destroyed || this.failure.signal.aborted) return undefined;
    const cacheHeaders = isSafeMethod(method) ? ['if-none-match', 'if-modified-since'] : [];
    const sent = rewritten(request.headers, this.#host, this.#target, ['accept-encoding', 'expect', ...cacheHeaders]);
    if (isPartial(body!) && sent['content-length'] === undefined) sent['transfer-encoding'] = 'chunked';
    else if (body!.length > 0) sent['content-length'] ??= String(body!.length);
    const upstream = forward(`http://${this.#target}`, { method, path, headers: sent, agent: false });
    relay(body!, incoming, upstream);
    upstream.on('error', () => outgoing.destroy());
    outgoing.once('close', () => upstream.destroy());
    const [response] = (await once(upstream, 'response')) as [IncomingMessage];
    const status = response.statusCode!;
    const headers = rewritten(response.headers, this.#target, this.#host, []);
    const type = headers['content-type'] ?? '';
    if (type.includes('event-stream')) {
      outgoing.writeHead(status, headers).flushHeaders();
      void pipeline(response, outgoing).catch(() => undefined);
      return { status, headers, body: undefined };
    }
    let content = await beginningOf(response);
    if (!isPartial(content) && content.length > 0) {
      const relinked = /json|html/.test(type) ? this.#relinked(content, headers) : undefined;
      if (relinked !== undefined) delete headers['content-encoding'];
      content = relinked ?? content;
      headers['content-length'] = String(content.length);
    }
    relay(content, response, outgoing.writeHead(status, headers));
    return { status, headers, body: content };
  }

  /** The decompressed content with the proxy's address, if it has the application's. */
  #relinked(content: Buffer, headers: IncomingHttpHeaders): Buffer | undefined {
    try {
      const plain = decompressed(content, headers);
      if (!plain.includes(this.#target)) return undefined;
      return Buffer.from(plain.toString('latin1').replaceAll(this.#target, this.#host), 'latin1');
    } catch {
      return undefined; // the recording notes the reason
    }
  }

  #tunnel(incoming: IncomingMessage, client: Duplex, head: Buffer): void {
    this.#options.begin?.().catch((error: unknown) => this.failure.abort(error));
    this.#record(requestOf(incoming, undefined), undefined);
    const { hostname, port } = new URL(`http://${this.#target}`);
    const headers = { ...rewritten(incoming.headers, this.#host, this.#target, []), connection: 'upgrade' };
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const server = connect(Number(port), hostname);
    server.write(`${incoming.method} ${incoming.url} HTTP/1.1\r\n${lines.join('')}\r\n`, 'latin1');
    server.write(head);
    void pipeline(client, server, client).catch(() => undefined);
  }

  #record(request: RawRequest, response: RawResponse | undefined, observation?: Observation): void {
    try {
      this.recording.add(`http://${this.#host}`, request, response, undefined, observation);
      this.#options.check?.();
    } catch (error) {
      this.failure.abort(error);
    }
  }
}

/** The whole body, unless it exceeds the limit. The rest then stays in `message`. */
async function beginningOf(message: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of message.iterator({ destroyOnReturn: false })) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxResponseBytes) break;
  }
  return Buffer.concat(chunks);
}

const isPartial = (beginning: Buffer): boolean => beginning.length > maxResponseBytes;

function relay(beginning: Buffer, rest: IncomingMessage, destination: Writable): void {
  if (isPartial(beginning)) {
    destination.write(beginning);
    void pipeline(rest, destination).catch(() => undefined);
  } else destination.end(beginning);
}

const requestOf = ({ method, url, headers }: IncomingMessage, body: Buffer | undefined): RawRequest => ({
  method: method!,
  headers,
  body,
  path: url!.replace(/^(https?:\/\/[^/]*)?\/?/, '/'),
});

function rewritten(
  headers: RawRequest['headers'],
  from: string,
  to: string,
  dropped: readonly string[],
): IncomingHttpHeaders {
  const kept = Object.entries(headers)
    .filter(([name]) => !['connection', 'keep-alive', 'transfer-encoding', ...dropped].includes(name))
    .map(([name, value]) => [name, typeof value === 'string' ? value.replaceAll(from, to) : value]);
  return Object.fromEntries(kept);
}
