import { expect, test } from 'vitest';
import {
  djangoProject,
  type Files,
  initialized,
  knexProject,
  packageJson,
  prismaProject,
  railsProject,
} from './projects.ts';

test('every database variable is overridden or flagged, and no value is copied', () => {
  const { roles, warnings, guesses, text } = initialized(
    {
      ...knexProject(),
      '.env.example': 'DIRECT_URL=\nDB_HOST=\nDB_SSL=true\nSTRIPE_KEY=hunter2\nSHADOW_DATABASE_URL=\n',
      '.env': `export REPORTS = "postgres://u:hunter2@real.invalid/x" # comment
PGPASSWORD=hunter2\nMONGODB_URI=mongodb://hunter2@real.invalid\nKEY="a\nhunter2_DB_HOST=\nb"\nhunter2\n`,
      'compose.yaml': 'services:\n  app:\n    build: .\n    environment: [DB_NAME=hunter2]\n',
      'src/db.ts': "process.env['READ_DB_PORT']",
    },
    { shell: { PGHOST: 'hunter2', HOME: '/' } },
  );
  expect(roles.migrate?.environment).toEqual({
    ...{ DATABASE_URL: '{{urls.db}}', DIRECT_URL: '{{urls.db}}', REPORTS: '{{urls.db}}' },
    ...{ DB_HOST: '{{services.db.host}}', PGHOST: '{{services.db.host}}', READ_DB_PORT: '{{services.db.port}}' },
    ...{ DB_NAME: '{{services.db.database}}', PGPASSWORD: '{{services.db.password}}' },
    SHADOW_DATABASE_URL: expect.stringMatching(/services.db.host.*_shadow$/),
    MONGODB_URI: 'FILL-IN.invalid',
  });
  expect(warnings.join()).toMatch(
    /\.env:7: expected NAME=VALUE.*MONGODB_URI.*not overridden: DB_SSL.*not set: STRIPE_KEY/,
  );
  expect(text + JSON.stringify([warnings, guesses])).not.toMatch(/hunter2|real\.invalid/);
});

const withStart = (scripts: object): Files => ({ ...knexProject(), ...packageJson({ scripts }) });

test.each<[string, Files]>([
  ['knexfile.js:3 has a fixed', knexProject("'postgres://u:hunter2@real.invalid/x'")],
  ['knexfile.js:3 has a fixed', knexProject("{ host: 'real.invalid', password: process.env.DB_PASSWORD }")],
  ['knexfile.js:3 has a fixed', knexProject('{ host: process.env.DB_HOST, port: 5432 }')],
  ['cannot tell which database knexfile.js', knexProject('{ database: process.env.DB_NAME }')],
  ['cannot tell which database knexfile.js', knexProject('secrets.load()')],
  ['knexfile.js:3 has a fixed', knexProject("{ database: 'dev' }, production: { connection: process.env.DB_URL }")],
  [
    'cannot tell which database knexfile.js:3',
    knexProject('vault.dev, production: { connection: process.env.DB_URL }'),
  ],
  ['db.js:1 has a fixed', { ...knexProject(), 'db.js': "new Pool('postgres://real.invalid/x')" }],
  ['prisma/schema.prisma:3 has a fixed', prismaProject('"postgresql://real.invalid/x"')],
  ['other than PostgreSQL or MySQL', { ...prismaProject(undefined, 'sqlite'), '.env': 'A=postgres://x' }],
  ['base.py:2 has a fixed', djangoProject("{'default': {'HOST': 'real.invalid', 'PORT': os.getenv('DB_PORT')}}")],
  ['cannot tell which database', djangoProject("{'default': {'NAME': BASE_DIR / 'db.sqlite3'}}")],
  ['takes precedence over DATABASE_URL', railsProject('  <<: *default\n  url: <%= credentials.url %>\n')],
  ['cannot read config/database.yml:', railsProject('  a: [\n')],
  [
    'env.js:1 lets an env file override',
    { ...knexProject(), 'env.js': "require('dotenv').config({ override: true })" },
  ],
  ["the script 'start'", withStart({ start: 'env-cmd node server.js' })],
  ["the script 'start'", withStart({ start: 'node .', prestart: 'npm run up', up: 'DB_HOST=x knex migrate:latest' })],
  ["the script 'migrate'", packageJson({ scripts: { migrate: 'flyway migrate' }, dependencies: { pg: '8' } })],
  ['found no variable for the address', packageJson({ dependencies: { pg: '8' } })],
])("starts none of the project's programs: %s (%#)", (reason, files) => {
  const { roles, hazards, text } = initialized(files);
  expect(hazards.join()).toContain(reason);
  expect(new Set(Object.values(roles).flatMap(({ command = [] }) => command))).toEqual(new Set(['FILL-IN']));
  expect(text).not.toMatch(/hunter2|real\.invalid/);
});

test.each<Files>([
  knexProject("process.env.DATABASE_URL ||\n 'postgres://localhost/dev'"),
  knexProject("{ host: process.env.H ?? 'localhost', port: Number(process.env.P) }\n// host: 'old'"),
  { ...knexProject("config.main,\n  debug: require('./config').debug"), 'config.js': 'exports.main = process.env.X;' },
  djangoProject("{'default': {\n'HOST': os.environ.get('SQL_HOST', 'db'),\n'PORT': env('SQL_PORT')}}"),
  railsProject('  <<: *default\n  url: <%= ENV.fetch("MAIN") { "mysql2://localhost" } %>\n'),
])('a fallback for a variable is safe (%#)', (files) => {
  const { roles, hazards } = initialized(files);
  expect(hazards).toEqual([]);
  expect(JSON.stringify(roles.migrate?.environment)).toMatch(/urls.db|services.db.host.*services.db.port/);
});
