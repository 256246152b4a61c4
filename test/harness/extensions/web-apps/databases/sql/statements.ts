/** Random statements of PostgreSQL, with the forms in which FROM, UPDATE and the like name no table. */
import fc from 'fast-check';

type Text = fc.Arbitrary<string>;

const text = (strings: TemplateStringsArray, ...parts: Text[]): Text =>
  fc.tuple(...parts).map((values) => String.raw({ raw: strings }, ...values));
const optional = (part: Text): Text => fc.oneof(fc.constant(''), part);

/** `next` is also the name of a query of WITH. */
const table = fc.constantFrom('jobs', 'Users', 'next', 'temp', '"Order"', '"from"', 'app.jobs', '"app"."a -- b"');
const value = fc.constantFrom(
  '1',
  '-2.5',
  '$1::int',
  "'it''s -- from users'",
  String.raw`E'\' /* from users'`,
  '$a$ from users $a$',
  'x.update',
  'extract(epoch from now())',
  'substring(name from 2 for 3)',
  'trim(both from name)',
  '(a is not distinct from b)',
  "replace(name, 'a', 'b')",
  'array[a, b]',
  'now()::timestamp with time zone',
  'count(*) filter (where a = 1)',
);
const lock = fc.constantFrom('', ' for update', ' for no key update skip locked', ' for share of x nowait');

export const { statement } = fc.letrec<Record<string, string>>((tie) => {
  const shallow = { maxDepth: 2, depthIdentifier: 'sql' };
  const expression = fc.oneof(shallow, value, text`(${tie('query')})`, text`exists (${tie('query')})`);
  const source = fc.oneof(
    shallow,
    text`${table} x`,
    text`only ${table}`,
    fc.constantFrom('unnest($1) with ordinality as u(a, b)', '(values (1), (2)) v', 'rows from (f(1), g(2))'),
    text`lateral (${tie('query')}) as y`,
    text`(${table} left join ${table} using (id))`,
    text`${table} join ${table} on a = ${expression} and b = any (array[c, d])`,
  );
  const sources = text`${source}${optional(text`, ${source}`)}`;
  const where = optional(text` where a = ${expression}`);
  const returning = optional(text` returning id, ${value}`);
  const order = fc.constantFrom('', ' group by a, b', ' order by a, b limit 1');
  const select = text`SELECT a as from, ${expression} FROM ${sources}${where}${order}${lock}`;
  const upsert = optional(text` on conflict (id) do update set a = 1, b = ${expression}`);
  const change = fc.oneof(
    text`insert into ${table} (a, "B") values (${expression}, default), (1, 2)${upsert}${returning}`,
    text`INSERT INTO ${table} ${select}`,
    text`update ${table} as x set a = ${expression}, b = 1${optional(text` from ${sources}`)}${where}${returning}`,
    text`delete from ${table}${optional(text` using ${sources}`)}${where}${returning}`,
    text`merge into ${table} using ${source} on true when matched then update set a = 1, b = 2 when not matched then insert (a) values (1)`,
  );
  const body = fc.oneof(select, change);
  const start = fc.constantFrom('with', 'WITH RECURSIVE');
  const queries = text`${optional(text`first (a, b) as (${body}), `)}next as materialized (${body})`;
  return {
    query: fc.oneof(select, text`(${select}) union all table ${table}`, text`with next as ((${select})) (${select})`),
    statement: fc.oneof(
      tie('query'),
      change,
      text`${start} ${queries} ${body}`,
      text`select * into temp table copy from ${sources}`,
      text`truncate table ${table}, ${table} restart identity`,
    ),
  };
}) as { statement: Text };
