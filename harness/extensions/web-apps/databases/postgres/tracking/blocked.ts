import type pg from 'pg';

/**
 * A waiter looks for a deadlock once, after `deadlock_timeout`. It counts as blocked only after that on a tuned server, so
 * that the victim is the statement that closes the cycle. `waitstart` is new in PostgreSQL 14.
 */
const text = `
  SELECT id, pg_blocking_pids(id) || pg_safe_snapshot_blocking_pids(id) AS holders,
    EXISTS (SELECT FROM pg_locks l WHERE pid = id AND NOT granted AND to_jsonb(l) ? 'waitstart'
      AND coalesce((to_jsonb(l) ->> 'waitstart')::timestamptz > now() - interval '2 ms', true)) AS "isNew"
  FROM unnest($1::int[]) id`;

/** Leaves out the sessions in a deadlock, which the server is about to break. */
export async function blockedSessions(client: pg.Client, sessions: readonly number[]): Promise<number[]> {
  const query = { name: 'blocked', text, values: [sessions] };
  const { rows } = await client.query<{ id: number; holders: number[]; isNew: boolean }>(query);
  return rows.flatMap(({ id, holders, isNew }) => {
    const awaited = new Set(holders);
    for (const holder of awaited)
      for (const next of rows.find((row) => row.id === holder)?.holders ?? []) awaited.add(next);
    return isNew || awaited.size === 0 || awaited.has(id) ? [] : [id];
  });
}
