const fs = require('node:fs');
const { isBuiltin } = require('node:module');

function show(label, work) {
  try {
    console.log(label, JSON.stringify(work()));
  } catch (error) {
    console.log(label, error.code, error.errcode);
  }
}

function exercise(Database, readOnly) {
  process.chdir(fs.mkdtempSync(`${process.env.DATA}/`));
  const db = new Database('main.db');
  const all = (sql, on = db) => on.prepare(sql).all();
  const rowsOf = (file) => {
    const other = new Database(file);
    const rows = all('SELECT v FROM t', other);
    other.close();
    return rows;
  };
  show('created', () => fs.statSync('main.db').size);
  db.exec(`PRAGMA trusted_schema = OFF; -- a comment; with a semicolon
    CREATE TABLE t (v UNIQUE, at DEFAULT CURRENT_TIMESTAMP, day AS (date(at)));
    CREATE INDEX by_time ON t (unixepoch(at)); /* ; */ CREATE TABLE log (v);
    CREATE TRIGGER logged AFTER INSERT ON t BEGIN SELECT CASE WHEN 1 THEN 2 END; INSERT INTO log VALUES (new.v); END;
    INSERT INTO t (v) VALUES ('it''s; attach');`);
  show('trigger', () => [all('SELECT * FROM log'), fs.statSync('main.db').size]);
  show('error class', () => {
    try {
      db.exec('INSERT INTO t (v) SELECT v FROM log');
    } catch (error) {
      return [error.code, error instanceof (Database.SqliteError ?? Error)];
    }
  });
  for (const value of [
    "date('2020-01-31', '+1 month')",
    "datetime(1700000000, 'unixepoch', 'localtime', 'utc')",
    "typeof(unixepoch()) || typeof(unixepoch('subsec')) || typeof(julianday('2020-01-01 12:00')) || typeof(random())",
    "timediff('now', 'NOW')",
    "coalesce(date(NULL), date('x', 'utc'), strftime())",
    'length(randomblob(5)) + length(randomblob(-1))',
  ])
    show('function', () => all(`SELECT ${value}`));

  const second = new Database('./main.db', { timeout: 7 });
  show('timeout', () => ['', '= 3', ''].map((rest) => all(`PRAGMA busy_timeout ${rest}`, second)));
  db.exec('BEGIN IMMEDIATE');
  show('busy', () => second.exec('BEGIN IMMEDIATE'));
  db.exec('ROLLBACK');
  second.close();

  db.exec('PRAGMA journal_mode = WAL; INSERT INTO t (v) VALUES (2)');
  show('files', () => [fs.readdirSync('.'), fs.statSync('main.db-wal').size]);
  fs.copyFileSync('main.db', 'copy.db');
  show('a copy without the log', () => rowsOf('copy.db'));
  fs.copyFileSync('main.db-wal', 'copy.db-wal');
  show('a copy with the log', () => rowsOf('copy.db'));
  db.prepare("VACUUM main INTO ? || '.db'").run('vacuumed');
  db.exec("ATTACH DATABASE CAST('vacuumed.db' AS TEXT) AS v; INSERT INTO v.t (v) VALUES (3); ATTACH bare AS b");
  show('attached', () => all('PRAGMA database_list').map(({ file }) => file.replace(process.cwd(), '')));
  db.exec('DETACH v');
  show('vacuumed', () => rowsOf('vacuumed.db'));
  show('no directory', () => db.exec("ATTACH 'no/such.db' AS n"));
  show('no file', () => new Database('missing.db', readOnly));
  show('iterate', () => [...db.prepare('SELECT v FROM t').iterate()]);
  db.close();
  show('closed', () => fs.readdirSync('.'));
  show('after close', () => all('SELECT 1'));
  fs.unlinkSync('main.db');
  show('removed', () => rowsOf('main.db'));
}

// Neither library runs on Node 20.
console.log(isBuiltin('node:sqlite'));
if (isBuiltin('node:sqlite')) {
  const { DatabaseSync } = require('node:sqlite');
  exercise(DatabaseSync, { readOnly: true });
  const late = new DatabaseSync('file:vacuumed.db?mode=ro', { open: false });
  show('late', () => [late.isOpen, late.open(), late.isOpen, late.location().replace(process.cwd(), '')]);
  show('read-only', () => late.exec('DELETE FROM t'));
  const store = late.createTagStore();
  show('tags', () => [store.db === late, store.get`SELECT v FROM t WHERE v = ${3}`]);

  const Database = require('better-sqlite3');
  exercise(Database, { readonly: true });
  const logged = new Database('copy.db', { verbose: console.log });
  logged.transaction(() => logged.exec('DELETE FROM t WHERE v = 2'))();
  logged.backup('backup.db').then(() => console.log(new Database('backup.db').prepare('SELECT v FROM t').all()));
}
