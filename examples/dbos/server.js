/** `PUT /orders/ID` starts a durable workflow that reserves, charges and ships the order. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { DBOS } from '@dbos-inc/dbos-sdk';
import express from 'express';
import pg from 'pg';

const { BUG, DATABASE_URL, HOST = '127.0.0.1', PARTNER_URL, PORT, SERVER_NAME } = process.env;

async function callPartner(step, order) {
  const signal = AbortSignal.timeout(2000);
  const response = await fetch(`${PARTNER_URL}/orders/${order}/${step}`, { method: 'POST', signal });
  if (!response.ok) throw new Error(`${step}: the partner returned HTTP ${response.status}`);
  return response.json();
}

const retries = { retriesAllowed: true, maxAttempts: 100, intervalSeconds: 0.2, backoffRate: 1 };
const runStep = (name, order) => DBOS.runStep(() => callPartner(name, order), { name, ...retries });

// After a crash, DBOS runs this function again from the start, and skips only the steps that it has recorded.
const fulfill = DBOS.registerWorkflow(async function fulfill(order) {
  if (BUG === 'outside-step') await callPartner('reserve', order);
  else await runStep('reserve', order);
  await runStep('charge', order);
  await runStep('ship', order);
});

// With the default pool of DBOS 5.3.0, a crash of the database can end this process with an unhandled error event.
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on('error', (error) => console.error(`idle connection: ${error.message}`));
pool.on('connect', (client) => client.on('error', () => {}));

DBOS.setConfig({
  name: 'orders',
  systemDatabaseUrl: DATABASE_URL,
  systemDatabasePool: pool,
  runMigrations: false,
  // A restarted server recovers the workflows of its executor ID, so the ID must survive the restart.
  executorID: BUG === 'random-executor-id' ? randomUUID() : SERVER_NAME,
});

// A server may start while the database is down.
for (;;) {
  try {
    await DBOS.launch();
    break;
  } catch (error) {
    console.error(`launch: ${error.message}`);
    await DBOS.shutdown();
    await sleep(200);
  }
}

const app = express();

app.put('/orders/:id', async (request, response) => {
  const { id } = request.params;
  await DBOS.startWorkflow(fulfill, { workflowID: id })(id);
  response.status(202).json({ id });
});

app.use((error, _request, response, _next) => {
  response.status(500).json({ error: error.message });
});

app.listen(Number(PORT), HOST, (error) => {
  if (error) throw error;
});
