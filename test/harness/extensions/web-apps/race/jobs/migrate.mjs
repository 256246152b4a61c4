import pg from 'pg';

const client = new pg.Client(process.env.DATABASE_URL);
await client.connect();
await client.query(`
  create table invoices (id serial primary key, is_mailed bool default false, title text, charge text, is_paid bool);
  create table tags (id serial primary key, name text);
  create table products (id int primary key, price int, stock int);
  insert into products values (1, 10, 100)`);
for (const table of ['jobs', 'outbox', 'letters'])
  await client.query(
    `create table ${table} (id serial primary key, name text, payload jsonb, sent bool default false)`,
  );
await client.end();
