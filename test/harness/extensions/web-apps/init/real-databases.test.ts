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
    DATABASE_URL: '{{urls.db}}',
    DIRECT_URL: '{{urls.db}}',
    REPORTS: '{{urls.db}}',
    DB_HOST: '{{services.db.host}}',
    PGHOST: '{{services.db.host}}',
    READ_DB_PORT: '{{services.db.port}}',
    DB_NAME: '{{services.db.database}}',
    PGPASSWORD: '{{services.db.password}}',
    PGPORT: '{{services.db.port}}',
    PGUSER: '{{services.db.user}}',
    PGDATABASE: '{{services.db.database}}',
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

test.each<[string, Files]>([
  ["the script 'start' in package.json calls docker", withStart({ start: 'docker compose up' })],
  ['calls docker-compose', withStart({ start: 'node .', prestart: 'npm run up', up: 'docker-compose up -d' })],
  ['calls pm2', withStart({ start: 'pm2 start server.js' })],
  ["the script 'migrate'", packageJson({ scripts: { migrate: 'ssh build migrate' }, dependencies: { pg: '8' } })],
])("starts none of the project's programs: %s", async (reason, files) => {
  const { roles, hazards } = await initialized(files);
  expect(hazards.join()).toContain(reason);
  expect(new Set(Object.values(roles).flatMap(({ command = [] }) => command))).toEqual(new Set(['FILL-IN']));
});

test.each<Files>([
  withServer('new pg.Pool(secrets.load());'),
  withServer(`${pool}\nawait import('node:sqlite');`),
  knexProject("'postgres://u:hunter2@real.invalid/x'"),
  prismaProject('"postgresql://real.invalid/x"'),
  railsProject('  <<: *default\n  url: <%= credentials.url %>\n'),
  withStart({ start: 'env-cmd -f .env.docker node docker/server.js' }),
])('what the guard can watch is left to it (%#)', async (files) => {
  const { text } = await initialized(files);
  expect(text).toMatch(/^guard: true /m);
  expect(text).not.toMatch(/UNSAFE|FILL-IN|hunter2|real\.invalid/);
});

test.each<[string, Files]>([
  ['PGHOST', withServer('new pg.Pool();')],
  ['PGPORT', withServer("const names = ['PGHOST', 'PGPORT'];")],
  ['MAIN', withServer('const settings = {\n  connectionString: process.env.MAIN,\n};\nnew pg.Pool(settings);')],
  ['DB_PORT', withSettings(`main = {'NAME': os.getenv('DB_NAME'), ${address}}\nDATABASES = {'default': main}`)],
  ['WHERE', withSettings("main = {'HOST': os.getenv('WHERE')}\nDATABASES = {'default': main}")],
  ['OWN', djangoProject("{'default': env.db('OWN', default='sqlite:///db.sqlite3')}")],
])('the variable %s of a connection is set', async (name, files) => {
  const { roles } = await initialized(files);
  expect(roles.app?.environment?.[name]).toMatch(/^\{\{(urls|services)\.db/);
});

test('a variable that only mentions a database is left alone', async () => {
  const others = 'WIPE_DATABASE= GEOIP_DB=a.mmdb USE_POSTGRES_DB= DB_SERVER_TIMEOUT=5 PRINT_DB_URL=false'.split(' ');
  const parts = ['DATABASE_URL=', 'POSTGRES_DB=', 'SHOP_DB_NAME=', 'DB_PASSWORD=1', 'REDIS_URL=', 'REDIS_DB=1'];
  const { roles } = await initialized({ ...knexProject(), '.env': [...others, ...parts].join('\n') });
  const names = Object.keys(roles.migrate!.environment!).filter((name) => !name.startsWith('PG'));
  expect(names).toEqual(parts.map((line) => line.split('=')[0]));
});

test.each<Files>([
  knexProject("process.env.DATABASE_URL ||\n 'postgres://localhost/dev'"),
  knexProject("{ host: process.env.H ?? 'localhost', port: Number(process.env.P) }\n// host: 'old'"),
  { ...knexProject("config.main,\n  debug: require('./config').debug"), 'config.js': 'exports.main = process.env.X;' },
  djangoProject("{'default': {\n'HOST': os.environ.get('SQL_HOST', 'db'),\n'PORT': env('SQL_PORT')}}"),
  railsProject('  <<: *default\n  url: <%= ENV.fetch("MAIN") { "mysql2://localhost" } %>\n'),
])('a variable with a fallback is set (%#)', async (files) => {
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
    const scripts = { start, api: 'docker run shop' };
    const { hazards } = await initialized({ ...knexProject(), ...packageJson({ scripts }) });
    expect(hazards.join()).toContain("the script 'start' in package.json calls docker");
  },
);
