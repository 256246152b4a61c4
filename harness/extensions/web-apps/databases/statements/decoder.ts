/** A decoder divides the two streams of a connection into calls and replies. It reports offsets, and forwards nothing. */
import { ByteQueue, type Parsing } from './byte-queue.ts';
import type { Reply, Row, Statement } from './exchange.ts';

/** Client traffic that the server answers. */
export interface Call {
  /** Empty if it executes nothing. */
  readonly statements: readonly Statement[];
  isSent?: boolean;
}

export interface DecoderSink {
  /** The client's bytes up to `end` are this call, or get no reply of their own. */
  request(end: number, call: Call | undefined): void;
  reply(call: Call, reply: Reply): void;
  /** The server's bytes up to `end` belong to the reply to this call, or to none. */
  response?(end: number, call: Call | undefined): void;
  /** The server waits for the client's reaction to the reply so far, as in `COPY FROM STDIN`. */
  prompt?(call: Call): void;
  /** Replaces the next bytes of one side with bytes for the client. Absent if the traffic is only observed. */
  substitute?(side: Side, count: number, forClient: Buffer): void;
}

export type Side = 'client' | 'server';

export const usesTls = 'it uses TLS. Turn TLS off in the connection settings of the application';
const tlsHandshake = 0x16;

export abstract class Decoder<C extends Call = Call> {
  sessionId: number | undefined;
  database: string | undefined;
  /** While it is set, it receives all rows of the results. */
  allRows: Row[] | undefined;
  isInTransaction = false;
  isLoggingIn = false;
  setsIsolation = false;
  /** The client was refused TLS, and has not continued without it. */
  awaitsFallback = false;
  /** The calls without a complete reply, oldest first. */
  readonly pending: C[] = [];
  protected readonly client = new ByteQueue();
  protected readonly server = new ByteQueue();
  protected readonly sink: DecoderSink;
  readonly #parsers = { client: this.requests(), server: this.responses() };

  constructor(sink: DecoderSink) {
    this.sink = sink;
  }

  /** @throws if the traffic cannot be decoded. The decoder is then unusable. */
  push(side: Side, chunk: Buffer): void {
    this[side].push(chunk);
    this.resume(side);
  }

  /** Completes the sent calls that the server will not answer. */
  settle(): void {}

  onServerEnd(): void {}

  /** The message with which the client would send this SQL. */
  encodeQuery?(sql: string): Buffer;

  /** The call that the server is working on. */
  get current(): C | undefined {
    return this.pending[0]?.isSent ? this.pending[0] : undefined;
  }

  protected abstract requests(): Parsing;
  protected abstract responses(): Parsing;

  protected resume(side: Side): void {
    this.#parsers[side].next();
  }

  protected *rejectTls(): Parsing {
    if ((yield* this.client.peek()) === tlsHandshake) throw new Error(usesTls);
  }

  protected request(call?: C, end = this.client.offset): void {
    if (call !== undefined) this.pending.push(call);
    this.sink.request(end, call);
  }

  protected respond(call?: C): void {
    this.sink.response?.(this.server.offset, call);
  }

  protected complete(reply: Reply): void {
    this.sink.reply(this.pending.shift()!, reply);
  }
}
