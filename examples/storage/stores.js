// Each function opens a store in a directory. `add` must not return before the element is durable.

/** Makes a record span several sectors, and logs fill up within a second. */
const padding = 'x'.repeat(1000);
const createTable = 'CREATE TABLE IF NOT EXISTS elements (name TEXT, value INTEGER, padding TEXT)';
const insert = 'INSERT INTO elements VALUES (?, ?, ?)';
const select = 'SELECT value FROM elements WHERE name = ?';

async function sqlite(directory, journalMode) {
  const { default: Database } = await import('better-sqlite3');
  const db = new Database(`${directory}/data.db`);
  db.pragma('synchronous = EXTRA');
  db.pragma(`journal_mode = ${journalMode}`);
  db.pragma('wal_autocheckpoint = 100');
  db.pragma('temp_store = MEMORY');
  db.exec(createTable);
  return {
    add: (key, value) => db.prepare(insert).run(key, value, padding),
    read: (key) => db.prepare(select).pluck().all(key),
    compact: () => db.exec('VACUUM; PRAGMA wal_checkpoint(TRUNCATE)'),
  };
}

async function turso(directory) {
  const { connect } = await import('@tursodatabase/database');
  const db = await connect(`${directory}/data.db`);
  await db.exec('PRAGMA synchronous = FULL');
  await db.exec(createTable);
  const inserting = await db.prepare(insert);
  const selecting = await db.prepare(select);
  return {
    add: (key, value) => inserting.run(key, value, padding),
    read: async (key) => (await selecting.all(key)).map((row) => row.value),
    compact: () => db.exec('PRAGMA wal_checkpoint(TRUNCATE)'),
  };
}

async function duckdb(directory) {
  const { DuckDBInstance } = await import('@duckdb/node-api');
  const settings = { checkpoint_threshold: '128KB', autoinstall_known_extensions: 'false' };
  const instance = await DuckDBInstance.create(`${directory}/data.db`, settings);
  const db = await instance.connect();
  await db.run(createTable);
  return {
    add: (key, value) => db.run(insert, [key, value, padding]),
    read: async (key) => (await db.runAndReadAll(select, [key])).getRows().flat(),
    compact: () => db.run('CHECKPOINT'),
  };
}

async function leveldb(directory) {
  const { ClassicLevel } = await import('classic-level');
  const db = new ClassicLevel(directory, { valueEncoding: 'json', writeBufferSize: 64 * 1024 });
  await db.open();
  return {
    add: (key, value) => db.put(`${key}/${value}`, { value, padding }, { sync: true }),
    read: async (key) => (await db.values({ gt: `${key}/`, lt: `${key}/~` }).all()).map((row) => row.value),
    compact: () => db.compactRange(' ', '~'),
  };
}

async function lmdb(directory) {
  const { open } = await import('lmdb');
  const db = open(`${directory}/data.mdb`, { overlappingSync: false });
  return {
    add: (key, value) => db.put([key, value], padding),
    read: (key) => [...db.getKeys({ start: [key], end: [key, Infinity] })].map(([, value]) => value),
    // LMDB compacts only into a copy. The nearest action frees pages, which later writes reuse.
    async compact() {
      await db.put('scratch', padding.repeat(100));
      await db.remove('scratch');
    },
  };
}

async function nedb(directory) {
  const { default: Datastore } = await import('@seald-io/nedb');
  const db = new Datastore({ filename: `${directory}/data.db` });
  await db.loadDatabaseAsync();
  return {
    async add(key, value) {
      await db.insertAsync({ key, value });
      // Only a compaction syncs the file.
      await db.compactDatafileAsync();
    },
    read: async (key) => (await db.findAsync({ key })).map((row) => row.value),
    compact: () => db.compactDatafileAsync(),
  };
}

export const stores = {
  'sqlite-wal': (directory) => sqlite(directory, 'WAL'),
  'sqlite-journal': (directory) => sqlite(directory, 'DELETE'),
  turso,
  duckdb,
  leveldb,
  lmdb,
  nedb,
};
