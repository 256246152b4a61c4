/** The log has no index and no sequence, and requests never read it, so it adds no conflicts between them. */

/** Applications that list their schemas or tables skip this schema. */
const log = 'information_schema.faultline_undo_log';

/** Prints a row as the triggers do, whatever the `search_path` is. */
export const imageFunction = `${log}_image`;

/** These decide how values are printed and parsed. */
export const textSettings = [
  ...['search_path = pg_catalog', "TimeZone = 'UTC'", "DateStyle = 'ISO, MDY'", 'IntervalStyle = postgres'],
  ...['extra_float_digits = 3', 'bytea_output = hex', "lc_monetary = 'C'"],
].map((setting) => `SET ${setting}`);

export interface Entry {
  readonly id: string;
  /** Null after any DDL. */
  readonly relation: number | null;
  readonly before: string | null;
  readonly after: string | null;
  /** What has changed the rows without firing triggers. */
  readonly event: string | null;
  readonly transaction: string;
}

const attributes = `LANGUAGE plpgsql SECURITY DEFINER ${textSettings.join(' ')}`;

export const createLog = `
  CREATE UNLOGGED TABLE ${log} (relation oid, before text, after text, event text, transaction text DEFAULT txid_current())
    WITH (autovacuum_enabled = off, vacuum_truncate = off);
  CREATE FUNCTION ${imageFunction}(anyelement) RETURNS text LANGUAGE sql SET search_path = pg_catalog AS 'SELECT $1::text';
  CREATE FUNCTION ${log}_rows() RETURNS trigger ${attributes} AS $$ BEGIN
    IF TG_OP = 'TRUNCATE' THEN
      EXECUTE format('INSERT INTO ${log} SELECT $1, (t.*)::text FROM ONLY %s t', TG_RELID::regclass) USING TG_RELID;
    ELSE
      INSERT INTO ${log} VALUES (TG_RELID, OLD::text, NEW::text);
    END IF;
    RETURN NULL;
  END $$;
  CREATE FUNCTION ${log}_ddl() RETURNS event_trigger ${attributes} AS $$ BEGIN
    IF TG_EVENT = 'table_rewrite' THEN
      INSERT INTO ${log} (relation, event) VALUES (pg_event_trigger_table_rewrite_oid(), 'rewritten');
    ELSIF TG_TAG = 'REFRESH MATERIALIZED VIEW' THEN
      INSERT INTO ${log} (relation, event) SELECT objid, 'refreshed' FROM pg_event_trigger_ddl_commands();
    ELSE
      INSERT INTO ${log} DEFAULT VALUES;
    END IF;
  END $$`;

export const logRowsOf = (table: string): string => `
  CREATE TRIGGER faultline_rows AFTER INSERT OR UPDATE OR DELETE ON ${table} FOR EACH ROW EXECUTE FUNCTION ${log}_rows();
  CREATE TRIGGER faultline_truncate BEFORE TRUNCATE ON ${table} EXECUTE FUNCTION ${log}_rows();
  ALTER TABLE ${table} ENABLE ALWAYS TRIGGER faultline_rows, ENABLE ALWAYS TRIGGER faultline_truncate`;

export const logDdl = ['ddl_command_end', 'table_rewrite'].flatMap((event) => [
  `CREATE EVENT TRIGGER faultline_${event} ON ${event} EXECUTE FUNCTION ${log}_ddl()`,
  `ALTER EVENT TRIGGER faultline_${event} ENABLE ALWAYS`,
]);

const id = 'xmin::text || ctid::text';

export const readLog = `SELECT ${id} AS id, * FROM ${log}`;
export const vacuumLog = `VACUUM ${log}`;
export const deleteEntries = (entries: readonly Entry[]): string =>
  `DELETE FROM ${log} WHERE ${id} = ANY ('{${entries.map((entry) => `"${entry.id}"`)}}')`;
