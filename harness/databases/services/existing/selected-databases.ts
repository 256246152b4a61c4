/** Reads what the decoders do not report: the database of a login, and MySQL's commands that name one without a query. */

import type { Syntax } from '../../sql/tokens.ts';
import { type ByteQueue, Fields, type Parsing } from '../../statements/byte-queue.ts';

interface Listener {
  onSelect(database: string): void;
  onPrepare(sql: string): void;
}

type Parser = (bytes: ByteQueue, listener: Listener) => Parsing;

const postgres: Parser = function* (bytes, { onSelect }) {
  for (;;) {
    const header = yield* bytes.read(8);
    const fields = new Fields(yield* bytes.read(header.readUInt32BE() - 8));
    // Requests for encryption have another version.
    if (header.readUInt16BE(4) !== 3) continue;
    const parameters = new Map<string, string>();
    while (fields.remaining > 1) parameters.set(fields.string(), fields.string());
    return onSelect(parameters.get('database') || (parameters.get('user') ?? ''));
  }
};

const commands = { initDb: 2, changeUser: 0x11, prepare: 0x16 };
const connectWithDb = 8;
const loginHeaderBytes = 32;
const twoByteLength = 0xfc;

const mysql: Parser = function* (bytes, { onSelect, onPrepare }) {
  for (let isLogin = true; ; isLogin = false) {
    const header = yield* bytes.read(4);
    const payload = yield* bytes.read(header.readUIntLE(0, 3));
    const command = header[3] === 0 ? payload[0] : undefined;
    if (command === commands.initDb) onSelect(payload.toString('utf8', 1));
    if (command === commands.prepare) onPrepare(payload.toString('utf8', 1));
    if (!(isLogin ? payload[0]! & connectWithDb : command === commands.changeUser)) continue;
    // The user and the proof of its password come first.
    const fields = new Fields(payload, isLogin ? loginHeaderBytes : 1);
    fields.string();
    const length = fields.littleEndian(1);
    fields.bytes(length === twoByteLength ? fields.littleEndian(2) : length);
    if (fields.remaining > 0) onSelect(fields.string());
  }
};

export const selectedDatabases: Readonly<Record<Syntax, Parser>> = { postgres, mysql };
