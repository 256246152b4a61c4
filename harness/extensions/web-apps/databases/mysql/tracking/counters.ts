/** `AUTO_INCREMENT` counters, and MariaDB's sequences. */
import type { Sequence } from '../../sql/sequences.ts';
import type { Catalog, Scope } from './catalog.ts';
import { type MysqlSession, quoted } from './session.ts';

const bitsByPrefix: Readonly<Record<string, bigint>> = { tin: 8n, sma: 16n, med: 24n, big: 64n };

const serialOf = ({ tables }: Catalog, table: string) =>
  tables.find(({ sql }) => sql === table)?.columns.find(({ isSerial }) => isSerial);

export async function readCounters(session: MysqlSession, scope: Scope, catalog: Catalog): Promise<Sequence[]> {
  const rows = await session.rows<'db' | 'tab' | 'next'>(`
    SELECT table_schema AS db, table_name AS tab, IFNULL(auto_increment, 1) AS next FROM information_schema.tables
    WHERE table_schema ${scope.isTracked} ORDER BY 1, 2`);
  const counters = rows.flatMap(({ db, tab, next }): Sequence[] => {
    const type = serialOf(catalog, quoted(db, tab))?.type;
    if (type === undefined) return [];
    const bits = (bitsByPrefix[type.slice(0, 3)] ?? 32n) - (type.includes('unsigned') ? 0n : 1n);
    return [{ sql: quoted(db, tab), next: BigInt(next), increment: 1n, max: 2n ** bits - 1n }];
  });
  for (const sql of catalog.sequences) {
    const [row] = await session.rows<'next_not_cached_value' | 'increment' | 'maximum_value'>(`SELECT * FROM ${sql}`);
    const { next_not_cached_value: next, increment, maximum_value: max } = row!;
    counters.push({ sql, next: BigInt(next), increment: BigInt(increment), max: BigInt(max) });
  }
  return counters;
}

export async function setCounters(
  session: MysqlSession,
  scope: Scope,
  catalog: Catalog,
  wanted: readonly Sequence[],
): Promise<void> {
  const read = async () => new Map((await readCounters(session, scope, catalog)).map(({ sql, next }) => [sql, next]));
  const before = await read();
  // ALTER waits for every open transaction that has read the table. It is needed only where this insert fails.
  for (const { sql, next } of wanted) {
    const column = serialOf(catalog, sql)?.sql;
    if (column === undefined || next <= before.get(sql)!) continue;
    await session
      .batch(['BEGIN', `INSERT IGNORE INTO ${sql} (${column}) VALUES (${next - 1n})`, 'ROLLBACK'])
      .catch(() => undefined);
  }
  const after = await read();
  for (const { sql, next } of wanted.filter((one) => one.next !== after.get(one.sql)))
    await session.batch([
      serialOf(catalog, sql) ? `ALTER TABLE ${sql} AUTO_INCREMENT = ${next}` : `ALTER SEQUENCE ${sql} RESTART ${next}`,
    ]);
}
