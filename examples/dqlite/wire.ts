/** The part of dqlite's wire protocol that the test needs. Messages consist of little-endian words of 8 bytes. */
import { on, once } from 'node:events';
import { createConnection } from 'node:net';

export interface Connection {
  /** Returns the address of the leader, or an empty string. */
  leader(): Promise<string>;
  /** Returns the ids of the voters, by address. */
  voters(): Promise<Record<string, string>>;
  remove(id: string): Promise<unknown>;
  transfer(id: string): Promise<unknown>;
  execute(sql: string): Promise<void>;
  /** Returns the rows of a query that selects one column of text. */
  query(sql: string): Promise<string[]>;
  close(): void;
}

export class DqliteError extends Error {
  code: number;

  constructor(code: number, message: string) {
    super(`${code}: ${message}`);
    this.code = code;
  }
}

const requests = { leader: 0, open: 3, execute: 8, query: 9, remove: 14, cluster: 16, transfer: 17 };
const failure = 0;
const moreRows = 0xeeeeeeeeeeeeeeeen;
const lastRow = 0xffffffffffffffffn;

function word(value: number | string): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}

/** Text ends with a zero byte, and is padded to whole words. */
const paddedLength = (length: number) => 8 * Math.floor(length / 8) + 8;
const text = (value: string) => Buffer.concat([Buffer.from(value)], paddedLength(Buffer.byteLength(value)));

function readerOf(body: Buffer) {
  let offset = 0;
  return {
    word() {
      offset += 8;
      return body.readBigUInt64LE(offset - 8);
    },
    text() {
      const value = body.subarray(offset, body.indexOf(0, offset));
      offset += paddedLength(value.length);
      return value.toString();
    },
  };
}

export async function connect(host: string, port: number): Promise<Connection> {
  const socket = createConnection({ host, port, noDelay: true });
  await once(socket, 'connect');
  const chunks = on(socket, 'data', { close: ['close'] });
  let received = Buffer.alloc(0);
  let database: number | undefined;
  socket.write(word(1)); // the version of the protocol

  async function take(length: number): Promise<Buffer> {
    while (received.length < length) {
      const { done, value } = await chunks.next();
      if (done) throw new Error('the server closed the connection');
      received = Buffer.concat([received, value[0]]);
    }
    const taken = received.subarray(0, length);
    received = received.subarray(length);
    return taken;
  }

  async function receive() {
    const header = await take(8);
    const body = readerOf(await take(8 * header.readUInt32LE()));
    if (header[4] === failure) throw new DqliteError(Number(body.word()), body.text());
    return body;
  }

  function call(type: number, ...fields: Buffer[]) {
    const body = Buffer.concat(fields);
    const header = word(body.length / 8);
    header[4] = type;
    socket.write(Buffer.concat([header, body]));
    return receive();
  }

  async function send(type: number, sql: string) {
    database ??= Number((await call(requests.open, text('test'), word(0), text('volatile'))).word() & 0xffffffffn);
    return call(type, word(database), text(sql));
  }

  return {
    async leader() {
      const body = await call(requests.leader, word(0));
      body.word(); // its id
      return body.text();
    },
    async voters() {
      const body = await call(requests.cluster, word(1));
      const members = Array.from({ length: Number(body.word()) }, () => ({
        id: body.word(),
        address: body.text(),
        role: body.word(),
      }));
      const voters = members.filter(({ role }) => role === 0n);
      return Object.fromEntries(voters.map(({ address, id }) => [address, String(id)]));
    },
    remove: (id) => call(requests.remove, word(id)),
    transfer: (id) => call(requests.transfer, word(id)),
    async execute(sql) {
      await send(requests.execute, sql);
    },
    async query(sql) {
      const rows: string[] = [];
      for (let body = await send(requests.query, sql); ; body = await receive()) {
        body.word(); // the number of columns
        body.text(); // the name of the column
        let header = body.word();
        for (; header !== moreRows && header !== lastRow; header = body.word()) rows.push(body.text());
        if (header === lastRow) return rows;
      }
    },
    close: () => socket.destroy(),
  };
}
