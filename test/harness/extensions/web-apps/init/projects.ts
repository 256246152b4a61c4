import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { systemNamed } from '../../../../../harness/config/systems.ts';
import { type Inspection, inspect } from '../../../../../harness/extensions/web-apps/init/inspect.ts';
import { systemFile } from '../../../../../harness/extensions/web-apps/init/system-file.ts';
import type { Json } from '../../../../../system-under-test/contract/json.ts';
import { LocatedYaml } from '../../../../../system-under-test/define/yaml/located-yaml.ts';

export type Files = Readonly<Record<string, string | Uint8Array>>;

interface Role {
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

interface Written {
  readonly name: string;
  readonly roles: Readonly<Record<string, Role>>;
  readonly requests: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export function projectWith(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), 'faultline-init-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, content] of Object.entries({ '.git/HEAD': '', ...files })) {
    mkdirSync(dirname(join(root, 'shop', path)), { recursive: true });
    writeFileSync(join(root, 'shop', path), content);
  }
  return join(root, 'shop');
}

/** Inspects a project, and loads the resulting file as a run would. */
export async function initialized(files: Files, options: Partial<Inspection> = {}) {
  const directory = projectWith(files);
  const findings = await inspect({ directory, shell: {}, ...options });
  const text = systemFile(findings);
  writeFileSync(join(directory, 'faultline.yaml'), text);
  systemNamed(join(directory, 'faultline.yaml'));
  return { ...(LocatedYaml.parse(text, 'faultline.yaml').content as Written), ...findings.notes, text };
}

export const packageJson = (more: object = {}): Files => ({
  'package.json': JSON.stringify({ name: '@acme/tickets', scripts: { start: 'node server.js' }, ...more }, null, 2),
});

export const knexProject = (connection = 'process.env.DATABASE_URL'): Files => ({
  ...packageJson(),
  'knexfile.js': `module.exports = {\n  client: 'pg',\n  connection: ${connection},\n};\n`,
  'migrations/1.js': `exports.up = (knex) => knex.schema
    .createTable('shows', (t) => { t.increments('id'); t.string('title'); })
    .createTable('bookings', (t) => { t.increments('id'); t.integer('show_id'); t.integer('seat'); });`,
});

export const prismaProject = (url = 'env("DATABASE_URL")', provider = 'postgresql'): Files => ({
  ...packageJson(),
  'prisma/schema.prisma': `datasource db {
  provider = "${provider}"
  url = ${url}
  directUrl = env("UNPOOLED")
}
model Booking {
  id Int @id
  show Show @relation(fields: [showId], references: [id])
  showId Int
  seatNumber Int @map("seat")
}`,
});

export const djangoProject = (databases: string): Files => ({
  'manage.py': "os.environ.setdefault('DJANGO_SETTINGS_MODULE', 'site1.settings.dev')",
  'requirements.txt': 'Django==5.2\npsycopg[binary]>=3\n',
  'site1/settings/dev.py': 'from .base import *\n',
  'site1/settings/base.py': `EMAIL = {'HOST': 'mail'}\nDATABASES = ${databases}\n`,
  'seats/models.py': `class Booking(models.Model):
    show = models.ForeignKey(Show, on_delete=models.CASCADE)

    seat = models.IntegerField()
`,
});

export const railsProject = (development: string): Files => ({
  'bin/rails': '',
  Gemfile: 'gem "rails"\ngem "sidekiq"\n',
  'config/database.yml': `default: &default
  adapter: mysql2
  pool: <%= ENV.fetch("RAILS_MAX_THREADS") { 5 } %>
  host: db.internal
development:
${development}`,
  'db/schema.rb': 'create_table "orders", force: :cascade do |t|\n  t.string "key"\n  t.index ["key"]\nend\n',
});
