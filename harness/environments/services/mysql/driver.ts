import { connect } from 'node:net';
import mysql, { type Connection, type FieldPacket } from 'mysql2';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { jsonOrText, parseJsonColumn } from '../../../support/exact-json.ts';
import { requireQuery } from '../drivers/require-query.ts';
import { bytesAsText, exactNumber, isoTime, maxRows, notAQuery, rowsOf, tooManyRows } from '../drivers/rows.ts';
import type { Driver } from '../drivers/server.ts';
import { tlsOf } from '../drivers/tls.ts';

const { DECIMAL, NEWDECIMAL, LONGLONG, DATETIME, TIMESTAMP, BIT } = mysql.Types;

function jsonOf(value: unknown, { columnType, extendedFormat }: FieldPacket): Json {
  if (Buffer.isBuffer(value))
    return columnType === BIT ? exactNumber(String(BigInt(`0x${value.toString('hex')}`))) : bytesAsText(value);
  if (typeof value !== 'string') return value as Json;
  // MariaDB sends JSON as text, and accepts more than JSON.
  if (columnType === mysql.Types.JSON || extendedFormat === 'json') return jsonOrText(value, parseJsonColumn);
  if ([DECIMAL, NEWDECIMAL, LONGLONG].includes(columnType!)) return exactNumber(value);
  return [DATETIME, TIMESTAMP].includes(columnType!) ? isoTime(value) : value;
}

/**
 * Without TLS, a MySQL login needs the server's key, which a third party on the way to a remote server could replace.
 * Only an existing server has a `search`.
 */
const mayRetrieveKey = (host: string, search: string | undefined): boolean =>
  search === undefined ||
  ['localhost', '127.0.0.1', '::1'].includes(host) ||
  new URLSearchParams(search).get('allowPublicKeyRetrieval') === 'true';

export const open: Driver['open'] = async (target, signal) => {
  const { host, port, user, password, database, search, multipleStatements = false } = target;
  const ssl = tlsOf(search);
  const connection = mysql.createConnection({
    host,
    user,
    password,
    database,
    ...(ssl && { ssl }),
    allowPublicKeyRetrieval: mayRetrieveKey(host, search),
    rowsAsArray: true,
    dateStrings: true,
    supportBigNumbers: true,
    bigNumberStrings: true,
    multipleStatements,
    // On Node 20, the library rounds large integers in JSON.
    jsonStrings: true,
    stream: connect({ host, port, signal, noDelay: true }),
  });
  // A query without a callback reports a lost connection only here.
  const lost = new Promise<never>((_, reject) => void connection.on('error', reject));
  lost.catch(() => undefined);
  const client = connection.promise();
  await client.connect();
  return {
    client,
    async read(text, parameters) {
      requireQuery(text, 'mysql');
      await client.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ');
      await client.query('START TRANSACTION READ ONLY');
      const rows = await Promise.race([select(connection, text, parameters), lost]);
      await client.query('ROLLBACK');
      return rows;
    },
    execute: (text) => client.query(text),
    end: () => client.end(),
  };
};

function select(connection: Connection, text: string, parameters: readonly Json[]): Promise<Json> {
  return new Promise((resolve, reject) => {
    const rows: Json[][] = [];
    let fields: readonly FieldPacket[] | undefined;
    // The library would expand an object into assignments.
    const values = parameters.map((one) => (one?.constructor === Object ? JSON.stringify(one) : one));
    const query = values.length === 0 ? connection.query(text) : connection.query(text, values);
    query.on('fields', (given: unknown) => {
      fields = given as FieldPacket[] | undefined;
    });
    query.on('result', (row: unknown) => {
      if (rows.length === maxRows) reject(tooManyRows());
      else if (Array.isArray(row)) rows.push(row.map((value, at) => jsonOf(value, fields![at]!)));
    });
    query.on('error', reject);
    query.on('end', () => {
      const columns = fields?.map(({ name }) => name);
      if (columns === undefined) reject(notAQuery('a statement that returns no result'));
      else resolve(rowsOf(columns, rows));
    });
  });
}
