/** Sends the messages of the outbox to the payment provider. */
import { setTimeout as sleep } from 'node:timers/promises';
import { pool } from './database.js';

const { BUG, PAYMENTS_URL } = process.env;

// A time beyond any claim was written before the database's clock was set back.
const due = `SELECT order_id FROM outbox WHERE due <= now() OR due > now() + interval '10 seconds'
  ORDER BY due LIMIT 50 FOR UPDATE SKIP LOCKED`;
// A claimed message stays in the outbox, and is due again in three seconds unless it has been delivered by then.
const claim =
  BUG === 'delete-first'
    ? `DELETE FROM outbox WHERE order_id IN (${due}) RETURNING *`
    : `UPDATE outbox SET due = now() + interval '3 seconds' WHERE order_id IN (${due}) RETURNING *`;

async function deliver({ order_id: order, amount }) {
  const headers = { 'Content-Type': 'application/json' };
  // A message can be delivered twice. The key lets the provider recognize the repeat.
  if (BUG !== 'no-idempotency-key') headers['Idempotency-Key'] = `order-${order}`;
  const response = await fetch(`${PAYMENTS_URL}/charges`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ order, amount }),
    signal: AbortSignal.timeout(2000),
  });
  if (!response.ok) throw new Error(`the provider returned HTTP ${response.status}`);
  const charge = await response.json();
  await pool.query(
    'WITH delivered AS (DELETE FROM outbox WHERE order_id = $1) UPDATE orders SET charge = $2 WHERE id = $1',
    [order, charge.id],
  );
}

const log = (error) => console.error(error.message);

for (;;) {
  const claimed = await pool.query(claim).catch(log);
  await Promise.all(claimed?.rows.map((message) => deliver(message).catch(log)) ?? []);
  await sleep(50);
}
