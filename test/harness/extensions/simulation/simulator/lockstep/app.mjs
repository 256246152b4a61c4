// Sets in PostgreSQL or Redis. With the argument `migrate`, it only creates the table.
import { createServer } from 'node:http';

const { URL: url, PORT } = process.env;
const ignore = () => undefined;

async function onPostgres() {
  const pool = new (await import('pg')).Pool({ connectionString: url, max: 3, allowExitOnIdle: true });
  pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));
  return {
    migrate: () => pool.query('create table items (key text, value int, id uuid default gen_random_uuid())'),
    add: (key, value) => pool.query('insert into items values ($1, $2)', [key, value]),
    read: async (key) =>
      (await pool.query('select * from items where key = $1 order by id', [key])).rows.map((row) => row.value),
  };
}

async function onRedis() {
  const redis = new (await import('ioredis')).Redis(url.replace('http', 'redis'), { retryStrategy: () => 50 });
  redis.on('error', ignore);
  return {
    migrate: () => redis.quit(),
    add: (key, value) => redis.sadd(key, value),
    read: async (key) => (await redis.smembers(key)).map(Number),
  };
}

const store = await (url.startsWith('postgres') ? onPostgres() : onRedis());
if (process.argv[2] === 'migrate') {
  await store.migrate();
  console.log(`migrated in ${new Date().getFullYear()}`);
} else
  createServer((request, response) => {
    const [, key, value] = request.url.split('/');
    (value === undefined ? store.read(key) : store.add(key, value).then(() => true)).then(
      (result) => response.end(JSON.stringify(result)),
      (error) => response.writeHead(500).end(error.message),
    );
  }).listen(Number(PORT), '127.0.0.1');
