/** Accepts orders. The relay charges them later. */
import express from 'express';
import { pool } from './database.js';

const { HOST = '127.0.0.1', PORT } = process.env;
const app = express().use(express.json());

app.post('/orders', async (request, response) => {
  // One statement, so the order and its message commit together.
  const { rows } = await pool.query(
    `WITH created AS (INSERT INTO orders (amount) VALUES ($1) RETURNING id, amount)
     INSERT INTO outbox (order_id, amount) SELECT id, amount FROM created RETURNING order_id AS id`,
    [request.body.amount],
  );
  response.status(201).json(rows[0]);
});

app.use((error, _request, response, _next) => {
  response.status(500).json({ error: error.message });
});

app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
});
