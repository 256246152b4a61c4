import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 2000,
  query_timeout: 2000,
});
// Without listeners, a broken connection would end the process. The pool replaces it.
pool.on('error', (error) => console.error(`idle connection: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));
