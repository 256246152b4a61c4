import type http from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Api, maxBodyBytes, type Reply } from './api.ts';
import type { Hooks } from './hooks.ts';

// An import would evaluate all exports of the module, and so load Node's WebSocket client: a third of a node's start.
const { createServer } = process.getBuiltinModule('node:http');

/**
 * A node's HTTP server. It uses keep-alive, limits request size and time, and responds to every request that it has
 * read.
 */
export class HttpServer {
  readonly #api: Api;
  readonly #hooks: Hooks | undefined;
  readonly #server: http.Server;

  /** `hooks`, if given, are served to loopback clients only. */
  constructor(api: Api, hooks: Hooks | undefined) {
    this.#api = api;
    this.#hooks = hooks;
    this.#server = createServer(
      {
        keepAliveTimeout: 60_000,
        requestTimeout: 30_000,
        headersTimeout: 30_000,
        maxHeaderSize: 16_384,
        noDelay: true,
      },
      (request, response) => this.#receive(request, response),
    );
  }

  /** Resolves to the port. */
  async listen(host: string, port: number): Promise<number> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject);
      this.#server.listen(port, host, resolve);
    });
    return (this.#server.address() as AddressInfo).port;
  }

  async close(): Promise<void> {
    if (!this.#server.listening) return;
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #receive(request: http.IncomingMessage, response: http.ServerResponse): void {
    const chunks: Buffer[] = [];
    let bytes = 0;
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes <= maxBodyBytes) chunks.push(chunk);
      else if (!response.headersSent) {
        response.setHeader('connection', 'close');
        send(response, this.#api.unreadable(413, 'too-long', `the body must be at most ${maxBodyBytes} bytes`));
      }
    });
    request.on('end', () => {
      if (bytes > maxBodyBytes) return;
      const body = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
      this.#respond(request, body.toString('utf8'), response);
    });
  }

  #respond(request: http.IncomingMessage, body: string, response: http.ServerResponse): void {
    const { method = '', url = '', headers } = request;
    const end = url.indexOf('?');
    const path = end < 0 ? url : url.slice(0, end);
    if (path.startsWith('/test/') && this.#hooks !== undefined && isLoopback(request.socket.remoteAddress)) {
      send(response, this.#hooks.handle(method, path, body));
      return;
    }
    this.#api.answer(
      method,
      path,
      headers,
      () => JSON.parse(body),
      (reply) => send(response, reply),
    );
  }
}

function send(response: http.ServerResponse, { status, body }: Reply): void {
  const text = JSON.stringify(body);
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
  });
  response.end(text);
}

function isLoopback(address: string | undefined): boolean {
  return address === '::1' || /^(::ffff:)?127\./.test(address ?? '');
}
