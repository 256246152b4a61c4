import { expect, test } from 'vitest';
import {
  outlineOf,
  readInAnyDialect,
  shortSql,
} from '../../../../../harness/extensions/web-apps/report/sql-outline.ts';

const wide = 'first_column, second_column, n, last_of_the_columns';

test.each([
  [`SELECT ${wide} FROM "public"."t" WHERE "t"."id" = $1 /* a='b' */`, ['7'], 'SELECT n, … FROM t WHERE id = 7'],
  [`INSERT INTO t (${wide}) VALUES (f(1, 2), 'a, (b', $2, $1)`, [1, 2], 'INSERT INTO t (n, …) VALUES (2, …)'],
  [
    "UPDATE `t` SET first_column = ?, second_column = '?\\'', n = ? WHERE id = ?",
    [1, 2, 3],
    'UPDATE t SET n = 2, … WHERE id = 3',
  ],
  [
    "select 1 from t where a like $1 escape '\\' and b ? '$1'",
    ['$0'],
    "select 1 from t where a like '$0' escape '\\' and b ? '$1'",
  ],
  ['insert into t (a) values (1), (9007199254740993)', [], 'insert into t (a) values (1), (9007199254740993)'],
  ['delete from t where id = $21', [], 'delete from t where id = …'],
])('%s is shortened', (sql, parameters, short) => {
  expect(shortSql(outlineOf(readInAnyDialect(sql), parameters), new Set(['n']))).toBe(short);
});

test.each([
  ["select * from t where (a = 1) and t.b = 'x' and c >= 2 limit 1", { a: 1, b: 'x' }],
  ['select * from t where a = 1 or b = 2', {}],
  ['select * from t where not (c = 3 and a = 1)', {}],
  ['select * from t where a = 1 + b', {}],
  ['delete from t where a in (select a from u where c = 1 and b = 2)', {}],
])('the filter of %s holds for all of its rows', (sql, filter) => {
  expect(Object.fromEntries(outlineOf(readInAnyDialect(sql), []).filter)).toEqual(filter);
});
