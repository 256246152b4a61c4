/**
 * PostgreSQL's frontend/backend protocol, version 3. pg-protocol does not fit: it parses only the server's messages,
 * reports no offsets, and reads binary columns as UTF-8.
 */
import { firstWordOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { type ByteQueue, Fields, type Parsing } from '../statements/byte-queue.ts';
import { type Call, Decoder, usesTls } from '../statements/decoder.ts';
import type { Reply, Row, Statement } from '../statements/exchange.ts';
import { failure, rowsReply, success } from '../statements/summary.ts';
import { readValue } from './wire-values.ts';

interface Prepared {
  readonly text: string;
  types: readonly number[];
  columns?: readonly { readonly name: string; readonly type: number }[] | undefined;
}

interface Portal {
  readonly prepared: Prepared;
  readonly parameters: Statement['parameters'];
  readonly formats: readonly number[];
}

interface Batch extends Call {
  readonly statements: Statement[];
  /** The subject of each message of the extended protocol. The server acknowledges them in order. */
  readonly subjects: Portal[];
  acknowledged: number;
  end?: 'sync' | 'flush' | 'query';
  reply?: Reply;
}

const requestCodes = { cancel: 80877102, ssl: 80877103, gssEncryption: 80877104 };
const newBatch = (): Batch => ({ statements: [], subjects: [], acknowledged: 0 });
const unbound = (prepared: Prepared): Portal => ({ prepared, parameters: [], formats: [] });
const isBinary = (formats: readonly number[], at: number): boolean => (formats[at] ?? formats[0]) === 1;
const integers = (fields: Fields, size: number): number[] =>
  fields.list(fields.bigEndian(2), () => fields.bigEndian(size));

export class PostgresDecoder extends Decoder<Batch> {
  override isLoggingIn = true;
  readonly #prepared = new Map<string, Prepared>();
  readonly #portals = new Map<string, Portal>();
  readonly #simple = unbound({ text: '', types: [] });
  #batch = newBatch();
  #rows = 0;
  #firstRow: Row | undefined;
  #isNegotiating = false;
  /** After an error in the extended protocol, the server discards messages until a Sync. */
  #isSkipping = false;
  /** The server ignores the Sync that follows the Execute of a COPY, so the client sends another. */
  #repeatsSync = false;

  override settle(): void {
    while (this.#isSkipping && this.current !== undefined && this.current.end !== 'sync')
      this.complete(this.current.reply ?? failure('skipped after an earlier error'));
  }

  override encodeQuery(sql: string): Buffer {
    const message = Buffer.from(`Q....${sql}\0`);
    message.writeInt32BE(message.length - 1, 1);
    return message;
  }

  protected *requests(): Parsing {
    yield* this.#startup();
    for (;;) this.#onRequest(...(yield* messageOf(this.client)));
  }

  protected *responses(): Parsing {
    for (;;) {
      yield* this.server.peek();
      if (!this.#isNegotiating) this.#onResponse(...(yield* messageOf(this.server)));
      else if (this.server.take(1).toString() === 'N') this.#isNegotiating = false;
      else throw new Error(usesTls);
    }
  }

  *#startup(): Parsing {
    for (;;) {
      yield* this.rejectTls();
      const header = yield* this.client.read(8);
      const code = header.readUInt32BE(4);
      this.awaitsFallback = code === requestCodes.ssl || code === requestCodes.gssEncryption;
      if (!this.awaitsFallback) {
        if (code >> 16 !== 3 && code !== requestCodes.cancel) throw new Error("expected PostgreSQL's startup message");
        const options = yield* this.client.read(header.readUInt32BE() - 8);
        this.setsIsolation = /transaction.isolation/i.test(options.toString());
        const option = (name: string) => new RegExp(`(?:^|\0)${name}\0([^\0]+)`).exec(options.toString())?.[1];
        this.database = option('database') ?? option('user');
        return this.#endBatch('query');
      }
      this.#isNegotiating = this.sink.substitute === undefined;
      this.sink.substitute?.('client', 8, Buffer.from('N'));
    }
  }

  #onRequest(type: string, fields: Fields): void {
    const { statements, subjects } = this.#batch;
    if (type === 'P') {
      const name = fields.string();
      this.#prepared.set(name, { text: fields.string(), types: integers(fields, 4) });
      subjects.push(this.#simple);
    } else if (type === 'B') {
      const name = fields.string();
      const prepared = this.#statement(fields.string());
      const formats = integers(fields, 2);
      const count = fields.bigEndian(2);
      const parameters = fields.list(count, (at) => readValue(fields, isBinary(formats, at), prepared.types[at]));
      this.#portals.set(name, { prepared, parameters, formats: integers(fields, 2) });
      subjects.push(this.#simple);
    } else if (type === 'D' || type === 'C') {
      const isPortal = fields.bytes(1).toString() === 'P';
      const name = fields.string();
      subjects.push(isPortal ? this.#portal(name) : unbound(this.#statement(name)));
      if (type === 'C') (isPortal ? this.#portals : this.#prepared).delete(name);
    } else if (type === 'E') {
      const portal = this.#portal(fields.string());
      subjects.push(portal);
      this.#execute({ text: portal.prepared.text, parameters: portal.parameters });
    } else if (type === 'Q') {
      this.#execute({ text: fields.string(), parameters: [] });
      this.#endBatch('query');
    } else if (type === 'F') {
      statements.push({ text: `CALL function_${fields.bigEndian(4)}()`, parameters: [] });
      this.#endBatch('query');
    } else if (type === 'S' && !this.#repeatsSync) this.#endBatch('sync');
    else if (subjects.length > 0) {
      if (type === 'H') this.#endBatch('flush');
    } else this.request();
    if (type === 'S') this.#repeatsSync = false;
  }

  /** Drivers ping with an empty query, or with a comment. */
  #execute(statement: Statement): void {
    if (firstWordOf(statement.text, 'postgres') !== undefined) this.#batch.statements.push(statement);
  }

  /** SQL's PREPARE and DECLARE also create statements and portals. */
  #statement(name: string): Prepared {
    return this.#prepared.get(name) ?? { text: `EXECUTE ${name}`, types: [] };
  }

  #portal(name: string): Portal {
    return this.#portals.get(name) ?? unbound({ text: `FETCH ${name}`, types: [] });
  }

  #endBatch(end: NonNullable<Batch['end']>): void {
    this.request({ ...this.#batch, end });
    this.#batch = newBatch();
  }

  #onResponse(type: string, fields: Fields): void {
    const batch = this.current;
    this.respond(type === 'A' ? undefined : batch);
    if (batch === undefined) return;
    const { prepared, formats } = batch.subjects[batch.acknowledged] ?? this.#simple;
    if (type === 'D') {
      if (this.#rows++ > 0 && this.allRows === undefined) return;
      const row: Row | undefined = prepared.columns
        ?.slice(0, fields.bigEndian(2))
        .map(({ name, type }, at) => [name, readValue(fields, isBinary(formats, at), type)]);
      this.#firstRow ??= row;
      this.allRows?.push(row!);
    } else if (type === 'K') this.sessionId = fields.bigEndian(4);
    else if (type === 't') prepared.types = integers(fields, 4);
    else if (type === 'T') {
      const count = fields.bigEndian(2);
      prepared.columns = fields.list(count, () => ({ name: fields.string(), type: fields.bytes(18).readUInt32BE(6) }));
    } else if (type === 'C' || type === 's') {
      const tag = type === 'C' ? fields.string() : '';
      const hasRows = this.#rows > 0 || /^(SELECT|FETCH) 0/.test(tag);
      this.#endResult(
        batch,
        hasRows ? withBooleans(rowsReply(this.#rows, this.#firstRow), prepared) : success(tag.replace(/ 0 /, ' ')),
      );
      // Without BEGIN, there is an implicit transaction until the Sync.
      if (batch.end === 'flush') this.isInTransaction = tag !== 'COMMIT' && tag !== 'ROLLBACK';
    } else if (type === 'E') {
      const parts = fields.bytes().toString().split('\0');
      const part = (code: string): string | undefined => parts.find((one) => one[0] === code)?.slice(1);
      this.#endResult(batch, failure(`${part('M')} (${part('C')})`));
      this.#isSkipping = batch.acknowledged < batch.subjects.length;
      this.settle();
    } else if (type === 'G') {
      this.#repeatsSync = batch.end === 'sync';
      this.sink.prompt?.(batch);
    } else if (type === 'W') throw new Error('it streams replication data');
    else if (type === 'Z') {
      this.isInTransaction = fields.bytes(1).toString() !== 'I';
      this.isLoggingIn = this.#isSkipping = false;
      this.complete(batch.reply ?? success('OK'));
      if (!this.isInTransaction && this.pending.length + this.#batch.subjects.length === 0) this.#portals.clear();
    }
    if ('123TnCIs'.includes(type) && ++batch.acknowledged === batch.subjects.length && batch.end === 'flush')
      this.complete(batch.reply ?? success('OK'));
  }

  #endResult(batch: Batch, reply: Reply): void {
    batch.reply = reply;
    this.#rows = 0;
    this.#firstRow = undefined;
  }
}

const booleanType = 16;

/** The text format has `t` and `f`. */
function withBooleans(reply: Reply, { columns = [] }: Prepared): Reply {
  const row: Row | undefined = reply.row?.map((cell, at) =>
    columns[at]?.type === booleanType && typeof cell[1] === 'string' ? [cell[0], cell[1] === 't'] : cell,
  );
  return row === undefined ? reply : { ...reply, row };
}

function* messageOf(queue: ByteQueue): Parsing<[type: string, fields: Fields]> {
  const header = yield* queue.read(5);
  const type = String.fromCharCode(header[0]!);
  if (!/\w/.test(type)) throw new Error(`expected the type of a PostgreSQL message, got byte ${header[0]}`);
  return [type, new Fields(yield* queue.read(header.readInt32BE(1) - 4))];
}
