import { expect, test } from 'vitest';
import { djangoProject, initialized, knexProject, packageJson, prismaProject, railsProject } from './projects.ts';

const url = { DATABASE_URL: '{{urls.db}}' };

test('Knex, with Redis and a worker', async () => {
  const { name, roles, guesses, hazards, text } = await initialized({
    ...knexProject(),
    ...packageJson({ scripts: { start: 'node server.js', worker: 'node worker.js', 'worker:dev': 'nodemon' } }),
    'compose.yaml': 'services:\n  cache:\n    image: docker.io/library/redis:7-alpine\n',
    'server.js': 'const { HTTP_PORT } = process.env;\nconnect(process.env.REDIS_URL);',
  });
  const environment = { ...url, REDIS_URL: '{{urls.redis}}' };
  const dependsOn = ['db', 'redis', 'migrate'];
  expect({ name, hazards }).toEqual({ name: 'tickets', hazards: [] });
  expect(roles).toEqual({
    db: { service: 'postgres', database: 'faultline_test' },
    redis: { service: 'redis' },
    migrate: {
      once: true,
      dependsOn: ['db', 'redis'],
      command: ['npx', '--no', '--', 'knex', 'migrate:latest'],
      environment,
    },
    app: {
      count: 2,
      dependsOn,
      command: ['npm', 'start'],
      environment: { ...environment, HTTP_PORT: '{{clientPort}}' },
    },
    worker: { ports: 0, dependsOn, command: ['npm', 'run', 'worker'], environment },
  });
  expect(guesses).toContainEqual({ what: 'redis: redis', from: 'compose.yaml' });
  expect(text).toContain('select show_id, seat from bookings group by show_id, seat having count(*) > 1');
});

test.each([
  ['create table seats ()', ['npm', 'run', 'seed']],
  ['insert into seats values (1)', undefined],
])('a seed script is the migration only if it creates tables (%s)', async (statement, command) => {
  const { roles } = await initialized({
    ...packageJson({ scripts: { start: 'node server.js', seed: 'node db/run.js' }, dependencies: { pg: '8' } }),
    'db/run.js': "require('./seed.js');",
    'db/seed.js': `assert(process.env.PGDATABASE); new Pool().query('${statement}');`,
  });
  expect(roles.migrate?.command).toEqual(command);
  expect(roles.app?.environment).toMatchObject({ PGPASSWORD: '{{services.db.password}}' });
});

test('Prisma, with pnpm', async () => {
  const { roles, text } = await initialized({
    ...prismaProject(),
    'pnpm-lock.yaml': '',
    'prisma/migrations/1/migration.sql': '',
  });
  expect(roles.migrate).toMatchObject({
    command: ['pnpm', 'exec', 'prisma', 'migrate', 'deploy'],
    environment: { ...url, UNPOOLED: '{{urls.db}}' },
  });
  expect(text).toContain('select "showId", seat from "Booking"');
});

test('Prisma 7, without migrations', async () => {
  const { roles } = await initialized({
    ...packageJson({ packageManager: 'yarn@4.1.0' }),
    'prisma/schema.prisma': 'datasource db {\n  provider = "mysql"\n}',
    'prisma.config.ts': "export default defineConfig({ datasource: { url: env('MAIN') } });",
  });
  expect(roles).toMatchObject({
    db: { service: 'mysql', database: 'faultline_test' },
    migrate: { command: ['yarn', 'run', 'prisma', 'db', 'push'], environment: { MAIN: '{{urls.db}}' } },
  });
});

test.each([
  [{}, 'push'],
  [{ 'sql/0000_first.sql': '' }, 'migrate'],
])('Drizzle, with the files %j', async (files, action) => {
  const { roles, text } = await initialized({
    ...packageJson(),
    ...files,
    'drizzle.config.ts': `import { url } from './src/env.js';
      export default { dialect: 'postgresql', out: './sql', casing: 'snake_case', dbCredentials: { url } };`,
    'src/env.ts': 'export const url = process.env.POSTGRES_URL;',
    'src/schema.ts': "pgTable('user', { id: serial(), teamId: integer(), mail: varchar('email', { length: 9 }) });",
  });
  expect(roles.migrate?.command?.slice(-2)).toEqual(['drizzle-kit', action]);
  expect(roles.migrate?.environment).toEqual({ POSTGRES_URL: '{{urls.db}}' });
  expect(text).toContain('select team_id, email from "user"');
});

test('a migration script and plain SQL', async () => {
  const { roles, text } = await initialized({
    ...packageJson({ main: 'app.js', scripts: { migrate: 'node ./migrate.js' }, dependencies: { pg: '8' } }),
    'app.js': '',
    'migrate.js': 'new Client({ connectionString: process.env.DATABASE_URL });',
    'schema.sql': 'CREATE TABLE IF NOT EXISTS Seats (id int, price numeric(9, 2), hall text, PRIMARY KEY (id));',
  });
  expect(roles).toMatchObject({
    migrate: { command: ['npm', 'run', 'migrate'] },
    app: { command: ['node', 'app.js'] },
  });
  expect(text).toContain('select price, hall from seats');
});

test('Django', async () => {
  const { roles, text } = await initialized({
    ...djangoProject("{'default': dj_database_url.config(default='postgres://localhost/dev')}"),
    'uv.lock': '',
    'site1/celery.py': '',
  });
  const python = ['uv', 'run', 'python'];
  expect(roles).toMatchObject({
    db: { service: 'postgres', database: 'faultline_test' },
    migrate: { command: [...python, 'manage.py', 'migrate', '--noinput'] },
    app: { environment: { ...url, DJANGO_SETTINGS_MODULE: 'site1.settings.dev' } },
    worker: { command: [...python, '-m', 'celery', '-A', 'site1', 'worker'] },
  });
  expect(text).toContain('select show_id, seat from seats_booking');
});

test('Rails, with several databases', async () => {
  const { roles, text } = await initialized(railsProject('  primary: { <<: *default }\n  queue: { <<: *default }\n'));
  expect(roles).toMatchObject({
    db: { service: 'mysql', database: 'faultline_test' },
    migrate: { command: ['bin/rails', 'db:prepare'] },
    worker: { command: ['bundle', 'exec', 'sidekiq'] },
  });
  expect(roles.migrate?.environment).toMatchObject({
    RAILS_ENV: 'development',
    DATABASE_URL: expect.stringMatching(/^mysql2:.*@\{\{services.db.host}}.*database}}$/),
    QUEUE_DATABASE_URL: expect.stringMatching(/^mysql2:.*@\{\{services.db.host}}.*database}}_queue$/),
  });
  expect(text).toContain('select `key` from orders');
});

test('the name of a variable is enough to guess a service', async () => {
  const { roles } = await initialized({ 'main.go': 'os.Getenv("REDIS_ADDR")' });
  expect(roles.redis).toEqual({ service: 'redis' });
  expect(roles.app?.environment?.REDIS_ADDR).toBe('{{services.redis.host}}:{{services.redis.port}}');
});

test('an empty directory gets placeholders, and no active invariant', async () => {
  const written = await initialized({});
  expect(written).toMatchObject({
    roles: { app: { command: ['FILL-IN'] } },
    requests: { placeholder: { path: '/YOUR/ROUTE' } },
  });
  expect(written).not.toHaveProperty('invariants');
  expect(written.missing.join()).toContain('the command that starts the application');
});

test.each(["use_env_variable: 'DATABASE_URL'", "host: 'db.example.com', database: 'shop'"])(
  'Sequelize with %s',
  async (connection) => {
    const command = ['npx', '--no', '--', 'sequelize-cli', 'db:migrate'];
    const { roles, text } = await initialized({
      ...packageJson({ scripts: { start: 'node server.js' }, devDependencies: { 'sequelize-cli': '6' } }),
      '.sequelizerc': "module.exports = { config: path.resolve('db', 'config.js') };",
      'db/config.js': `module.exports = { development: { dialect: 'postgres', ${connection} } };`,
      'db/migrations/1.js': "query.createTable('uses', { coupon_id: { allowNull: false, type: INTEGER } });",
    });
    expect(roles).toMatchObject({ db: { service: 'postgres' }, migrate: { command, environment: url } });
    expect(text).toContain('select coupon_id from uses');
  },
);

test.each<[object, string, string | undefined]>([
  [{ scripts: { dev: 'vite' } }, 'artisan', undefined],
  [{ scripts: { start: 'node bundle.js' } }, 'go.mod', undefined],
  [{ scripts: { start: 'node bundle.js' } }, 'backend/manage.py', undefined],
  [{ scripts: { dev: 'run-p css js', css: 'tailwindcss -w', js: 'node esbuild.config.js' } }, 'README', undefined],
  [{ scripts: { start: 'webpack serve', dev: 'tsc && node out/api.js' } }, 'README', 'app: npm run dev'],
  [{ scripts: { dev: 'vite dev' }, devDependencies: { '@sveltejs/kit': '2' } }, 'README', 'app: npm run dev'],
  [{ dependencies: { express: '5' } }, 'requirements.txt', 'app: npm start'],
])('an asset script is not the application: %j beside %s', async (content, file, app) => {
  const { guesses } = await initialized({ ...packageJson(content), [file]: '' });
  expect(guesses.find(({ what }) => what.startsWith('app:'))?.what).toBe(app);
});

test.each([
  [{ Procfile: 'web: npm start\r\nworker: node jobs/main.js --all\r\n' }, ['node', 'jobs/main.js', '--all']],
  [{ Procfile: 'worker: DATABASE_URL=$OTHER node jobs.js' }, undefined],
  [{ 'worker.js': '' }, ['node', 'worker.js']],
  [{ 'worker.js': '', 'server.js': "import './worker.js';" }, undefined],
  [packageJson({ scripts: { start: 'node server.js', tasks: 'graphile-worker -j 4' } }), ['npm', 'run', 'tasks']],
])('the worker of %j', async (files, command) => {
  const { roles } = await initialized({ ...knexProject(), ...files });
  expect(roles.worker?.command).toEqual(command);
});

test('a flag is not taken for the name of a database', async () => {
  const { roles } = await initialized({ ...knexProject(), '.env.example': 'ALLOW_RESET_DATABASE=0' });
  expect(roles.migrate!.environment).toEqual(url);
});

test.each([
  ['nest start', 'node dist/main', 'start:prod'],
  ['node --watch main.js', 'node main.js', 'start:prod'],
  ['node main.js', 'node dist/main', 'start'],
  ['nest start', undefined, 'start'],
  ['nest start', 'NODE_ENV=live node dist/main', 'start'],
  ['nest start', 'node --env-file=.env.production dist/main', 'start'],
])('with the scripts %j and %j, the application runs %s', async (start, production, script) => {
  const scripts = { start, 'start:prod': production };
  const { roles } = await initialized({ ...knexProject(), ...packageJson({ scripts }) });
  expect(roles.app?.command?.at(-1)).toBe(script);
});

test.each([
  ["'api/v1'", 'api/v1'],
  ["'api', { exclude: ['hooks'] }", undefined],
])("NestJS's global prefix %s", async (given, prefix) => {
  const { roles } = await initialized({ ...knexProject(), 'src/main.ts': `app.setGlobalPrefix(${given});` });
  expect(roles.app?.environment?.FAULTLINE_PATH_PREFIX).toBe(prefix);
});
