// An app server in front of the database. It repeats a request whose connection was lost.
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from './lines.js';

const [host, port, databaseAddress, framework, bug] = process.argv.slice(2);
const database = new Client(...databaseAddress.split(':'));

async function withRetry(attempt) {
  try {
    return await attempt();
  } catch {
    await delay(20);
    return attempt();
  }
}

const lists = {
  read: (list) => withRetry(() => database.send({ list })),
  add(list, item) {
    const id = randomUUID();
    // With a new id, the database cannot recognize a retry.
    return withRetry(() => database.send({ list, item, requestId: bug === 'unsafe-retry' ? randomUUID() : id }));
  },
};

const { default: listen } = await import(`./servers/${framework}.js`);
await listen(host, Number(port), lists);
