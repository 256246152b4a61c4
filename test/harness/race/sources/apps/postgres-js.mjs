import { createRequire } from 'node:module';
import { eq } from 'drizzle-orm';
import { pgTable, text } from 'drizzle-orm/pg-core';
import { drizzle } from 'drizzle-orm/postgres-js';
import postgres from 'postgres';
import { serve } from './serve.mjs';
import postgres4 from './v4/node_modules/postgres/src/index.js';

const connect = (driver) => driver(process.env.POSTGRES_URL, { max: 1 });
const clients = [postgres, createRequire(import.meta.url)('postgres'), postgres4].map(connect);
const notes = pgTable('notes', { id: text(), body: text() });
const db = drizzle({ client: connect(postgres), schema: { notes } });

await serve(async () => {
  for (const sql of clients) {
    const condition = (id) => sql`id = ${id}`;
    const waiting = sql`select * from notes where id = ${'@here'}`.execute();
    await sql`select ${sql('body')} from notes where ${condition('@here')} limit ${1}`;
    await waiting;
    await sql.unsafe('select * from notes where id = $1', ['@here']);
    await sql`select ${'@here'}::text, ${'2030-01-01'}::date, ${'{}'}::jsonb from notes`;
    await sql.begin((transaction) => {
      return transaction`select * from notes where id = ${'@here'}`;
    });
  }
  await clients[0]`select * from notes where id = ${'@same'}`;
  await clients[0]`select * from notes where id = ${'@same'}`;

  await db.select().from(notes).where(eq(notes.id, '@here'));
  await db.query.notes.findFirst({ where: eq(notes.id, '@here') });
  await db.transaction(async (transaction) => {
    await transaction.select().from(notes).where(eq(notes.id, '@here'));
  });
});
