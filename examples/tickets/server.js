/** Sells the seats of shows, and bills the bookings in the background. */
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';
import knex from 'knex';
import config from './knexfile.js';

const { BUG, HOST = '127.0.0.1', PORT } = process.env;
const price = 25;
const db = knex(config);
const app = express().use(express.json());

app.post('/shows', async (request, response) => {
  const [show] = await db('shows').insert({ seats: request.body.seats }).returning('*');
  response.status(201).json(show);
});

app.post('/shows/:show/seats/:seat', async (request, response) => {
  const [status, body] = await db.transaction((trx) => book(trx, request.params.show, Number(request.params.seat)));
  response.status(status).json(body);
});

async function book(trx, show, seat) {
  const query = trx('shows').where({ id: show }).first();
  // The lock makes other bookings of this show wait until the transaction ends.
  if (BUG !== 'check-then-act') query.forUpdate();
  const found = await query;
  if (!found || !(seat >= 1 && seat <= found.seats)) return [404, { error: 'no such seat' }];

  if (await trx('bookings').where({ show, seat }).first()) return [409, { error: 'the seat is taken' }];
  const [booking] = await trx('bookings').insert({ show, seat }).returning(['id', 'show', 'seat']);
  return [201, booking];
}

app.use((error, _request, response, _next) => {
  response.status(500).json({ error: error.message });
});

app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
});

for (;;) {
  await sleep(500);
  await db('bookings')
    .whereNull('charge')
    .update({ charge: price })
    .catch((error) => console.error(`billing: ${error.message}`));
}
