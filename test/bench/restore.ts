/** Measures what a race pays between two executions, in a small and a large database. They alternate, to see the same load. */
import { Redis } from 'ioredis';
import { connectSql, type Defer, startServer } from '../harness/extensions/web-apps/databases/tracking/start-server.ts';
import { median, print } from './print.ts';

const isSmall = process.argv.includes('small');
const sizes = [1000, isSmall ? 10_000 : 1_000_000];
const rounds = isSmall ? 20 : 300;
const changedRows = 10;

type Change = (ids: readonly number[]) => Promise<unknown>;

async function fillSql(url: string, size: number, defer: Defer): Promise<Change> {
  const query = await connectSql(url, defer);
  await query('CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (0, 0)');
  for (let count = 1; count < size; count *= 2)
    await query(`INSERT INTO accounts SELECT id + ${count}, 0 FROM accounts WHERE id < ${size - count}`);
  return (ids) => query(`UPDATE accounts SET balance = 1 WHERE id IN (${ids})`);
}

async function fillRedis(url: string, size: number, defer: Defer): Promise<Change> {
  const client = new Redis(url);
  defer(() => client.disconnect());
  const set = (ids: readonly number[], value: number) => client.mset(ids.flatMap((id) => [`account:${id}`, value]));
  for (let start = 0; start < size; start += 1000)
    await set(
      Array.from({ length: 1000 }, (_, at) => start + at),
      0,
    );
  return (ids) => set(ids, 1);
}

async function measure(server: 'postgres' | 'mysql' | 'redis', defer: Defer): Promise<number[]> {
  const sides = [];
  for (const size of sizes) {
    const { url, track } = await startServer(server, defer);
    const change = await (server === 'redis' ? fillRedis : fillSql)(url, size, defer);
    sides.push({ size, change, database: await track(), times: [] as number[] });
  }
  for (let round = 0; round < rounds; round++)
    for (const { size, change, database, times } of sides) {
      await change(Array.from({ length: changedRows }, (_, at) => (round + (at * size) / changedRows) % size));
      const startMs = performance.now();
      const { length } = await database.changes();
      await database.restore();
      times.push(performance.now() - startMs);
      if (length !== changedRows) throw new Error(`${server}: expected ${changedRows} changes, found ${length}`);
    }
  return sides.map(({ times }) => median(times));
}

const rows = [];
for (const server of ['postgres', 'mysql', 'redis'] as const) {
  const cleanUps: (() => unknown)[] = [];
  try {
    const times = await measure(server, (cleanUp) => cleanUps.unshift(cleanUp));
    const columns = sizes.map((size, at) => [`${size.toLocaleString('en')} rows, ms`, Number(times[at]!.toFixed(2))]);
    rows.push({ server, ...Object.fromEntries(columns), ratio: Number((times[1]! / times[0]!).toFixed(2)) });
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}
print(`listing and undoing ${changedRows} changed rows: median of ${rounds} rounds`, rows);
