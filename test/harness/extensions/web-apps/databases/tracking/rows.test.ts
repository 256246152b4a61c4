/** `race/reduction.slow.test.ts` checks the same analysis against real servers. */

import { expect, test } from 'vitest';
import { widenFootprints } from '../../../../../../harness/extensions/web-apps/race/traffic/step.ts';
import { stepsOf } from '../../race/sql-steps.ts';

const cases = {
  'update users set age = 5 where id = 1': {
    independent: [
      'select * from users where id = $2',
      'select name from users',
      'select count(*) from users',
      'select u.* from "public"."users" AS u where (u.id in (2, 3)) and (age = 1 or age = 2)',
      'select u.age from posts p left join users u on u.id = p.author where p.author = 2',
      'update users set age = 6 where id = 2',
      'insert into posts (author) values (1)',
    ],
    dependent: [
      'select age from users where id = $1',
      'select total from users',
      'select row_to_json(u) from users u',
      'select name from users order by age',
      'select age from users where id = 2 or true',
      'select age from users where not id = 2',
      'select age from users where id not in (2)',
      'select age from users where id <= 2',
      'select age from users where id = 2 - 1',
      "select age from users where id = '01'",
      'select age from users where id = 2 is false',
      'select age from users where case when true and id = 2 and true then false else true end',
      'select age from users where id = 2 union select age from users',
      'select (select max(age) from users) from users where id = 2',
      'select b.age from users a, users b where a.id = 2',
      'select age from users u left join posts p on u.id = 2',
      'select age from posts p right join users u on u.id = 2',
      'select age from users where exists (select 1 from posts where true and id = 2)',
      'select name from users where id = 1 for update',
      "update users set name = 'x' where id = 1",
      'update users set id = 1 where id = 2',
      'update posts set likes = age from users',
    ],
  },
  "insert into users (name, born) values ('ann', '2020-01-01')": {
    independent: ["insert into users (name) values ('bob'), ('cy')", "select 1 from users where name = 'bob'"],
    dependent: [
      "insert into users (name) values ('bob'), ('Ann ')",
      "insert into users (name) values ('änn')",
      "select 1 from users where born = '2020-1-1'",
      'select 1 from users where name = 0',
      'select count(*) from users',
      "update users set name = 'bob' where id = 7",
      "insert into users (name) values ('bob') on conflict (name) do update set name = 'ann'",
    ],
  },
  'delete from users where id = 1': {
    independent: ['select * from users where id = 2'],
    dependent: ['select likes from posts where id = 9', 'insert into posts (author) values (1)'],
  },
};

test.for(Object.entries(cases))('the statements that depend on: %s', ([write, { independent, dependent }]) => {
  const found = [...independent, ...dependent].filter((text) => {
    const [a, b] = stepsOf([write, text]).map(({ access }) => access);
    expect(a!.dependsOn(b!)).toBe(b!.dependsOn(a!));
    return a!.dependsOn(b!);
  });
  expect(found).toEqual(dependent);
});

test.for([
  ['postgres', '', 'select age from users', [false, false, true]],
  ['postgres', '', 'update users set age = 1 where id = 1', [false, true, true]],
  ['postgres', '', 'update users set age = 1 where id = 2', [false, false, false]],
  ['postgres', 'repeatable read', 'update users set age = 1 where id = 1', [true, true, true]],
  ['postgres', 'serializable', 'update users set age = 1 where id = 2', [true, true, true]],
  ['mysql', '', 'update users set age = 1 where id = 2', [false, true, true]],
  ['mysql', 'READ-UNCOMMITTED', 'select age from users', [false, true, true]],
] as const)('in %s %s, the steps of a transaction that depend on: %s', ([syntax, level, text, expected]) => {
  const texts = [text, 'select likes from posts', 'update users set age = 2 where id = 1', 'commit'];
  const [other, ...transaction] = stepsOf(texts, syntax, level);
  widenFootprints(transaction);
  expect(transaction.map(({ footprint }) => footprint.dependsOn(other!.footprint))).toEqual(expected);
});
