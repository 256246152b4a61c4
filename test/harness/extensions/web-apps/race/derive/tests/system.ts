import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { shellCommand } from '../../../../../../../harness/support/format.ts';

export const suite = (...words: string[]) =>
  shellCommand([process.execPath, join(import.meta.dirname, 'suites.mjs'), ...words]);

/** Returns the path of a system file for app.mjs. */
export function writeSystem(directory: string, { service = 'postgres', roles = {}, app = {}, environment = {} } = {}) {
  const path = join(directory, `${randomUUID()}.yaml`);
  const own = {
    command: [process.execPath, join(import.meta.dirname, 'app.mjs')],
    dependsOn: ['db', ...Object.keys(roles)],
    environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}', MAILBOX: `${path}.mail`, ...environment },
    ...app,
  };
  const all = { db: { service }, ...roles, app: own };
  writeFileSync(
    path,
    stringify({ name: 'cards', summary: 'cards', roles: all, clientsUse: 'app', allowWrites: ['.'] }),
  );
  return path;
}
