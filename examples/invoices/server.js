/** Creates invoices. The worker sends them. */
import { Queue } from 'bullmq';
import express from 'express';
import { connection, pool } from './connections.js';

const enqueuesEarly = process.env.BUG === 'before-commit';
const queue = new Queue('invoices', { connection });
const app = express();

app.post('/invoices', async (_request, response) => {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const { rows } = await client.query('INSERT INTO invoices DEFAULT VALUES RETURNING id');
    if (enqueuesEarly) await queue.add('send', rows[0]);
    await client.query('COMMIT');
    if (!enqueuesEarly) await queue.add('send', rows[0]);
    response.status(201).json(rows[0]);
    client.release();
  } catch (error) {
    client.release(error);
    throw error;
  }
});

await pool.query('CREATE TABLE IF NOT EXISTS invoices (id serial PRIMARY KEY, sent boolean DEFAULT false)');
app.listen(Number(process.env.PORT), '127.0.0.1', (error) => {
  if (error) throw error;
});
