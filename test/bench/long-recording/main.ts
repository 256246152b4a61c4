/** The time and memory of `race --record`, as the numbers of requests and of routes grow together. */
import { join } from 'node:path';
import { defineSystem, race } from '../../../harness/api/index.ts';
import { shellCommand } from '../../../harness/support/format.ts';
import { temporaryStore } from '../../support/command-line.ts';
import { print } from '../print.ts';

const commandOf = (file: string, tables: readonly string[]) => [
  process.execPath,
  join(import.meta.dirname, file),
  ...tables,
];
const store = temporaryStore();
const rows: Record<string, string | number>[] = [];
try {
  for (const requests of process.argv.includes('small') ? [200] : [200, 2000]) {
    // A digit would make the name an id.
    const tables = Array.from({ length: requests / 40 }, (_, at) =>
      `item${at}`.replaceAll(/\d/g, (digit) => 'klmnopqrtu'[Number(digit)]!),
    );
    const environment = { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}' };
    const system = defineSystem({
      name: 'long-recording',
      clientsUse: 'app',
      races: {},
      roles: {
        db: { service: 'postgres' },
        app: { dependsOn: ['db'], command: commandOf('server.mjs', tables), environment },
      },
    });
    const startMs = performance.now();
    const { races } = await race({
      system,
      record: shellCommand(commandOf('client.mjs', tables)),
      timeLimit: '1h',
      store: store.path,
    });
    const { verdict, why, executions } = races.at(-1)!;
    const seconds = Math.round((performance.now() - startMs) / 1000);
    rows.push({
      requests,
      verdict,
      why,
      executions,
      seconds,
      'peak MiB': Math.round(process.resourceUsage().maxRSS / 1024),
    });
  }
} finally {
  store.remove();
}
print('correct handlers on one instance with PostgreSQL, with start and stop', rows);
