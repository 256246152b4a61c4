import { strictEqual, throws } from 'node:assert';
import realFs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import * as sqlite from 'node:sqlite';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { currentProcess } from '../../../../../../harness/extensions/simulation/simulator/runtime/current.ts';
import { sqliteModuleOf } from '../../../../../../harness/extensions/simulation/simulator/runtime/sqlite/node-sqlite.ts';
import { ownScratchDirectories } from '../../../../../../harness/extensions/simulation/simulator/runtime/sqlite/scratch.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { type Fs, onVolume } from './on-volume.ts';

function open(fs: Fs, sql = '', path = 'db'): sqlite.DatabaseSync {
  const { DatabaseSync } = sqliteModuleOf(currentProcess()!, () => fs, sqlite) as typeof sqlite;
  const database = new DatabaseSync(path, { timeout: 3_600_000 });
  database.exec(sql);
  return database;
}

const row = (database: sqlite.DatabaseSync, sql: string): unknown[] => Object.values(database.prepare(sql).get()!);
const count = (fs: Fs, path?: string): unknown => row(open(fs, '', path), 'SELECT count(*) FROM t')[0];
const create = 'CREATE TABLE t (v, at DEFAULT CURRENT_TIMESTAMP);';
const insert = 'INSERT INTO t (v) VALUES (randomblob(9000));';
const wal = 'PRAGMA journal_mode = WAL;';

afterEach(() => {
  const prefix = ownScratchDirectories();
  expect(realFs.readdirSync(dirname(prefix)).filter((name) => name.startsWith(basename(prefix)))).toEqual([]);
});

test('time is virtual, and randomness is seeded', async () => {
  const sql = "SELECT at, date(), strftime('%H', 'now', '+1 hour'), hex(random()), hex(substr(v, 1, 8)) FROM t";
  const sample = (seed: number) =>
    onVolume(seed, async ({ run, sleep }) => {
      await sleep(61_000);
      return run((fs) => row(open(fs, create + insert, ':memory:'), sql));
    });
  const first = await sample(1);
  const again = await sample(1);
  const other = await sample(2);
  expect(again).toEqual(first);
  expect(other.filter((value) => first.includes(value))).toEqual(['2026-01-01 00:01:01', '2026-01-01', '01']);
});

test.each([
  ['db-journal', ''],
  ['db-wal', wal],
])('a kill leaves %s, and recovery rolls back the open transaction', async (journal, mode) => {
  const after = await onVolume(1, async ({ run }) => {
    await run((fs) => open(fs, `${mode + create + insert} PRAGMA cache_size = 1; BEGIN; ${insert.repeat(20)}`));
    return run((fs) => [fs.existsSync(journal), count(fs), ...row(open(fs), 'PRAGMA integrity_check')]);
  });
  expect(after).toEqual([true, 1, 'ok']);
});

test.each([
  ['the defaults', '', 0, 6],
  ['a synced log', wal, 0, 6],
  ['an unsynced log', `${wal} PRAGMA synchronous = NORMAL;`, 0, 2],
  ['an unsynced log, after 30 s', `${wal} PRAGMA synchronous = NORMAL;`, 31_000, 6],
])('the commits that survive a power loss with %s', async (_, mode, waitMs, fewest) => {
  const counts: number[] = [];
  for (let seed = 1; seed <= 12; seed++) {
    const [rows, integrity] = await onVolume(seed, async ({ run, volume, sleep }) => {
      await run((fs) => open(fs, `${mode + create + insert + insert} PRAGMA wal_checkpoint; ${insert.repeat(4)}`));
      await sleep(waitMs);
      volume.powerLoss();
      return run((fs) => [count(fs), ...row(open(fs), 'PRAGMA integrity_check')]);
    });
    expect(integrity).toBe('ok');
    counts.push(rows as number);
  }
  expect([Math.min(...counts), Math.max(...counts)]).toEqual([fewest, 6]);
});

test('without syncs, a power loss loses commits', async () => {
  const rows = await onVolume(1, async ({ run, volume }) => {
    await run((fs) => open(fs, `PRAGMA synchronous = OFF; ${create + insert}`).close());
    volume.powerLoss();
    return run(count);
  });
  expect(rows).toBe(0);
});

test('a full disk fails writes, but not reads', () =>
  onVolume(1, ({ run, volume }) =>
    run((fs) => {
      const database = open(fs, create + insert);
      volume.isFull = true;
      throws(() => database.exec(`WITH x AS (SELECT 1) ${insert}`), /database or disk is full/);
      strictEqual(count(fs), 1);
    }),
  ));

test('the busy timeout passes in virtual time', () =>
  onVolume(1, ({ run }) =>
    run((fs) => {
      open(fs, `${create} BEGIN IMMEDIATE`);
      throws(() => open(fs, insert), /database is locked/);
      strictEqual(new Date().getUTCHours(), 1);
    }),
  ));

test('a wait for the lock of another process is refused', async () => {
  const waiting = onVolume(1, async ({ run, sleep }) => {
    void run((fs) => new Promise(() => open(fs, `${create} BEGIN IMMEDIATE`)));
    await sleep(100);
    await run((fs) => open(fs, insert));
  });
  await expect(waiting).rejects.toThrow('n1 waits for a database lock that another process or thread holds');
});

test('a database on the host is read, but nothing is written there', async () => {
  const store = temporaryStore();
  onTestFinished(store.remove);
  const path = join(store.path, 'seed');
  const seed = new sqlite.DatabaseSync(path);
  seed.exec(create + insert);
  seed.close();
  const before = realFs.readFileSync(path);
  const counts = await onVolume(1, async ({ run }) => {
    const sql = `${wal + insert} VACUUM INTO '${path}2'; ATTACH 'file:${path}3' AS a; CREATE TABLE a.t (v)`;
    await run((fs) => open(fs, sql, path));
    return run((fs) => ['', '2', '3'].map((suffix) => count(fs, path + suffix)));
  });
  expect(counts).toEqual([2, 2, 0]);
  expect([realFs.readdirSync(store.path), realFs.readFileSync(path).equals(before)]).toEqual([['seed'], true]);
});

test('two nodes cannot share a database', async () => {
  const sharing = onVolume(1, async ({ run, runOnPeer }) => {
    await run((fs) => open(fs, create, '../db'));
    await runOnPeer((fs) => count(fs, '../db'));
  });
  await expect(sharing).rejects.toThrow('n2 opens the database /faultline/db, which n1 has written');
});
