/** One interface to pg and mysql2. Statements with values are prepared. */
const url = process.env.DATABASE_URL;
export const isPostgres = url.startsWith('postgres');
const { default: driver } = await (isPostgres ? import('pg') : import('mysql2/promise'));
const ignore = () => undefined;

const queryOn =
  (client) =>
  async (text, ...values) => {
    let count = 0;
    if (isPostgres) {
      const { rows = [], rowCount } = await client.query(
        text.replaceAll('?', () => `$${++count}`),
        values,
      );
      return Object.assign(rows, { changed: rowCount });
    }
    const [result] = await client[values.length === 0 ? 'query' : 'execute'](text.replace(' returning id', ''), values);
    return Array.isArray(result) ? result : Object.assign([{ id: result.insertId }], { changed: result.affectedRows });
  };

export function openPool(max) {
  const pool = isPostgres
    ? new driver.Pool({ connectionString: url, max })
        .on('error', ignore)
        .on('connect', (one) => one.on('error', ignore))
    : driver.createPool({ uri: url, connectionLimit: max });
  /** At the level `none`, each statement commits by itself. */
  async function transaction(work, level = 'read committed') {
    if (level === 'none') return work(queryOn(pool));
    const client = await (isPostgres ? pool.connect() : pool.getConnection());
    try {
      if (!isPostgres) await client.query(`set transaction isolation level ${level}`);
      await client.query(isPostgres ? `begin isolation level ${level}` : 'begin');
      const result = await work(queryOn(client));
      await client.query('commit');
      return result;
    } catch (error) {
      await client.query('rollback').catch(ignore);
      throw error;
    } finally {
      client.release();
    }
  }
  return { query: queryOn(pool), transaction, end: () => pool.end() };
}
