/**
 * The client/server protocol of MySQL and MariaDB. mysql2 does not export its packet parsers, which need one of its own
 * connections and lack MariaDB's extensions.
 */

import type { Json } from '../../../../../system-under-test/contract/json.ts';
import { firstWordOf } from '../../../../environments/services/drivers/sql-tokens.ts';
import { type ByteQueue, Fields, type Parsing } from '../statements/byte-queue.ts';
import { type Call, Decoder, usesTls } from '../statements/decoder.ts';
import type { Reply, Row, Statement } from '../statements/exchange.ts';
import { counted, failure, rowsReply, success, textOrHex } from '../statements/summary.ts';
import { type Column, hasBit, readBinary, readColumn, readLength, readRow, readText } from './wire-values.ts';

interface Prepared {
  readonly text: string;
  /** The values that were sent ahead of the next execution, by parameter. */
  readonly longData: Map<number, Buffer[]>;
  parameterCount: number;
  types: readonly number[];
  columns: readonly Column[];
}

interface Command extends Call {
  readonly code: number;
  readonly prepared?: Prepared;
}

const commands = {
  quit: 1,
  use: 2,
  query: 3,
  fieldList: 4,
  changeUser: 0x11,
  binlog: 0x12,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  reset: 0x1a,
  fetch: 0x1c,
  binlogByGtid: 0x1e,
  bulk: 0xfa,
};
const capabilities = {
  mysql: 1,
  database: 8,
  compress: 0x20 | (1 << 26),
  tls: 0x800,
  noEof: 1 << 24,
  attributes: 1 << 27,
};
const cachedMetadata = 0x10;
const statuses = { inTransaction: 1, moreResults: 8, cursor: 0x40 };
const headers = { ok: 0, localFile: 0xfb, eof: 0xfe, error: 0xff };
const errors = { deadlock: 1213, progressReport: 0xffff };
const maxPayload = 0xff_ffff;
/** In MariaDB, the id of the statement that was prepared last. */
const latestId = 0xffff_ffff;

const newPrepared = (text: string): Prepared => ({
  text,
  longData: new Map(),
  parameterCount: 0,
  types: [],
  columns: [],
});
const endsRows = (packet: Buffer): boolean =>
  packet[0] === headers.error || (packet[0] === headers.eof && packet.length < maxPayload);

export class MysqlDecoder extends Decoder<Command> {
  override isLoggingIn = true;
  readonly #prepared = new Map<number, Prepared>();
  #capabilities = 0;
  #cachesMetadata = false;
  #status = 0;
  #sendsFile = false;

  override encodeQuery(sql: string): Buffer {
    const noAttributes = this.#has('attributes') ? [0, 1] : [];
    const packet = Buffer.concat([Buffer.from([0, 0, 0, 0, commands.query, ...noAttributes]), Buffer.from(sql)]);
    packet.writeUIntLE(packet.length - 4, 0, 3);
    return packet;
  }

  protected *requests(): Parsing {
    const { payload: login } = yield* packetOf(this.client);
    if (login.length === 32 && login.readUInt32LE() & capabilities.tls) throw new Error(usesTls);
    this.#capabilities &= login.readUInt32LE();
    this.#cachesMetadata &&= (login[28]! & cachedMetadata) !== 0;
    // Some clients request compression although it was not offered, and the server agrees.
    if (login.readUInt32LE() & capabilities.compress)
      throw new Error('it uses compression. Turn that off in the connection settings of the application');
    if (this.#has('database')) this.database = databaseIn(login);
    this.request({ code: commands.changeUser, statements: [] });
    for (;;) {
      const { payload, sequence } = yield* packetOf(this.client);
      this.request(sequence > 0 || this.#sendsFile ? undefined : yield* this.#command(new Fields(payload)));
      this.#sendsFile &&= payload.length > 0;
    }
  }

  protected *responses(): Parsing {
    yield* this.#greeting();
    for (;;) {
      const first = yield* this.#next();
      if (this.current === undefined) continue;
      const reply = yield* this.#reply(this.current, first);
      this.isInTransaction = (this.#status & statuses.inTransaction) !== 0;
      this.isLoggingIn = false;
      this.complete(reply);
      this.resume('client');
    }
  }

  *#greeting(): Parsing {
    const header = yield* this.server.read(4);
    if (header[3] !== 0) throw new Error("expected MySQL's greeting");
    const packet = Buffer.concat([header, yield* this.server.read(header.readUIntLE(0, 3))]);
    if (packet[4] === headers.error) return this.respond();
    const fixed = packet.subarray(packet.indexOf(0, 5) + 1);
    this.sessionId = fixed.readUInt32LE();
    const offered = fixed.readUInt16LE(13) | (fixed.readUInt16LE(18) << 16);
    this.#capabilities = offered & ~(capabilities.tls | capabilities.compress);
    this.#cachesMetadata = !this.#has('mysql') && (fixed[27]! & cachedMetadata) !== 0;
    fixed.writeUInt16LE(this.#capabilities & 0xffff, 13);
    fixed.writeUInt16LE(this.#capabilities >>> 16, 18);
    this.sink.substitute?.('server', packet.length, packet);
  }

  #has(capability: keyof typeof capabilities): boolean {
    return (this.#capabilities & capabilities[capability]) !== 0;
  }

  /** Undefined if the server does not answer it. */
  *#command(fields: Fields): Parsing<Command | undefined> {
    const code = fields.littleEndian(1);
    const { query, prepare, execute, bulk, longData, close, reset } = commands;
    if (code === commands.quit) return undefined;
    if (code === commands.use) this.database = fields.bytes().toString();
    if (code === commands.binlog || code === commands.binlogByGtid) throw new Error('it streams replication data');
    if (code === prepare) return { code, statements: [], prepared: newPrepared(fields.bytes().toString()) };
    if (code === query) {
      if (this.#has('attributes')) this.#values(fields, newPrepared(''), fields.list(2, () => readLength(fields))[0]!);
      const text = fields.bytes().toString();
      this.database = /^\s*use\s+`?([^`;\s]+)/i.exec(text)?.[1] ?? this.database;
      return { code, statements: [{ text, parameters: [] }] };
    }
    if (![execute, bulk, longData, close, reset].includes(code)) return { code, statements: [] };
    const id = fields.littleEndian(4);
    // Only the reply to a pipelined prepare has the number of parameters.
    while (id === latestId && this.pending.some((earlier) => earlier.code === prepare)) yield;
    const prepared = this.#prepared.get(id) ?? newPrepared(`EXECUTE ${id}`);
    if (code === close) this.#prepared.delete(id);
    if (code === longData) {
      const at = fields.littleEndian(2);
      if (!prepared.longData.has(at)) prepared.longData.set(at, []);
      prepared.longData.get(at)!.push(fields.bytes());
    }
    if (code === close || code === longData) return undefined;
    const rows =
      code === reset ? [] : code === bulk ? bulkRows(fields, prepared) : [this.#parameters(fields, prepared)];
    prepared.longData.clear();
    return { code, prepared, statements: rows.map((parameters): Statement => ({ text: prepared.text, parameters })) };
  }

  #parameters(fields: Fields, prepared: Prepared): Json[] {
    const { parameterCount } = prepared;
    if (parameterCount === 0) return [];
    fields.bytes(5);
    const withAttributes = this.#has('attributes') ? readLength(fields) : parameterCount;
    return this.#values(fields, prepared, withAttributes).slice(0, parameterCount);
  }

  #values(fields: Fields, prepared: Prepared, count: number): Json[] {
    if (count === 0) return [];
    const nulls = fields.bytes((count + 7) >> 3);
    if (fields.littleEndian(1) === 1)
      prepared.types = fields.list(count, () => {
        const type = fields.littleEndian(2);
        if (this.#has('attributes')) readText(fields);
        return type;
      });
    return prepared.types.map((type, at) => {
      const parts = prepared.longData.get(at);
      return parts ? textOrHex(Buffer.concat(parts)) : hasBit(nulls, at) ? null : readBinary(fields, type);
    });
  }

  *#next(): Parsing<Buffer> {
    for (;;) {
      const { payload } = yield* packetOf(this.server);
      this.respond(this.current);
      if (payload[0] !== headers.error || payload.readUInt16LE(1) !== errors.progressReport) return payload;
    }
  }

  *#reply(command: Command, first: Buffer): Parsing<Reply> {
    const { code, prepared, statements } = command;
    let packet = first;
    while (statements.length > 0) {
      const reply = yield* this.#result(command, packet);
      if (reply.isError || (this.#status & statuses.moreResults) === 0) return reply;
      packet = yield* this.#next();
    }
    if (code === commands.changeUser)
      while (packet[0] !== headers.ok && packet[0] !== headers.error) packet = yield* this.#next();
    if (code === commands.fetch || code === commands.fieldList) while (!endsRows(packet)) packet = yield* this.#next();
    if (code === commands.prepare) yield* this.#describe(prepared!, packet);
    else if (packet[0] === headers.ok) this.#end(packet);
    return success('OK');
  }

  *#describe(prepared: Prepared, packet: Buffer): Parsing {
    this.#prepared.set(latestId, prepared);
    if (packet[0] !== headers.ok) return;
    this.#prepared.set(packet.readUInt32LE(1), prepared);
    prepared.parameterCount = packet.readUInt16LE(7);
    for (const count of [prepared.parameterCount, packet.readUInt16LE(5)]) {
      prepared.columns = yield* this.#columns(count);
      if (count > 0 && !this.#has('noEof')) yield* this.#next();
    }
  }

  *#columns(count: number): Parsing<Column[]> {
    const columns: Column[] = [];
    while (columns.length < count) columns.push(readColumn(new Fields(yield* this.#next())));
    return columns;
  }

  *#result(command: Command, first: Buffer): Parsing<Reply> {
    if (first[0] === headers.ok || endsRows(first)) return this.#end(first);
    if (first[0] === headers.localFile) {
      this.#sendsFile = true;
      this.sink.prompt?.(command);
      return this.#end(yield* this.#next());
    }
    const { prepared } = command;
    const fields = new Fields(first);
    const width = readLength(fields);
    const isCached = this.#cachesMetadata && fields.remaining > 0 && fields.littleEndian(1) === 0;
    const columns = isCached ? (prepared?.columns ?? []) : yield* this.#columns(width);
    if (prepared !== undefined) prepared.columns = columns;
    if (!this.#has('noEof')) {
      const reply = this.#end(yield* this.#next());
      if (reply.isError || this.#status & statuses.cursor) return reply;
    }
    let row: Row | undefined;
    for (let count = 0; ; count++) {
      const packet = yield* this.#next();
      if (endsRows(packet)) return this.#end(packet, rowsReply(count, row));
      this.allRows?.push(readRow(new Fields(packet), columns, prepared !== undefined));
      row ??= readRow(new Fields(packet), columns, prepared !== undefined);
    }
  }

  /** Reads an OK, EOF or error packet. */
  #end(packet: Buffer, rows?: Reply): Reply {
    const fields = new Fields(packet, 1);
    if (packet[0] === headers.error) {
      const code = fields.littleEndian(2);
      // An error has no status, and this one rolls the transaction back.
      if (code === errors.deadlock) this.#status = 0;
      return failure(
        `${fields
          .bytes()
          .toString()
          .replace(/^#.{5}/, '')} (${code})`,
      );
    }
    const isEof = packet[0] === headers.eof && packet.length <= 5;
    const [affected, insertId = 0] = isEof ? fields.bytes(2) : fields.list(2, () => readLength(fields));
    this.#status = fields.littleEndian(2);
    if (this.#status & statuses.cursor) return success('cursor opened');
    const verb = firstWordOf(this.current?.statements[0]?.text ?? '', 'mysql');
    const isWrite = affected! > 0 || verb === 'insert' || verb === 'update' || verb === 'delete';
    const reply = success(isWrite ? `${counted(affected!, 'row')} affected` : 'OK');
    return rows ?? (insertId > 0 && !isEof ? { ...reply, insertId } : reply);
  }
}

/** It follows the user and the response to the challenge. */
function databaseIn(login: Buffer): string | undefined {
  const response = login.indexOf(0, 32) + 1;
  return login.toString('utf8', response + 1 + (login[response] ?? 0)).split('\0')[0] || undefined;
}

/** MariaDB's COM_STMT_BULK_EXECUTE. Each value follows an indicator, which is 0 unless it is NULL or the default. */
function bulkRows(fields: Fields, prepared: Prepared): Json[][] {
  const hasTypes = (fields.littleEndian(2) & 0x80) !== 0;
  if (hasTypes) prepared.types = fields.list(prepared.parameterCount, () => fields.littleEndian(2));
  const rows: Json[][] = [];
  while (fields.remaining > 0 && prepared.types.length > 0)
    rows.push(prepared.types.map((type) => (fields.littleEndian(1) === 0 ? readBinary(fields, type) : null)));
  return rows.length > 0 ? rows : [[]];
}

function* packetOf(queue: ByteQueue): Parsing<{ payload: Buffer; sequence: number }> {
  const header = yield* queue.read(4);
  const parts = [yield* queue.read(header.readUIntLE(0, 3))];
  while (parts.at(-1)!.length === maxPayload) parts.push(yield* queue.read((yield* queue.read(4)).readUIntLE(0, 3)));
  return { payload: parts.length === 1 ? parts[0]! : Buffer.concat(parts), sequence: header[3]! };
}
