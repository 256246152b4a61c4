/** The queries expect a `search_path` of only `pg_catalog`, so that names are printed with their schema. */
import pg from 'pg';
import { parserOf } from '../../../../../environments/services/postgres/driver.ts';
import { parseExactJson } from '../../../../../support/exact-json.ts';
import type { Data } from '../../../checker/outcome.ts';
import type { Relation } from '../../sql/access.ts';
import type { Cells, Column, Table } from '../../sql/table.ts';
import { dataOfBytes } from '../../tracking/values.ts';
import { imageFunction } from './undo-log.ts';

export interface CatalogRelation extends Relation {
  readonly oid: number;
  readonly sql: string;
  readonly schema: string;
  readonly hasRows: boolean;
  readonly columns: readonly (Omit<Column, 'literal' | 'data'> & {
    readonly type: number;
    readonly typeName: string;
  })[];
  readonly logTriggers: number;
  /** The user's triggers and rules that fire on a replica too, as in `ALWAYS TRIGGER audit`. */
  readonly replicated: readonly string[];
}

const isUsers = (schema: string): string => `${schema}::regnamespace::text !~ '^(pg_|information_schema$)'`;

const nameOf = (oid: string): string => `(
  SELECT concat(nullif(nspname, 'public') || '.', r.relname) FROM pg_class r JOIN pg_namespace n ON n.oid = r.relnamespace
  WHERE r.oid = coalesce(pg_partition_root(${oid})::oid, ${oid}))`;

const functionsQuery = `
  SELECT p.oid, proname AS name FROM pg_proc p JOIN pg_language l ON l.oid = prolang
  WHERE ${isUsers('pronamespace')} AND lanname NOT IN ('c', 'internal')
    AND NOT (provolatile = 'i' AND p.oid IN (SELECT objid FROM pg_depend WHERE deptype = 'e'))`;

export interface Definitions {
  readonly functions: readonly string[];
  readonly sequenceNames: readonly string[];
  readonly isolation: string;
  /** Quoted, with `public` first. */
  readonly schemas: readonly string[];
  /** The code of functions, rules and defaults. */
  readonly sources: readonly string[];
  /** The tables and arguments of the triggers that notify. */
  readonly channels: readonly string[];
}

export const definitionsQuery = String.raw`
  WITH functions AS (${functionsQuery})
  SELECT ARRAY(SELECT name FROM functions) AS functions,
    ARRAY(SELECT relname FROM pg_class WHERE relkind = 'S') AS "sequenceNames",
    concat((SELECT reset_val FROM pg_settings WHERE name = 'default_transaction_isolation'),
      ARRAY(SELECT setconfig::text FROM pg_db_role_setting)) AS isolation,
    ARRAY(SELECT quote_ident(nspname) FROM pg_namespace WHERE ${isUsers('oid')} ORDER BY nspname <> 'public', oid) AS schemas,
    ARRAY(SELECT pg_get_functiondef(oid) FROM functions
      UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_type <> '1'
      UNION ALL SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef) AS sources,
    ARRAY(SELECT unnest(string_to_array(encode(tgargs, 'escape'), E'\\000') || relname::text)
      FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid JOIN pg_class c ON c.oid = tgrelid
      WHERE prosrc ~* 'notify') AS channels`;

const columns = `
  SELECT attname AS name, quote_ident(attname) AS sql, coalesce(nullif(typbasetype, 0), atttypid)::int8 AS type,
    format_type(atttypid, atttypmod) AS "typeName", attgenerated <> '' AS "isComputed",
    attidentity <> '' OR coalesce(pg_get_expr(adbin, adrelid) LIKE 'nextval(%', false) AS "isSerial",
    coalesce(attnum = ANY (key.numbers), false) AS "isKey",
    attidentity = 'a' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indisunique OR indisexclusion)
      AND (attnum = ANY (indkey) OR indexprs IS NOT NULL OR indpred IS NOT NULL)) AS "isConstrained"
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
  WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

const columnNames = (relation: string, numbers: string): string => `ARRAY(
  SELECT lower(attname) FROM unnest(${numbers}) WITH ORDINALITY listed (number, place)
  JOIN pg_attribute ON (attrelid, attnum) = (${relation}, number) ORDER BY place)`;

/** A partition may have constraints of its own, so a partitioned table gets a key that any two rows share. */
const layout = `json_build_object(
  'columns', ARRAY(SELECT json_build_object(
      'name', lower(name), 'type', "typeName", 'isSerial', "isSerial", 'isAutomatic', "isComputed") FROM (${columns}) one),
  'keys', ARRAY(SELECT CASE WHEN indisunique AND NOT indisexclusion AND indexprs IS NULL AND indpred IS NULL
      THEN to_json(${columnNames('c.oid', '(indkey::int2[])[0:indnkeyatts - 1]')}) ELSE '[]' END
    FROM pg_index WHERE indrelid = c.oid AND (indisunique OR indisexclusion)
    UNION ALL SELECT '[]' WHERE relkind = 'p' OR relispartition),
  'references', ARRAY(SELECT json_build_object('parent', ${nameOf('confrelid')},
      'columns', ${columnNames('conrelid', 'conkey')}, 'parentColumns', ${columnNames('confrelid', 'confkey')})
    FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f'))`;

export const relationsQuery = `
  WITH callers AS MATERIALIZED (
    SELECT objid FROM pg_depend JOIN (${functionsQuery}) f ON f.oid = refobjid WHERE refclassid = 'pg_proc'::regclass)
  SELECT c.oid, c.oid::regclass::text AS sql, relname AS word, ${nameOf('c.oid')} AS name, relkind = 'r' AS "hasRows",
    relnamespace::regnamespace::text AS schema,
    relkind NOT IN ('r', 'p') OR relhasrules OR relrowsecurity OR (relkind = 'r' AND relhassubclass) AS "isOpaque",
    EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgname !~ '^faultline_')
      OR c.oid IN (SELECT adrelid FROM pg_attrdef JOIN callers ON objid = oid
        UNION SELECT conrelid FROM pg_constraint JOIN callers ON objid = oid) AS "hasTriggers",
    ${layout} AS layout,
    (SELECT count(*) FROM pg_trigger WHERE tgrelid = c.oid AND tgname ~ '^faultline_' AND tgenabled = 'A') AS "logTriggers",
    ARRAY(SELECT format('%s %s %I', CASE mode WHEN 'A' THEN 'ALWAYS' ELSE 'REPLICA' END, kind, name) FROM (
      SELECT tgenabled, 'TRIGGER', tgname FROM pg_trigger WHERE tgrelid = c.oid AND tgname !~ '^faultline_'
      UNION ALL SELECT ev_enabled, 'RULE', rulename FROM pg_rewrite WHERE ev_class = c.oid
    ) hook (mode, kind, name) WHERE mode IN ('A', 'R')) AS replicated,
    (SELECT coalesce(json_agg(one), '[]') FROM (${columns}) one) AS columns
  FROM pg_class c LEFT JOIN LATERAL (
    SELECT (indkey::int2[])[0:indnkeyatts - 1] AS numbers FROM pg_index
    WHERE indrelid = c.oid AND indisunique AND indisvalid AND indexprs IS NULL AND indpred IS NULL
      AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (indkey) AND NOT attnotnull)
    ORDER BY indisprimary DESC, indexrelid LIMIT 1) key ON true
  WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND ${isUsers('relnamespace')} ORDER BY c.oid`;

/** A sequence may be wider than the columns that it fills. */
export const sequencesQuery = `
  SELECT seqrelid::regclass::text AS sql, seqincrement AS increment, least(seqmax, (
    SELECT min(CASE atttypid WHEN 21 THEN 32767 WHEN 23 THEN 2147483647 END)
    FROM pg_depend JOIN pg_attrdef d ON d.oid = objid JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
    WHERE refclassid = 'pg_class'::regclass AND refobjid = seqrelid)) AS max
  FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE ${isUsers('relnamespace')} ORDER BY seqrelid`;

const textArray = 1009;
const bytea = (text: string): Data => dataOfBytes(Buffer.from(text.slice(2), 'hex'));

function arrayOf(parse: Column['data']): Column['data'] {
  const deep = (value: unknown): Data =>
    Array.isArray(value) ? value.map(deep) : value === null ? null : parse(value as string);
  return (text) => deep(parserOf(textArray)(text));
}

/** By OID: bytea, json and jsonb, each with its array type. */
const exactParsers: Readonly<Record<number, Column['data']>> = {
  17: bytea,
  1001: arrayOf(bytea),
  114: parseExactJson,
  199: arrayOf(parseExactJson),
  3802: parseExactJson,
  3807: arrayOf(parseExactJson),
};

export const tableOf = ({ name, word, schema, sql, columns }: CatalogRelation): Table => ({
  name,
  sql: `ONLY ${sql}`,
  copy: {
    name: schema === 'public' ? word : `${schema}.${word}`,
    from: `ONLY ${sql}`,
    image: `ROW(${columns.map((column) => column.sql)})::text`,
    place: 'hashtid(ctid)',
    // The transaction and the command that wrote a row identify its version.
    checksum: "hashtextextended(concat(xmin, ' ', cmin), hashtid(ctid))",
  },
  cellsOf,
  columns: columns.map((column) => ({
    ...column,
    literal: (cell) => `${pg.escapeLiteral(cell)}::${column.typeName}`,
    data: exactParsers[column.type] ?? parserOf(column.type),
  })),
  insert: (names, rows) => `INSERT INTO ${sql} (${names}) OVERRIDING SYSTEM VALUE VALUES ${rows}`,
  deleteOne: (image) =>
    `DELETE FROM ONLY ${sql} WHERE ctid = (SELECT ctid FROM ONLY ${sql} t WHERE ${imageFunction}(t.*) = ${pg.escapeLiteral(image)} LIMIT 1)`,
});

/** Parses the text of a composite value. */
const cellsOf = (image: string): Cells =>
  Array.from(image.matchAll(/[(,]((?:"[^"]*")+|[^,)]*)/g), ([, cell]) =>
    cell![0] === '"' ? cell!.slice(1, -1).replaceAll(/(["\\])\1/g, '$1') : cell || null,
  );
