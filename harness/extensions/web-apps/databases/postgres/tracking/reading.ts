/** Reads images outside the log, with the settings that its triggers have. */
import type pg from 'pg';
import type { ReadDialect } from '../../sql/content-reader.ts';
import type { Query } from '../../statements/exchange.ts';
import { AdminSession, lockTimeoutSeconds, type TrackedServer } from '../../tracking/admin-session.ts';
import { textSettings } from './undo-log.ts';

const settings = [...textSettings, 'SET jit = off', `SET lock_timeout = '${lockTimeoutSeconds}s'`].join(';');

export const postgresReading = (server: TrackedServer): ReadDialect => ({
  connect(database) {
    const session = new AdminSession<pg.Client>({ ...server, connect: () => server.connect(database) }, (client) =>
      client.query(settings),
    );
    const query: Query = async (text) => {
      const { rows } = await session.use((client) => client.query<unknown[]>({ text, rowMode: 'array' }));
      return rows.map((row) => row.map(String));
    };
    return { query, close: () => session.close() };
  },
  isolate: (query) => (sql) =>
    query(`SAVEPOINT faultline; ${settings}; ${sql}`).finally(() => query('ROLLBACK TO faultline; RELEASE faultline')),
});
