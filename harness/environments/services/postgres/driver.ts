import { Socket } from 'node:net';
import pg from 'pg';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import { parseJsonColumn } from '../../../support/exact-json.ts';
import { requireQuery } from '../drivers/require-query.ts';
import { bytesAsText, exactNumber, isoTime, maxRows, queryTimeoutMs, rowsOf, tooManyRows } from '../drivers/rows.ts';
import type { Driver } from '../drivers/server.ts';
import { tlsOf } from '../drivers/tls.ts';

type Parser = (text: string) => Json;

const float: Parser = (text) => (Number.isFinite(Number(text)) ? Number(text) : text);
const asIs: Parser = (text) => text;
const libraryParser = pg.types.getTypeParser as (oid: number) => (text: string) => unknown;
const bytea = 17;
const textArray = 1009;

/** By the OID of a type and of its array type, from pg_type. Other types stay text. */
const types: readonly (readonly [number, number, Parser])[] = [
  [16, 1000, (text) => text === 't'],
  [bytea, 1001, (text) => bytesAsText(libraryParser(bytea)(text) as Buffer)],
  [20, 1016, exactNumber],
  [21, 1005, Number],
  [23, 1007, Number],
  [26, 1028, Number],
  [1700, 1231, exactNumber],
  [700, 1021, float],
  [701, 1022, float],
  [114, 199, parseJsonColumn],
  [3802, 3807, parseJsonColumn],
  [1114, 1115, isoTime],
  [1184, 1185, isoTime],
  [1082, 1182, asIs],
  [19, 1003, asIs],
  [25, textArray, asIs],
  [1042, 1014, asIs],
  [1043, 1015, asIs],
  [2950, 2951, asIs],
];

function arrayOf(parse: Parser): Parser {
  const deep = (value: unknown): Json =>
    Array.isArray(value) ? value.map(deep) : value === null ? null : parse(value as string);
  return (text) => deep(libraryParser(textArray)(text));
}

const parsers = new Map(
  types.flatMap(([one, array, parse]) => [[one, parse] as const, [array, arrayOf(parse)] as const]),
);

export const parserOf = (oid: number): Parser => parsers.get(oid) ?? asIs;

const begin = `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL DateStyle = ISO; SET LOCAL statement_timeout = ${queryTimeoutMs}`;

export const open: Driver['open'] = async ({ host, port, user, password, database, search }, signal) => {
  const client = new pg.Client({
    host,
    port,
    user,
    database,
    application_name: 'faultline',
    ssl: tlsOf(search) ?? false,
    // Unlike an empty text, a function does not fall back on PGPASSWORD and ~/.pgpass.
    password: () => password,
    stream: () => new Socket({ signal }),
    types: { getTypeParser: parserOf } as pg.CustomTypesConfig,
  });
  client.on('error', () => undefined); // the pending or next query fails too
  await client.connect();
  return {
    client,
    async read(text, parameters) {
      requireQuery(text, 'postgres');
      await client.query(begin);
      const rows = await select(client, text, parameters);
      await client.query('ROLLBACK');
      return rows;
    },
    execute: (text) => client.query(text),
    end: () => client.end(),
  };
};

function select(client: pg.Client, text: string, parameters: readonly Json[]): Promise<Json> {
  return new Promise((resolve, reject) => {
    const rows: Json[][] = [];
    // The extended protocol accepts only one statement.
    const config = { text, values: [...parameters], rowMode: 'array', queryMode: 'extended' };
    const query = client.query(new pg.Query(config));
    query.on('row', (row) => (rows.length < maxRows ? rows.push(row) : reject(tooManyRows())));
    query.on('error', reject);
    query.on('end', ({ fields }) => {
      const columns = fields.map(({ name }) => name);
      resolve(rowsOf(columns, rows));
    });
  });
}
