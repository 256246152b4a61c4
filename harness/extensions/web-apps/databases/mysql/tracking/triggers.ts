import type { MysqlTable, Trigger } from './catalog.ts';
import { imageOf } from './columns.ts';
import { type MysqlSession, quoted, restoringFlag, sqlMode } from './session.ts';

export interface Entry {
  readonly id: string;
  /** An index into the catalog's tables. */
  readonly tab: number;
  readonly removed: string | null;
  readonly added: string | null;
  /** Whether foreign keys were on. */
  readonly cascades: number;
}

/**
 * Each table has its own log, because `LOCK TABLES` also locks what the table's triggers write, and could then deadlock
 * with writers of other tables. `AUTO_INCREMENT` would add a lock that transactions share.
 */
export const createLog = (log: string): string => `
  CREATE TABLE ${log} (id BIGINT UNSIGNED PRIMARY KEY, tab INT, removed LONGTEXT, added LONGTEXT, cascades INT)
  ENGINE InnoDB CHARSET ascii STATS_PERSISTENT 0`;

export const logRowsOf = ({ database, sql, columns }: MysqlTable, index: number, log: string): string[] =>
  ['insert', 'update', 'delete'].map((event) => {
    const removed = event === 'insert' ? 'NULL' : imageOf(columns, 'OLD.');
    const added = event === 'delete' ? 'NULL' : imageOf(columns, 'NEW.');
    return `CREATE TRIGGER ${quoted(database, `faultline_undo_${index}_${event}`)} AFTER ${event} ON ${sql} FOR EACH ROW
      INSERT INTO ${log} VALUES (UUID_SHORT(), ${index}, ${removed}, ${added}, @@foreign_key_checks)`;
  });

const header = /^.*?\bFOR\s+EACH\s+ROW\b(\s+(FOLLOWS|PRECEDES)\s+(`[^`]*`|\S+))?/is;

/** MySQL cannot disable triggers, so the user's are recreated with a condition that is false during a restore. */
export async function guardTriggers(session: MysqlSession, triggers: readonly Trigger[]): Promise<void> {
  const statements: string[] = [];
  let areGuarded = true;
  for (const { db, tab, name, timing, event, definer } of triggers) {
    // The body in information_schema has lost its escapes.
    const [source] = await session.rows<'sql_mode' | 'SQL Original Statement' | 'collation_connection'>(
      `SHOW CREATE TRIGGER ${quoted(db, name)}`,
    );
    const body = source!['SQL Original Statement'].replace(header, '').replace(/;\s*$/, '');
    const isGuarded = body.includes(restoringFlag);
    const account = definer.split(/@(?=[^@]*$)/).map((part) => quoted(part));
    areGuarded &&= isGuarded;
    statements.push(
      `USE ${quoted(db)}`,
      `SET sql_mode = '${source!.sql_mode}', collation_connection = '${source!.collation_connection}'`,
      `DROP TRIGGER ${quoted(name)}`,
      `CREATE DEFINER = ${account.join('@')} TRIGGER ${quoted(name)} ${timing} ${event} ON ${quoted(tab)} FOR EACH ROW
      ${isGuarded ? body : `IF ${restoringFlag} IS NULL THEN ${body}\n; END IF`}`,
    );
  }
  if (areGuarded) return;
  for (const statement of [...statements, `SET NAMES utf8mb4, sql_mode = '${sqlMode}'`])
    await session.batch([statement]);
}
