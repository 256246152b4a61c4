import { isPostgres, openPool } from './database.mjs';

const id = `id ${isPostgres ? 'serial' : 'int auto_increment'} primary key`;
const { query, end } = openPool(1);
for (const statement of [
  'create table accounts (id int primary key, balance int not null)',
  'insert into accounts values (1, 100), (2, 100)',
  `create table bookings (${id}, who varchar(40), billed int default 0)`,
  `create table orders (${id}, who varchar(40), token varchar(80) unique, made timestamp default current_timestamp)`,
  `create table items (${id}, order_id int, who varchar(40), note varchar(200))`,
  'create table beats (id int primary key, count int)',
  'insert into beats values (1, 0), (2, 0)',
  'create table settings (id int primary key, price int)',
  'insert into settings values (1, 10)',
])
  await query(statement);
if (process.env.SUITE_ROWS)
  await query('insert into settings select generate_series(100, 99 + ?), 1', process.env.SUITE_ROWS);
await end();
