/** Every table has the integers `a` and `b`. In a statement, `#` stands for a random small number. */

const common = `
  create table parent (a int primary key, b int unique);
  create table child (a int, b int, primary key (a, b), foreign key (a) references parent (a) on delete cascade on update cascade);
  create table grandchild (id serial primary key, a int, b int, foreign key (a, b) references child (a, b) on delete set null on update cascade);
  create table tree (a int primary key, b int, foreign key (b) references tree (a) on delete cascade);
  create table keyless (a int, b int, foreign key (a) references parent (a) on delete set null on update cascade);
  create schema other;
  create table other."Odd ""name" (a int primary key, b int, "t" int);
  create table audit (id serial primary key, a int, b int);
  create table audited (a int primary key, b int, c int default 1, foreign key (c) references tree (a));
  insert into tree values (1, null);`;
const tables = [
  'parent',
  'child',
  'grandchild',
  'tree',
  'keyless',
  'other."Odd ""name"',
  'audit',
  'audited',
  'typed',
  'parts',
];

/** Statements of two sessions. Here, `#` selects a pair of tables. */
const independentTransactions = (begin: string) =>
  [
    [0, `${begin}; select * from a#`],
    [1, `${begin}; select * from b#`],
    [0, 'insert into a# (n) values (1), (2)'],
    [1, 'insert into b# (n) values (1), (2)'],
    [0, 'update a# set n = 2'],
    [1, 'delete from b# where n = 1'],
    [0, 'commit'],
    [1, 'commit'],
    [0, 'create temporary table scratch# (n int)'],
    [0, 'start transaction read only; insert into scratch# select n from a#; commit'],
    [0, 'drop table scratch#'],
  ] as const;

export const schemas = {
  postgres: {
    program: 'pg_ctlcluster',
    tables,
    create: String.raw`${common}
      create type mood as enum ('sad', 'so, so');
      create table typed (id smallint generated always as identity primary key, a int, gone int, b int,
        twice int generated always as (a * 2) stored, j json default '{"b": 1,  "a": "\\"}', jb jsonb default 'null',
        bytes bytea default '\x00ff', big numeric default 12345678901234567890.10, f float8 default random(),
        list text[] default '[0:2]={"a,b",NULL,""}', m mood default 'so, so', at timestamptz default clock_timestamp(),
        span interval default '-1 day -2 hours', empty text default '', words text default e'é''(\n)');
      alter table typed drop gone;
      create table parts (a int primary key, b int) partition by range (a);
      create table low partition of parts for values from (0) to (3);
      create table high (b int, a int not null);
      alter table parts attach partition high default;
      create function audit() returns trigger language plpgsql as $$ begin
        insert into public.audit (a, b) values (new.a, new.b); new.b = new.b + 1; return new; end $$;
      create trigger one before insert on audited for each row execute function audit();
      create trigger two before update on audited for each row execute function audit();
      alter table audited enable always trigger two;
      alter table tree enable row level security, force row level security;
      create policy everything on tree using (true);
      create role app;
      grant usage on schema other to app;
      grant all on all sequences in schema public to app;
      grant all on all tables in schema public, other to app`,
    everySession: 'select 1',
    oddSession: `set role app; set timezone = 'Asia/Kolkata'; set datestyle = 'SQL, DMY'; set extra_float_digits = -5;
      set intervalstyle = sql_standard; set bytea_output = escape`,
    statements: ['truncate keyless, parts', 'insert into parent values (#, #) on conflict (a) do update set b = #'],
    unaffected: [
      ...independentTransactions('begin isolation level serializable'),
      [0, 'update a# set n = 3 returning *, lastval()'],
      [0, 'begin; update a# set n = 4'],
      [1, 'begin; lock b# nowait; truncate b#; commit'],
      [0, 'commit'],
      [0, "select tablename from pg_tables where schemaname not in ('pg_catalog', 'information_schema') order by 1"],
    ],
    sessionId: 'select pg_backend_pid() id',
    lastId: 'select lastval() id',
    locks: [
      ['select pg_advisory_lock(1)', 'select pg_advisory_unlock(1)'],
      ['begin; lock parent', 'commit'],
    ],
    kill: (id: unknown) => `select pg_terminate_backend(${id}, 5000)`,
    sessions: "select pid id from pg_stat_activity where backend_type = 'client backend'",
    unlogged: ['alter table audit alter b type int using b + 1', /audit was rewritten/],
    setting: ["select setting from pg_settings where name = 'synchronous_commit'", 'on'],
  },
  mysql: {
    program: 'mariadbd',
    tables,
    create: String.raw`${common}
      create table typed (id smallint auto_increment primary key, a int, b int, twice int as (a * 2) stored,
        thrice int as (a * 3) virtual, j json default ('{"b": 1}'), bytes varbinary(4) default 0x00ff,
        big decimal(30, 2) default 12345678901234567890.10, f float default (rand()), d double default (rand()),
        bits bit(9) default 257, m enum('2', '1') default '1', s set('x', 'y') default 'x,y', y year default 2020,
        at timestamp(6) default now(6) on update now(6), day datetime(3) default now(3), place point default (point(1, 2)),
        blank char(3) default '', words varchar(9) charset latin1 default 'é''\\');
      create table parts (a int primary key, b int) partition by hash (a) partitions 2;
      create trigger one before insert on audited for each row begin
        insert into audit (a, b) values (new.a, length('it''s\\')); set new.b = new.b + 1; end;
      create trigger two before insert on audited for each row precedes one set new.b = new.b * 2`,
    everySession: "set sql_mode = concat(@@sql_mode, ',ANSI_QUOTES')",
    oddSession: "set time_zone = '+05:30', names latin1",
    statements: [
      'replace into parent values (#, #)',
      'insert into parent values (#, #) on duplicate key update b = #',
      'update ignore parts set a = a + 1',
      'update ignore grandchild set a = #',
      'update ignore keyless set a = a + 1',
      'delete ignore from TABLE where a = #',
      'insert ignore into child values (#, #), (#, #)',
    ],
    unaffected: [
      ...independentTransactions('set transaction isolation level serializable; begin'),
      [0, 'insert into a# values (1, 1) on duplicate key update n = 3; select row_count(), last_insert_id()'],
      [0, 'begin; update a# set n = 4'],
      [1, 'set lock_wait_timeout = 20; lock tables b# write; delete from b#; unlock tables'],
      [0, 'commit'],
      [0, 'show tables'],
    ],
    sessionId: 'select connection_id() id',
    lastId: 'select last_insert_id() id',
    locks: [
      ["select get_lock('a', 60)", "select release_lock('a')"],
      ['lock tables parent write', 'unlock tables'],
    ],
    kill: (id: unknown) => `kill ${id}`,
    sessions: "select id as id from information_schema.processlist where user like 'faultline%'",
    unlogged: ['truncate audit', /audit was truncated/],
    setting: ['select @@innodb_flush_log_at_trx_commit setting', '1'],
  },
} as const;
