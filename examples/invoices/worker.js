import { Worker } from 'bullmq';
import { connection, pool } from './connections.js';

async function send({ data }) {
  await pool.query('UPDATE invoices SET sent = true WHERE id = $1', [data.id]);
}

new Worker('invoices', send, { connection, concurrency: 4 });
