/** `POST /charges` charges once per idempotency key, and `GET /charges?key=KEY` lists the charges of a key. */
import express from 'express';
import { versions } from './charge.js';
import { openDatabase } from './database.js';

const { BUG = 'none', DATABASE_URL, HOST, PORT } = process.env;
const chargeOnce = versions[BUG];
const query = await openDatabase(DATABASE_URL);
const chargesOf = (key) => query('SELECT id, amount FROM charges WHERE key = $1 ORDER BY id', key);

const app = express();

app.post('/charges', express.json(), async (request, response) => {
  const key = request.get('Idempotency-Key');
  await chargeOnce(query, key, request.body.amount);
  const [charge] = await chargesOf(key);
  if (charge === undefined) response.status(409).json({ error: 'another request with this key is in progress' });
  else response.json(charge);
});

app.get('/charges', async (request, response) => {
  response.json(await chargesOf(request.query.key));
});

app.use((error, _request, response, _next) => {
  response.status(500).json({ error: error.message });
});

app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
});
