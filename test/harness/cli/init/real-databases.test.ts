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

test('every database variable is overridden or flagged, and no value is copied', async () => {
  const { roles, warnings, guesses, text } = await initialized(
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

const withServer = (code: string): Files => ({
  ...packageJson({ dependencies: { pg: '8' } }),
  '.env.example': 'DATABASE_URL=\n',
  'server.js': `import pg from 'pg';\n${code}`,
});
const pool = 'new pg.Pool({ connectionString: process.env.DATABASE_URL });';
const withSettings = (code: string): Files => ({ ...djangoProject(''), 'site1/settings/base.py': code });
const address = "'HOST': os.getenv('DB_HOST'), 'PORT': os.getenv('DB_PORT')";
const sqlite = "{'ENGINE': 'django.db.backends.sqlite3', 'NAME': BASE_DIR / 'data'}";

test.each<[string, Files]>([
  ['which database the application uses', packageJson()],
  ['which database the application uses', withServer('console.log(process.env.DATABASE_URL);')],
  ['which database server.js', withServer('log(process.env.DATABASE_URL);\nnew pg.Pool(secrets.load());')],
  ['which database server.js:2', withServer('new pg.Pool(isLive ? process.env.DATABASE_URL : local);')],
  ['server.js:2 has a fixed', { ...knexProject(), ...withServer("new pg.Pool({ host: 'real.invalid' });") }],
  ['server.js uses node:sqlite', withServer(`${pool}\nawait import('node:sqlite');`)],
  ['server.js:2 replaces DATABASE_URL', withServer(`process.env.DATABASE_URL = local;\n${pool}`)],
  ['which database server.js', withServer(`import Redis from 'ioredis';\nnew Redis();\n${pool}`)],
  ['knexfile.js:3', knexProject('process.env.CI ? process.env.DATABASE_URL : local')],
  ['knexfile.js:3', knexProject('{ database: process.env.DB_NAME }, production: { connection: process.env.DB_URL }')],
  [
    'base.py:4',
    withSettings(`if LIVE:\n  main = {${address}}\nelse:\n  main = ${sqlite}\nDATABASES = {'default': main}`),
  ],
  ['base.py:1', withSettings(`DATABASES = {'default': ${sqlite}}\nif LIVE:\n  DATABASES['default'] = env.db()`)],
  ['base.py:2', djangoProject(`{'default': {'ENGINE': os.getenv('ENGINE'), ${address}}}`)],
  ['takes from vault.load', djangoProject(`{'default': {${address}, **vault.load()}}`)],
  ['takes from local', djangoProject("{'default': env.db()} if LIVE else local")],
  ['takes precedence', railsProject('  <<: *default\n  url: <%= credentials.url || ENV["DATABASE_URL"] %>\n')],
  ['establish_connection', { ...railsProject('  <<: *default'), 'app/old.rb': 'establish_connection(host: "old")' }],
  ['knexfile.js:3 has a fixed', knexProject("'postgres://u:hunter2@real.invalid/x'")],
  ['knexfile.js:3 has a fixed', knexProject("{ host: 'real.invalid', password: process.env.DB_PASSWORD }")],
  ['knexfile.js:3 has a fixed', knexProject('{ host: process.env.DB_HOST, port: 5432 }')],
  ['cannot determine which database knexfile.js', knexProject('{ database: process.env.DB_NAME }')],
  ['cannot determine which database knexfile.js', knexProject('secrets.load()')],
  ['knexfile.js:3 has a fixed', knexProject("{ database: 'dev' }, production: { connection: process.env.DB_URL }")],
  [
    'cannot determine which database knexfile.js:3',
    knexProject('vault.dev, production: { connection: process.env.DB_URL }'),
  ],
  ['db.js:1 has a fixed', { ...knexProject(), 'db.js': "new Pool('postgres://real.invalid/x')" }],
  ['prisma/schema.prisma:3 has a fixed', prismaProject('"postgresql://real.invalid/x"')],
  ['other than PostgreSQL or MySQL', { ...prismaProject(undefined, 'sqlite'), '.env': 'A=postgres://x' }],
  ['base.py:2 has a fixed', djangoProject("{'default': {'HOST': 'real.invalid', 'PORT': os.getenv('DB_PORT')}}")],
  ['cannot determine which database', djangoProject("{'default': {'NAME': BASE_DIR / 'db.sqlite3'}}")],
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
])("starts none of the project's programs: %s (%#)", async (reason, files) => {
  const { roles, hazards, text } = await initialized(files);
  expect(hazards.join()).toContain(reason);
  expect(new Set(Object.values(roles).flatMap(({ command = [] }) => command))).toEqual(new Set(['FILL-IN']));
  expect(text).not.toMatch(/hunter2|real\.invalid/);
});

test.each<Files>([
  withServer(pool),
  withServer('new pg.Pool();'),
  withServer('const settings = {\n  connectionString: process.env.MAIN,\n};\nnew pg.Pool(settings);'),
  withServer('const { DATABASE_URL } = process.env;\nnew pg.Client(DATABASE_URL);'),
  withServer(`import Redis from 'ioredis';\nnew Redis(process.env.REDIS_URL);\n${pool}`),
  { ...knexProject(), 'db.js': "const config = require('./knexfile');\nrequire('knex')(config);" },
  withSettings(`main = {'NAME': os.getenv('DB_NAME'), ${address}}\nDATABASES = {'default': main}`),
  djangoProject("{'default': env.db(default='sqlite:///db.sqlite3')}"),
])('a connection that is traced to variables is safe (%#)', async (files) => {
  const { roles, hazards } = await initialized(files);
  expect(hazards).toEqual([]);
  expect(roles.app?.command).not.toContain('FILL-IN');
});

test("libpq's variables are set if the code lists them, which proves nothing", async () => {
  const { roles } = await initialized(withServer("const names = ['PGHOST', 'PGPORT'];"));
  expect(roles.app).toMatchObject({
    command: ['FILL-IN'],
    environment: { PGHOST: '{{services.db.host}}', PGPORT: '{{services.db.port}}' },
  });
});

test('a variable that only mentions a database is left alone', async () => {
  const others = 'WIPE_DATABASE= GEOIP_DB=a.mmdb USE_POSTGRES_DB= DB_SERVER_TIMEOUT=5 PRINT_DB_URL=false'.split(' ');
  const parts = ['DATABASE_URL=', 'POSTGRES_DB=', 'SHOP_DB_NAME=', 'DB_PASSWORD=1', 'REDIS_URL=', 'REDIS_DB=1'];
  const { roles } = await initialized({ ...knexProject(), '.env': [...others, ...parts].join('\n') });
  expect(Object.keys(roles.migrate!.environment!)).toEqual(parts.map((line) => line.split('=')[0]));
});

test.each<Files>([
  knexProject("process.env.DATABASE_URL ||\n 'postgres://localhost/dev'"),
  knexProject("{ host: process.env.H ?? 'localhost', port: Number(process.env.P) }\n// host: 'old'"),
  { ...knexProject("config.main,\n  debug: require('./config').debug"), 'config.js': 'exports.main = process.env.X;' },
  djangoProject("{'default': {\n'HOST': os.environ.get('SQL_HOST', 'db'),\n'PORT': env('SQL_PORT')}}"),
  railsProject('  <<: *default\n  url: <%= ENV.fetch("MAIN") { "mysql2://localhost" } %>\n'),
])('a fallback for a variable is safe (%#)', async (files) => {
  const { roles, hazards } = await initialized(files);
  expect(hazards).toEqual([]);
  expect(JSON.stringify(roles.migrate?.environment)).toMatch(/urls.db|services.db.host.*services.db.port/);
});

test.each(['A= \n', 'stray\n', '=x\n', 'export  '])('a database in .env is found after %j', async (before) => {
  const { roles } = await initialized({ ...knexProject(), '.env': `${before}REPORTS='postgres://real.invalid/x'` });
  expect(roles.migrate?.environment).toHaveProperty('REPORTS', '{{urls.db}}');
});

test.each(['concurrently "npm:api"', `sh -c 'yarn "api"|cat'`, 'npm-run-all -p api', 'node --run api'])(
  'an unsafe script is found behind %s',
  async (start) => {
    const scripts = { start, api: 'env-cmd node server.js' };
    const { hazards } = await initialized({ ...knexProject(), ...packageJson({ scripts }) });
    expect(hazards.join()).toContain("the script 'start' in package.json may replace");
  },
);
