import { expect, test } from 'vitest';
import { redisAccess } from '../../../../../../harness/extensions/web-apps/databases/redis/tracking/access.ts';
import { SqlAccess } from '../../../../../../harness/extensions/web-apps/databases/sql/access.ts';
import type { Access } from '../../../../../../harness/extensions/web-apps/databases/tracking/tracked-database.ts';

const relations = [
  ...[{ name: 'users' }, { name: 'orders', parents: ['users'] }, { name: 'items', parents: ['orders'] }],
  ...[{ name: 'totals', isOpaque: true }, { name: 'audited', hasTriggers: true }, { name: 'tables' }],
  { name: 'other.A"b', word: 'A"b' },
].map((one) => {
  const references = ('parents' in one ? one.parents : []).map((parent) => ({
    parent,
    columns: [],
    parentColumns: [],
  }));
  return { word: one.name, layout: { columns: [], keys: [], references }, isOpaque: false, hasTriggers: false, ...one };
});

/** Written names are marked with `!`. */
const summary = ({ kind, reads, writes }: Access): string =>
  [kind, ...reads.filter((name) => !writes.includes(name)), ...writes.map((name) => `${name}!`)].join(' ');

const both = {
  none: [
    '',
    'BEGIN',
    'SAVEPOINT users',
    'RELEASE SAVEPOINT a',
    'SET TRANSACTION READ ONLY',
    'SET autocommit=0',
    'SELECT extract(day FROM now()) FROM dual',
    'SELECT 1 AS users',
    'select * from information_schema.tables',
  ],
  session: ['SET NAMES utf8', 'SET ROLE a', 'SELECT * FROM scratch'],
  'read *': ['SELECT * FROM order_ids'],
  end: ['COMMIT;', 'ROLLBACK TO SAVEPOINT a'],
  'read users': ["/* items */ (SELECT replace(a, 'b', '') FROM s.Users WHERE a = 'it''s; delete items') -- orders"],
  'read audited': ['TABLE audited'],
  'lock users!': ['SELECT * FROM users FOR UPDATE SKIP LOCKED', 'SELECT * FROM users FOR SHARE'],
  'write users orders!': ['INSERT INTO orders VALUES (1)', 'BEGIN; SELECT 1; INSERT INTO orders VALUES (1); COMMIT'],
  'write users! orders! items!': ['DELETE FROM users', 'WITH a AS (UPDATE users SET b = 1) SELECT 1'],
  'write *!': [
    'SELECT s.book (1)',
    'CALL a()',
    'DO 1',
    'EXECUTE a',
    'TABLE totals',
    'DELETE FROM audited',
    'DELETE FROM unknown',
    'TRUNCATE users',
    "SELECT 'a",
  ],
};
const own = {
  postgres: {
    none: ['SELECT pg_sleep(1)', 'LISTEN users', 'DISCARD ALL', 'DEALLOCATE a', 'SELECT oid FROM pg_type'],
    'read users': ["SELECT '\\', E'\\'', $a$ ' $$ $a$, $1, a #> b /* /* */ ' */ FROM users"],
    'read other.A"b': ['SELECT "update" FROM other."A""b"'],
    'lock users!': ['SELECT 1 FROM users FOR NO KEY UPDATE', 'DECLARE c CURSOR FOR SELECT 1 FROM users FOR UPDATE'],
    'read items': ['DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT 1 FROM items'],
    'read *': ['FETCH FORWARD 100 FROM c', 'SELECT last_value FROM pg_sequences'],
    session: ["SELECT set_config('a.b', $1, false)", "SELECT currval('a')", 'RESET ROLE', 'TABLE pg_temp.a'],
    'lock (named locks)!': ['SELECT pg_try_advisory_xact_lock(1)'],
    'write *!': ["COMMIT PREPARED 'a'", 'SET CONSTRAINTS ALL IMMEDIATE'],
  },
  mysql: {
    'read *': [
      'START TRANSACTION /*!40100 WITH CONSISTENT SNAPSHOT */',
      'SHOW TABLE STATUS',
      'SELECT auto_increment FROM information_schema.tables',
    ],
    none: ['SELECT @@sql_mode'],
    session: ['SET autocommit = 0, @a = 1', 'SELECT @a', 'SELECT LAST_INSERT_ID()', 'USE a'],
    'read users': ["SELECT '\\'', 1--1 FROM `users` # items", 'SET @a = (SELECT 1 FROM users)'],
    'lock users!': ['SELECT 1 FROM users LOCK IN SHARE MODE'],
    'lock (named locks)!': ["SELECT GET_LOCK('a', 1)"],
    'write users orders! items!': [
      'REPLACE orders VALUES (1)',
      'INSERT orders VALUES (1) ON DUPLICATE KEY UPDATE a = 1',
    ],
  },
};

test.for(['postgres', 'mysql'] as const)('the access of %s statements', (syntax) => {
  const access = new SqlAccess(syntax, { relations, functions: ['book'], sequenceNames: ['order_ids'] });
  for (const [expected, statements] of [...Object.entries(both), ...Object.entries(own[syntax])])
    for (const sql of statements) expect(summary(access.of(sql)), sql).toBe(expected);
});

test('the access of Redis commands', () => {
  const accessOf = redisAccess([
    ['mset', -3, ['write'], 1, -1, 2],
    ['hget', 3, ['readonly'], 1, 1, 1],
    ['watch', -2, [], 1, -1, 1],
    ['scan', -2, ['readonly'], 0, 0, 0],
    ['blpop', -3, ['write'], 1, -2, 1],
    ['sort', -2, ['write', 'movablekeys'], 1, 1, 1],
    ['xinfo', -2, [], 0, 0, 0, [], [], [], [['xinfo|stream', -3, ['readonly'], 2, 2, 1]]],
  ]);
  const cases = {
    none: ['MULTI'],
    session: ['SELECT 1'],
    'write PUBLISH orders!': ['PUBLISH orders a', 'SPUBLISH orders a'],
    'write PUBLISH order:*!': ['PUBLISH order:17 a', 'PUBLISH order:beef:paid a'],
    'write PUBLISH *!': ['PUBLISH deadbeef-0a1b a', 'PUBLISH 7eadbeef-0a1b a', 'PUBLISH abc_StGXR8Z5jdHi6BmyT a'],
    'write a! b!': ['MSET a 1 b 2'],
    'read a': ['HGET a b', 'WATCH a', 'XINFO STREAM a'],
    'read *': ['SCAN 0'],
    'write *!': ['BLPOP a 0', 'SORT a STORE b', 'UNKNOWN'],
  };
  for (const [expected, commands] of Object.entries(cases))
    for (const [text, ...parameters] of commands.map((command) => command.split(' ')))
      expect(summary(accessOf({ text: text!, parameters })), text).toBe(expected);
});
