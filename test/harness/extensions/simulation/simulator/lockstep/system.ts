import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const command = ['node', join(import.meta.dirname, 'app.mjs')];
const environment = { URL: '{{urls.db}}' };
const operation = (path: string, ok: unknown) => ({
  request: { method: 'POST', path },
  answers: [{ when: 'status = 200', ok }],
});

/** Writes the definition of `app.mjs` with this database role, and returns its path. */
export function writeSystem(directory: string, db: object, more: object = {}): string {
  const path = join(directory, `${randomUUID()}.yaml`);
  const roles = {
    db,
    migrate: { once: true, dependsOn: ['db'], command: [...command, 'migrate'], environment },
    app: { dependsOn: ['db', 'migrate'], command, environment: { ...environment, PORT: '{{clientPort}}' } },
  };
  const operations = { 'set-add': operation('/{{key}}/{{value}}', true), 'set-read': operation('/{{key}}', 'body') };
  writeFileSync(path, JSON.stringify({ name: 'sets', summary: 'sets', roles, clientsUse: 'app', operations, ...more }));
  return path;
}
