import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { defineSystem } from 'faultline';
import pg from 'pg';

/** README.md shows how to create it. */
const template = `${import.meta.dirname}/template`;

const released = new Set<string>();

/** A killed server would leak its System V segment, so it is marked for removal when its last process exits. */
async function releaseSegment(client: pg.Client): Promise<void> {
  const { rows } = await client.query("SELECT pg_read_file('postmaster.pid') AS text");
  const id = rows[0].text.split('\n')[6].split(' ').at(-1);
  if (!released.has(id)) spawnSync('ipcrm', ['-m', id]);
  released.add(id);
}

export default defineSystem({
  name: 'postgres',
  summary: 'one PostgreSQL server',
  roles: {
    db: {
      user: 'postgres',
      start({ host, port, directory }) {
        const data = `${directory}/data`;
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        // faultline makes the copy, not the node, so no fault interrupts it or discards its files.
        if (!existsSync(data)) execFileSync('cp', ['-a', template, data]);
        return [
          ...['postgres', '-D', data, '-h', host, '-p', port, '-k', '', '--shared_buffers=16MB'],
          // A killed server would leak POSIX shared memory. By default, recovery syncs each of about 1,000 files.
          ...['--dynamic_shared_memory_type=mmap', '--recovery_init_sync_method=syncfs'],
        ];
      },
    },
  },
  clientsUse: 'db',
  async connect({ host, port }) {
    const client = new pg.Client({ host, port, user: 'postgres' });
    await client.connect();
    await releaseSegment(client);
    return client;
  },
  close: (client) => client.end(),
  status: async (client) => (await client.query('SELECT 1')).rowCount === 1,
  operations: {
    'set-add': (client, { key, value }) => client.query('INSERT INTO elements VALUES ($1, $2)', [key, value]),
    async 'set-read'(client, { key }) {
      const { rows } = await client.query('SELECT value FROM elements WHERE name = $1', [key]);
      return rows.map((row) => row.value);
    },
  },
  admin: {
    checkpoint: { run: async ({ client }) => (await client()).query('SELECT pg_switch_wal(); CHECKPOINT') },
    vacuum: { run: async ({ client }) => (await client()).query('VACUUM FULL elements') },
  },
});
