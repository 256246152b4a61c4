import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Syntax } from '../../../../../../harness/environments/services/drivers/sql-tokens.ts';
import { SqlAccess } from '../../../../../../harness/extensions/web-apps/databases/sql/access.ts';
import { readSql, type Sql } from '../../../../../../harness/extensions/web-apps/databases/sql/reader.ts';
import { polledTable } from '../../../../../../harness/extensions/web-apps/race/queues/formats/custom-table.ts';
import { queueUses } from '../../../../../../harness/extensions/web-apps/race/scope/queues.ts';
import { dataUseOf } from '../../../../../../harness/extensions/web-apps/race/traffic/data-use.ts';
import { stepOf, withoutComments } from '../../../../../../harness/extensions/web-apps/race/traffic/step.ts';
import { outlineOf, shortSql } from '../../../../../../harness/extensions/web-apps/report/sql-outline.ts';
import { parsed, piecesOf } from './oracle.ts';
import { statement } from './statements.ts';

const usesIn = ({ tables }: Sql): string[] => tables.map(({ verb, name }) => `${verb} ${name}`);

const relations = ['jobs', 'users', 'next', 'temp', 'copy', 'Order', 'from', 'app.jobs', 'app.a -- b'].map((name) => ({
  name,
  word: name.replace('app.', ''),
  isOpaque: false,
  hasTriggers: false,
  layout: { columns: [], keys: [], references: [] },
}));
const accessIn = (syntax: Syntax): SqlAccess => new SqlAccess(syntax, { relations, functions: [], sequenceNames: [] });

/** All that a race concludes from a statement. */
function conclusionsFrom(text: string, syntax: Syntax) {
  const access = accessIn(syntax);
  const sent = { text, parameters: [] };
  const exchange = { statements: [sent], connection: { protocol: syntax, link: {} } };
  const step = stepOf(exchange as never, 'db', (one) => access.withRows(one));
  const sql = step.sql[0]!;
  return {
    kind: step.kind,
    verb: step.verb,
    tables: step.tables,
    shape: step.shape,
    content: withoutComments(step),
    rows: step.access.rows,
    levels: access.levels,
    dataUse: dataUseOf([step]),
    literals: sql.literals,
    polled: polledTable(sql),
    queues: queueUses(sent, syntax),
    shown: shortSql(outlineOf(sql, []), new Set()),
  };
}

const remark = fc.constantFrom(
  '',
  'name: Claim :one',
  "it's",
  '"',
  '`',
  '; delete from users',
  'isolation serializable',
);
const commentsLike = (...forms: string[]) =>
  fc.tuple(fc.constantFrom(...forms), remark).map(([form, words]) => form.replace('%', words));

/** Puts a comment into every gap. One that ends with its line goes where there is white space already. */
function withComments(pieces: readonly string[], blocks: Iterator<string>, lines: Iterator<string>): string {
  const commented = pieces.map(
    (piece) => `${piece.trimEnd()}${blocks.next().value}${piece.endsWith(' ') ? ` ${lines.next().value}` : ''}`,
  );
  return `${lines.next().value}${blocks.next().value}${commented.join('')}`;
}

describe('in PostgreSQL', () => {
  test('the verb and the tables are those that its parser finds', () => {
    fc.assert(
      fc.property(statement, (text) => {
        const sql = readSql(text, 'postgres');
        expect({ verb: sql.verb, tables: [...new Set(usesIn(sql))].sort() }).toEqual(parsed(text));
      }),
      { numRuns: 500 },
    );
  });

  test('the access covers each table that its parser finds', () => {
    fc.assert(
      fc.property(statement, (text) => {
        const { reads, writes } = accessIn('postgres').of(text);
        const missed = parsed(text)!.tables.filter((use) => {
          const names = use.startsWith('select') ? reads : writes;
          return !writes.includes('*') && !names.includes(use.slice(use.indexOf(' ') + 1));
        });
        expect(missed).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });

  test('comments and hints between all tokens change nothing', () => {
    const blocks = fc.infiniteStream(commentsLike('/*%*/', '/*+ % */', '/*! % */', '/* /* % */ -- */'));
    const lines = fc.infiniteStream(commentsLike('--%\n', '-- /* %\r\n'));
    fc.assert(
      fc.property(statement, blocks, lines, (text, blocks, lines) => {
        const commented = withComments(piecesOf(text), blocks, lines);
        expect(parsed(commented)).toEqual(parsed(text));
        expect(conclusionsFrom(commented, 'postgres')).toEqual(conclusionsFrom(text, 'postgres'));
      }),
    );
  });

  test.each([
    ['select extract(epoch from now())', undefined],
    ['select extract(epoch from now()) from public.Jobs', 'jobs'],
    ['-- name: Claim :one\nupdate "Job" set taken = true returning id', 'Job'],
    ['with next as (select id from jobs for update skip locked) delete from jobs using next', 'jobs'],
    ['update jobs set done = true -- returning id', undefined],
  ])('the polled table of %j', (text, table) => expect(polledTable(readSql(text, 'postgres'))).toBe(table));
});

describe('in MySQL', () => {
  const cases = [
    ['SELECT `a` FROM `Jobs` USE INDEX FOR JOIN (i), db.users FOR UPDATE SKIP LOCKED', 'select Jobs, select db.users'],
    ['select straight_join a from jobs straight_join users lock in share mode', 'select jobs, select users'],
    ['select extract(day from now()), insert(a, 1, 2, b) into @a from dual', ''],
    [String.raw`select 'a\' from users', 1--1 from jobs where a = "b\" from users"`, 'select jobs'],
    [
      'insert low_priority ignore jobs (a, b) values (?, ?) on duplicate key update a = values(a), b = 1',
      'insert jobs',
    ],
    ['insert into jobs set a = 1, b = (select max(id) from users)', 'insert jobs, select users'],
    ['replace into jobs select * from users', 'replace jobs, select users'],
    ['update ignore jobs j join users u on u.id = j.id set j.a = 1, u.b = 2', 'update jobs, update users'],
    ['delete quick from jobs where a = ? order by a, b limit 1', 'delete jobs'],
    ['with next as (select id from users) delete from jobs where id in (table next)', 'select users, delete jobs'],
    ['select a from 2fa group by a, b with rollup', 'select 2fa'],
    ['start transaction', ''],
  ] as const;

  test.each(cases)('the tables of %s', (text, uses) => expect(usesIn(readSql(text, 'mysql')).join(', ')).toBe(uses));

  test('comments and hints between all tokens change nothing', () => {
    const blocks = fc.infiniteStream(commentsLike('/*%*/', '/*+ % */', '/* /* % */', '/*!*/', '/*M!100500*/'));
    const lines = fc.infiniteStream(commentsLike('-- %\n', '#%\n', '--\t/* %\n'));
    const piece = /(?:(['"`])(?:\\.|.)*?\1|@?\w+|\S) ?/g;
    fc.assert(
      fc.property(fc.constantFrom(...cases), blocks, lines, ([text], blocks, lines) => {
        const commented = withComments(text.match(piece)!, blocks, lines);
        expect(conclusionsFrom(commented, 'mysql')).toEqual(conclusionsFrom(text, 'mysql'));
      }),
    );
  });

  test('a comment that it executes is part of the statement', () => {
    expect(conclusionsFrom('/*!50000 select */ a from jobs /*! for update */', 'mysql')).toEqual(
      conclusionsFrom('select a from jobs for update', 'mysql'),
    );
  });
});

/** Stored records have digests of these. */
test.each<[Syntax, string, string]>([
  [
    'postgres',
    'SELECT "t"."a1"\n  FROM t2 WHERE id IN ($1, $2,$3) AND n > -1.5;',
    'SELECT "t"."a1" FROM t2 WHERE id IN (?) AND n > ?;',
  ],
  [
    'postgres',
    String.raw`update t set a = a-1, b = 'it''s', c = E'\''::text`,
    'update t set a = a-?, b = ?, c = E?::text',
  ],
  ['postgres', 'ROLLBACK TO SAVEPOINT "s140_x1"', 'ROLLBACK TO SAVEPOINT ?'],
  ['postgres', 'FETCH FORWARD 100 FROM "_django_curs_1"', 'FETCH FORWARD ? FROM ?'],
  ['postgres', "DO $$ BEGIN\n PERFORM f('a', 1); END $$", 'DO $$ BEGIN PERFORM f(?); END $$'],
  ['postgres', "select 1 /*route='%2F'*/;", 'select ?;'],
  ['mysql', "insert into `2fa` values ('a\\'', 0x1f), (?, ?)", 'insert into `2fa` values (?), (?)'],
])('the shape in %s of %j', (syntax, text, shape) => expect(readSql(text, syntax).shape).toBe(shape));

test.each(["select 'a", 'select "a', 'select U&"\\0061"'])('%s is not readable, and so may write any table', (text) => {
  expect(accessIn('postgres').of(text).writes).toEqual(['*']);
});
