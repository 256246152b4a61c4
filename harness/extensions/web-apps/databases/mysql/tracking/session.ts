import type { Connection } from 'mysql2/promise';
import type { ReadDialect } from '../../sql/content-reader.ts';
import type { Query } from '../../statements/exchange.ts';
import { AdminSession, lockTimeoutSeconds, type TrackedServer } from '../../tracking/admin-session.ts';

export const sqlMode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';
/** Set only in the harness's session. */
export const restoringFlag = '@faultline_restoring';

const settings = `
  SET sql_mode = '${sqlMode}', time_zone = '+00:00', foreign_key_checks = 0, autocommit = 1, sql_safe_updates = 0,
    ${restoringFlag} = 1, lock_wait_timeout = ${lockTimeoutSeconds}, innodb_lock_wait_timeout = ${lockTimeoutSeconds}
    /*!80003 , information_schema_stats_expiry = 0 */;
  SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED`;

export const quoted = (...names: string[]): string =>
  names.map((name) => `\`${name.replaceAll('`', '``')}\``).join('.');

export class MysqlSession extends AdminSession<Connection> {
  constructor(server: TrackedServer) {
    super(server, (client) => client.query(settings));
  }

  /** One round trip. Resolves to the results of those statements that return rows. */
  async batch<Results extends unknown[][]>(statements: readonly string[], limitMs?: number): Promise<Results> {
    const sql = statements.join(';') || 'DO 0';
    const [results] = await this.use((client) => client.query({ sql, rowsAsArray: false }), limitMs);
    return (statements.length > 1 ? (results as unknown[]) : [results]).filter(Array.isArray) as Results;
  }

  async rows<Name extends string>(statement: string): Promise<Record<Name, string>[]> {
    return (await this.batch<[Record<Name, string>[]]>([statement]))[0];
  }
}

export const mysqlReading = (server: TrackedServer): ReadDialect => ({
  connect(database) {
    const session = new MysqlSession({ ...server, connect: () => server.connect(database) });
    const query: Query = async (sql) => {
      const [rows] = await session.use((client) => client.query({ sql, rowsAsArray: true }));
      return (rows as unknown[][]).map((row) => row.map(String));
    };
    return { query, close: () => session.close() };
  },
  // Images depend on no setting, and an error does not end the transaction.
  isolate: (query) => query,
});
