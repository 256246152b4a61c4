/** The HTTP server of a mock. */

import type { IncomingMessage, Server } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { defined } from '../../contract/defined.ts';
import { parseDurationMs } from '../../contract/duration.ts';
import type { Json } from '../../contract/json.ts';
import type { MockCall } from '../../contract/role-state.ts';
import { Compiler, type Context } from '../compiler.ts';
import { parseBody, parseForm } from './bodies.ts';
import { type CallEntry, type Journal, openJournal } from './journal.ts';
import { type CallsPage, callsPath, resumePath, rewindPath, takePath } from './recorded-calls.ts';
import { type CompiledRoute, compileRoutes, type MockRoutes, matchRoute } from './routes.ts';
import { Webhooks } from './webhooks.ts';

// An import would also load Node's WebSocket client, which takes a third of the start.
const http = process.getBuiltinModule('node:http');

export interface MockConfig {
  readonly routes: MockRoutes;
  readonly globals: Context;
  /** Unique to the run. */
  readonly run: string;
  readonly host: string;
  readonly port: number;
  readonly directory: string;
  /** Where the webhooks go, by role. */
  readonly addresses: Readonly<Record<string, readonly string[]>>;
}

interface Reply {
  readonly status: number;
  readonly body: unknown;
}

const maxPageLength = 1024 * 1024;

export const mockConfigIn = (environment: NodeJS.ProcessEnv): MockConfig =>
  JSON.parse(defined(environment.FAULTLINE_MOCK, 'the harness starts a mock with FAULTLINE_MOCK'));

export function startMock(
  config: MockConfig,
  log: (line: string) => void,
  journal: Journal = openJournal(config.directory),
): Server {
  const mock = new Mock(config, log, journal);
  const server = http.createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const text = await textOf(request).catch(() => undefined);
    if (text === undefined) return; // the request is incomplete
    const { status, body } = await mock.handle(request, text);
    response.statusCode = status;
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  });
  return server.on('close', () => mock.webhooks.stop()).listen(config.port, config.host);
}

class Mock {
  readonly webhooks: Webhooks;
  readonly #config: MockConfig;
  readonly #log: (line: string) => void;
  readonly #routes: readonly CompiledRoute[];
  readonly #journal: Journal;
  readonly #calls: MockCall[] = [];
  /** By route and idempotency key. */
  readonly #firstCalls = new Map<string, MockCall>();
  /** Templates are asynchronous, so calls are queued to keep their numbers and keys unique. */
  #queue: Promise<unknown> = Promise.resolve();
  /** Counts forgotten calls too, so that the ids in responses are never reused. */
  #lastNumber = 0;
  #rewinds = 0;

  constructor(config: MockConfig, log: (line: string) => void, journal: Journal) {
    this.#config = config;
    this.#log = log;
    // The templates were checked when the system was loaded.
    const source = { placeOf: String, error: (_: unknown, what: string) => new Error(what) };
    this.#routes = compileRoutes([], config.routes, new Compiler(source, Object.keys(config.globals)));
    this.#journal = journal;
    this.webhooks = new Webhooks(config.addresses, this.#journal, log);
    const { entries } = this.#journal;
    const delivered = new Set(entries.flatMap((entry) => (entry.kind === 'delivered' ? [entry.number] : [])));
    for (const entry of entries) {
      if (entry.kind !== 'call') continue;
      const number = this.#remember(entry);
      if (entry.webhook !== undefined && !delivered.has(number)) this.webhooks.deliver(number, entry.webhook);
    }
    log(`started with ${this.#calls.length} recorded calls`);
  }

  async handle({ method = '', url = '', headers: given }: IncomingMessage, text: string): Promise<Reply> {
    const [, path = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(url)!;
    if (path === callsPath) return { status: 200, body: this.#page(new URLSearchParams(query)) };
    if (path === takePath) return { status: 200, body: this.webhooks.take() };
    if (path === rewindPath) this.#rewind(Number(new URLSearchParams(query).get('keep')));
    if (path === resumePath) this.webhooks.resume();
    if (path === rewindPath || path === resumePath) return { status: 200, body: {} };
    const match = matchRoute(this.#routes, method, path);
    if (match === undefined) {
      const request = `${method} ${path}`;
      const routes = this.#routes.map((route) => `${route.method} ${route.path}`).join(', ');
      this.#journal.append({ kind: 'unmatched', request });
      return this.#refuse(404, `no route matches ${request}; the routes are: ${routes}`);
    }
    const { route, params } = match;
    const headers = Object.fromEntries(Object.entries(given).map(([name, value]) => [name, String(value)]));
    const body = parseBody(text, headers['content-type']);
    const recorded = this.#queue.then(() =>
      this.#record(route, { route: route.name, method, path: url, params, headers, body }, parseForm(query)),
    );
    this.#queue = recorded;
    const reply = await recorded;
    if (route.delay !== undefined) await wait(parseDurationMs(route.delay));
    return reply;
  }

  async #record(route: CompiledRoute, request: Omit<MockCall, 'response'>, query: Json): Promise<Reply> {
    const { name, status } = route;
    const idempotencyKey = (route.idempotencyKey && request.headers[route.idempotencyKey.toLowerCase()]) || undefined;
    const first = idempotencyKey && this.#firstCalls.get(keyOf(name, idempotencyKey));
    if (first) {
      this.#log(`${request.method} ${request.path}: a repeated idempotency key`);
      return { status, body: first.response };
    }
    const context = { ...this.#config.globals, ...request, query, call: this.#lastNumber + 1 };
    let entry: CallEntry;
    try {
      const response = (await route.body(context)) ?? null;
      const webhook = await route.webhook?.({ ...context, response });
      // As after a restart, without the fields that have no value.
      entry = JSON.parse(JSON.stringify({ kind: 'call', call: { ...request, response }, idempotencyKey, webhook }));
    } catch (error) {
      const { message } = error as Error;
      this.#journal.append({ kind: 'failed', route: name, error: message });
      return this.#refuse(500, `a template of '${name}' failed: ${message}`);
    }
    this.#journal.append(entry);
    const number = this.#remember(entry);
    this.#log(`call ${number}: ${request.method} ${request.path}`);
    const { webhook } = entry;
    if (webhook !== undefined && this.webhooks.isHeld) this.webhooks.deliver(number, webhook);
    else if (webhook !== undefined)
      setTimeout(() => this.webhooks.deliver(number, webhook), parseDurationMs(route.delay) ?? 0);
    return { status, body: entry.call.response };
  }

  /** Returns the number of the call. */
  #remember({ call, idempotencyKey }: CallEntry): number {
    if (idempotencyKey !== undefined) this.#firstCalls.set(keyOf(call.route, idempotencyKey), call);
    this.#calls.push(call);
    return ++this.#lastNumber;
  }

  /** Only races do this. They never restart a mock, so the journal stays as it is. */
  #rewind(keep: number): void {
    const forgotten = new Set(this.#calls.splice(keep));
    for (const [key, call] of this.#firstCalls) if (forgotten.has(call)) this.#firstCalls.delete(key);
    this.#rewinds++;
    this.webhooks.hold(this.#lastNumber);
  }

  #refuse(status: number, error: string): Reply {
    this.#log(error);
    return { status, body: { error } };
  }

  #page(query: URLSearchParams): CallsPage {
    const run = this.#rewinds === 0 ? this.#config.run : `${this.#config.run} ${this.#rewinds}`;
    const from = query.get('run') === run ? Number(query.get('from')) : 0;
    let to = from;
    for (let length = 0; to < this.#calls.length && length < maxPageLength; to++)
      length += JSON.stringify(this.#calls[to] ?? null).length;
    return { run, from, calls: this.#calls.slice(from, to), total: this.#calls.length };
  }
}

const keyOf = (route: string, idempotencyKey: string): string => JSON.stringify([route, idempotencyKey]);
