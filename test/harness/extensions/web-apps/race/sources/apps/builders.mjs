import { eq } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { pgTable, text } from 'drizzle-orm/pg-core';
import createKnex from 'knex';
import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { DataTypes, Sequelize } from 'sequelize';
import { DataSource, EntitySchema } from 'typeorm';
import { serve } from './serve.mjs';

const url = process.env.POSTGRES_URL;
const pool = new pg.Pool({ connectionString: url, max: 1 });
const knex = createKnex({ client: 'pg', connection: url, pool: { min: 1, max: 1 } });
const notes = pgTable('notes', { id: text(), body: text() });
const db = drizzle({ client: pool, schema: { notes } });
const kysely = new Kysely({ dialect: new PostgresDialect({ pool }) });
const Note = new Sequelize(url).define('note', { body: DataTypes.TEXT }, { timestamps: false });
const entity = new EntitySchema({ name: 'notes', columns: { id: { type: 'text', primary: true } } });
const typeorm = await new DataSource({ type: 'postgres', url, entities: [entity] }).initialize();

async function returned(isEarly) {
  await knex.raw('select 1');
  if (isEarly) return knex('notes').where({ id: '@none' });
  return db.select().from(notes).where(eq(notes.id, '@none'));
}

async function returnedInTry() {
  try {
    return knex('notes').where({ id: '@here' });
  } finally {
    console.log('returned');
  }
}

await serve(async () => {
  await knex('notes').where({ id: '@same' });
  await knex('notes').where({ id: '@same' });
  await returned(true);
  await returned(false);
  await returnedInTry();
  const waiting = knex('notes').where({ id: '@here' }).then(String);
  await knex('notes').where({ id: '@here' });
  await waiting;
  await knex.transaction(async (transaction) => {
    await transaction('notes').where({ id: '@here' });
  });
  await knex.transaction((transaction) => {
    return transaction('notes').where({ id: '@maybe' });
  });
  await Promise.resolve().then(() => {
    return knex('notes').where({ id: '@maybe' });
  });
  const lazy = knex('notes').where({ id: '@next' });
  await lazy;

  const other = db.select().from(notes).where(eq(notes.id, '@here')).execute();
  await db.query.notes.findFirst({ where: eq(notes.id, '@here') });
  await other;
  await db.transaction(async (transaction) => {
    await transaction.select().from(notes).where(eq(notes.id, '@here'));
  });
  await db.transaction((transaction) => {
    return transaction.select().from(notes).where(eq(notes.id, '@maybe'));
  });
  await db.transaction(async (transaction) => {
    await Promise.all([transaction.select().from(notes).where(eq(notes.id, '@here'))]);
    return transaction.select().from(notes).where(eq(notes.id, '@here'));
  });

  await kysely.selectFrom('notes').selectAll().where('id', '=', '@here').execute();
  await Note.findOne({ where: { body: '@here' } });
  await typeorm.getRepository(entity).findOneBy({ id: '@here' });
});
