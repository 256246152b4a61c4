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
const db = drizzle({ client: connect(postgres) });

await serve(async () => {
  for (const sql of clients) {
    // The driver rewrites the last two values.
    const condition = (id) => sql`id = ${id} and ${'2030-01-01'}::date > now() and ${'{}'}::jsonb is not null`;
    await sql`select ${sql('body')} from notes where ${condition('@here')} limit ${1}`;
  }
  await clients[0].begin((transaction) => {
    return transaction.unsafe('select * from notes where id = $1', ['@here']);
  });
  await db.select().from(notes).where(eq(notes.id, '@here'));
});
