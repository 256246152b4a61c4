import mysql from 'mysql2';
import type { Scope } from './catalog.ts';
import type { MysqlSession } from './session.ts';

const notSystem = "NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";

export async function readScope(session: MysqlSession, isOwn: boolean): Promise<Scope> {
  const { db, version } = (await session.rows<'db' | 'version'>('SELECT DATABASE() AS db, VERSION() AS version'))[0]!;
  const isTracked = isOwn ? notSystem : `IN (${(await databasesOfRun(session, db)).map((name) => mysql.escape(name))})`;
  return { database: db, isTracked, isMariaDb: /MariaDB/.test(version) };
}

/**
 * On an existing server, the run's first database and its user have the same random name. That user is granted each
 * database that the application creates.
 */
export async function databasesOfRun(session: MysqlSession, first: string): Promise<string[]> {
  const all = await session.rows<'name'>(
    `SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name ${notSystem}`,
  );
  const grants = await session.rows<'pattern'>(
    `SELECT table_schema AS pattern FROM information_schema.schema_privileges WHERE grantee = ${mysql.escape(`'${first}'@'%'`)}`,
  );
  const granted = new Set(grants.map(({ pattern }) => pattern.replaceAll(/\\(.)/g, '$1')));
  return all.map(({ name }) => name).filter((name) => name.startsWith(first) || granted.has(name));
}
