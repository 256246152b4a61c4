/** One connection through the statement proxy. The decoder says where calls and replies end, and the listener when they pass. */
import type { Duplex } from 'node:stream';
import type { Link } from '../../../../../nemesis/cluster.ts';
import { defined } from '../../../../support/defined.ts';
import { ByteQueue } from '../statements/byte-queue.ts';
import type { Call, Decoder, Side } from '../statements/decoder.ts';
import type {
  Exchange,
  Protocol,
  ProxiedConnection,
  ProxyListener,
  Query,
  Reply,
  Row,
} from '../statements/exchange.ts';
import { createDecoder } from './protocols.ts';

interface Hold {
  readonly exchange: Exchange & { reply: Reply | undefined };
  /** Whether the bytes from each side may pass. */
  readonly passes: Record<Side, boolean>;
}

/** One side, and what it has sent that has not been forwarded. */
interface Source {
  readonly socket: Duplex & { readonly localPort?: number | undefined };
  readonly bytes: ByteQueue;
  readonly segments: { end: number; call: Call | undefined }[];
  hasEnded: boolean;
}

interface Loan {
  /** What the client has sent meanwhile. */
  readonly waiting: Buffer[];
  onReply?(reply: Reply): void;
}

const closedReply: Reply = { isError: true, summary: 'the connection was closed' };

export class Relay implements ProxiedConnection {
  readonly link: Link;
  readonly protocol: Protocol;
  isBusy = false;
  isClosed = false;
  readonly #listener: ProxyListener;
  readonly #decoder: Decoder;
  readonly #sources: Readonly<Record<Side, Source>>;
  /** The exchanges that have not been delivered, oldest first. */
  readonly #holds = new Map<Call | undefined, Hold>();
  /** The listener is called between the decoder's runs, so that it cannot reenter the decoder or be blamed on it. */
  readonly #events: (() => void)[] = [];
  #loan: Loan | undefined;
  #isUnreadable = false;
  #isPumping = false;

  constructor(link: Link, protocol: Protocol, sockets: Record<Side, Source['socket']>, listener: ProxyListener) {
    this.link = link;
    this.protocol = protocol;
    this.#listener = listener;
    const { client, server } = sockets;
    this.#sources = { client: this.#watch('client', client, server), server: this.#watch('server', server, client) };
    const { segments } = this.#sources.server;
    this.#decoder = createDecoder(protocol, {
      request: (end, call) => {
        this.#sources.client.segments.push({ end, call });
        if (call !== undefined && call.statements.length > 0 && this.#loan === undefined) this.#hold(call);
      },
      response: (end, call) => {
        if (segments.at(-1)?.call === call) segments.pop();
        segments.push({ end, call });
      },
      reply: (call, reply) => {
        this.#loan?.onReply?.(reply);
        const exchange = this.#holds.get(call)?.exchange;
        if (exchange === undefined) return;
        exchange.reply = reply;
        this.#events.push(() => listener.onReply(exchange));
      },
      prompt: (call) => {
        for (const segment of segments) if (segment.call === call) segment.call = undefined;
      },
      substitute: (side, count, forClient) => {
        this.#sources[side].bytes.take(count);
        client.write(forClient);
      },
    });
    this.isBusy = this.#decoder.isLoggingIn;
  }

  get sessionId(): number | undefined {
    return this.#decoder.sessionId;
  }

  get database(): string | undefined {
    return this.#decoder.database;
  }

  get localPort(): number | undefined {
    return this.#sources.server.socket.localPort;
  }

  get isInTransaction(): boolean {
    return this.#decoder.isInTransaction;
  }

  get setsIsolation(): boolean {
    return this.#decoder.setsIsolation;
  }

  get isAbandoned(): boolean {
    return this.#sources.client.hasEnded;
  }

  /** The client has left after it was refused TLS. */
  get insistsOnTls(): boolean {
    return this.#decoder.awaitsFallback && this.#sources.client.hasEnded;
  }

  reissue(request: Buffer): boolean {
    const { client, server } = this.#sources;
    if (
      this.#holds.size !== 1 ||
      client.bytes.length > 0 ||
      this.#decoder.pending.length > 0 ||
      server.segments.length !== 1
    )
      return false;
    server.bytes.take(server.segments.pop()!.end - server.bytes.offset);
    this.#holds.clear();
    this.#receive('client', request);
    return true;
  }

  borrow<Result>(work: (query: Query) => Promise<Result>): Promise<Result> | undefined {
    const { client, server } = this.#sources;
    const unfinished = this.#decoder.pending.length + client.bytes.length + server.bytes.length;
    if (unfinished > 0 || this.#loan !== undefined || this.#isUnreadable) return undefined;
    const loan: Loan = { waiting: [] };
    this.#loan = loan;
    return work((sql) => this.#query(sql, loan)).finally(() => {
      this.#loan = undefined;
      for (const chunk of loan.waiting) this.#receive('client', chunk);
    });
  }

  async #query(sql: string, loan: Loan): Promise<string[][]> {
    const rows: Row[] = [];
    this.#decoder.allRows = rows;
    const reply = await new Promise<Reply>((resolve) => {
      loan.onReply = resolve;
      if (this.isClosed) resolve(closedReply);
      else
        this.#receive(
          'client',
          defined(this.#decoder.encodeQuery?.(sql), 'only connections to SQL servers are borrowed'),
        );
    });
    this.#decoder.allRows = undefined;
    if (reply.isError) throw new Error(reply.summary);
    return rows.map((row) => row.map(([, value]) => String(value)));
  }

  #receive(side: Side, chunk: Buffer): void {
    this.#sources[side].bytes.push(chunk);
    this.#decode(() => this.#decoder.push(side, chunk));
    this.#pump();
  }

  close(): void {
    this.#sources.client.socket.destroy();
    this.#onClosed();
  }

  #onClosed(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.isBusy = false;
    this.#sources.server.socket.destroy();
    this.#loan?.onReply?.(closedReply);
    this.#listener.onChange(this);
  }

  #watch(side: Side, socket: Duplex, other: Duplex): Source {
    const source: Source = { socket, bytes: new ByteQueue(), segments: [], hasEnded: false };
    const onEnd = (): void => {
      if (side === 'server' && !source.hasEnded) this.#decode(() => this.#decoder.onServerEnd());
      source.hasEnded = true;
      if (side === 'client' && (!socket.readableEnded || socket.errored)) this.close();
      this.#pump();
    };
    socket.on('data', (chunk: Buffer) => {
      if (side === 'client' && this.#loan !== undefined) this.#loan.waiting.push(chunk);
      else this.#receive(side, chunk);
    });
    for (const event of ['end', 'error', 'close']) socket.on(event, onEnd);
    for (const event of ['drain', 'close']) other.on(event, () => socket.resume());
    socket.resume();
    return source;
  }

  #decode(run: () => void): void {
    try {
      if (!this.#isUnreadable) run();
    } catch (error) {
      this.#isUnreadable = true;
      this.#holds.clear();
      this.#events.push(() => this.#listener.onUnreadable(this, (error as Error).message));
    }
  }

  #hold(call: Call): void {
    const holds = this.#holds;
    const passes = { client: false, server: false };
    const release = (side: Side) => (): void => {
      passes[side] = true;
      this.#pump();
    };
    let ready: Promise<unknown> | undefined;
    const exchange = {
      connection: this,
      statements: call.statements,
      reply: undefined,
      get isNext(): boolean {
        return !holds.has(call) || holds.keys().next().value === call;
      },
      send: () => (ready === undefined ? release('client')() : void ready.then(release('client'))),
      delay(until: Promise<unknown>): void {
        ready = Promise.all([ready, until]);
      },
      deliver: release('server'),
    };
    holds.set(call, { exchange, passes });
    this.#events.push(() => this.#listener.onExchange(exchange));
  }

  #pump(): void {
    if (this.#isPumping || this.isClosed) return;
    this.#isPumping = true;
    try {
      do {
        for (const notify of this.#events.splice(0)) if (!this.isClosed) notify();
        if (!this.isClosed) this.#advance();
      } while (this.#events.length > 0);
    } finally {
      this.#isPumping = false;
    }
  }

  #advance(): void {
    const { client, server } = this.#sources;
    const decoder = this.#decoder;
    if (this.#forward('client', server.socket) && server.socket.writable) server.socket.end();
    if (this.#forward('server', client.socket)) {
      client.socket.end(() => client.socket.destroy());
      this.#onClosed();
      return;
    }
    this.#decode(() => decoder.settle());
    for (const [call, { exchange, passes }] of this.#holds) {
      if (exchange.reply === undefined || !passes.server) break;
      this.#holds.delete(call);
    }
    const isBusy = !this.#isUnreadable && (decoder.isLoggingIn || decoder.current?.statements.length === 0);
    if (isBusy !== this.isBusy) this.#events.push(() => this.#listener.onChange(this));
    this.isBusy = isBusy;
  }

  /** Writes everything up to the first held segment. Returns true at the end of the stream. */
  #forward(side: Side, to: Duplex): boolean {
    const { socket, bytes, segments, hasEnded } = this.#sources[side];
    const held = segments.findIndex(({ call }) => {
      const hold = this.#holds.get(call);
      // A fatal error is the start of a reply that is never completed, so the listener would never deliver it.
      return hold?.passes[side] === false && !(side === 'server' && hasEnded && hold.exchange.reply === undefined);
    });
    const passed = segments.splice(0, held < 0 ? segments.length : held);
    for (const { call } of passed) if (call !== undefined) call.isSent = true;
    const isOver = hasEnded && held < 0;
    const count = isOver || this.#isUnreadable ? bytes.length : (passed.at(-1)?.end ?? 0) - bytes.offset;
    const chunk = count > 0 ? bytes.take(count) : undefined;
    const isOwnReply = side === 'server' && this.#loan !== undefined;
    if (chunk !== undefined && !isOwnReply && to.writable && !to.write(chunk)) socket.pause();
    return isOver;
  }
}
