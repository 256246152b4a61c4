// Every route is free of races in Redis. With EXTRAS, the application also has a worker and uses another store.
import { appendFileSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { Redis } from 'ioredis';
import { serve } from './suite/serve.mjs';

const { REDIS_URL, PORT, EXTRAS, DIRECTORY, MAIL_URL, SEARCH } = process.env;
const redis = REDIS_URL && new Redis(REDIS_URL);
if (EXTRAS || !PORT) void redis.duplicate().xread('BLOCK', 0, 'STREAMS', 'reminders', '$').catch(console.error);
const database = EXTRAS && openSync('../shop.db', 'a');
if (PORT) writeFileSync('server.pid', `${process.pid}`);

if (PORT)
  serve({
    async plain() {
      appendFileSync('requests.log', 'plain\n');
      await redis.multi().lpush('recent', 'visit').ltrim('recent', 0, 9).exec();
    },
    async everything() {
      writeSync(database, 'row');
      writeFileSync(`${DIRECTORY}/upload.txt`, '');
      writeFileSync('export.csv', '');
      await fetch(`http://${SEARCH}`);
      await fetch(`${MAIL_URL}/send`, { method: 'POST' });
      await redis.lpush('queue:mail', '{"jid":"a"}');
    },
  });
