import { execa } from 'execa';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { canRun } from '../suite/installed.ts';
import { groups } from '../suite/suite.ts';
import { MarkedProject } from './marked-project.ts';

const directory = temporaryStore();
afterAll(directory.remove);
const project = new MarkedProject(directory.path);
const run = execa({ cwd: project.path });
const installMs = 600_000;

describe.runIf(canRun(groups.traps!))('a finding names the lines of', () => {
  beforeAll(async () => {
    const prisma = ['prisma@7', '@prisma/client@7', '@prisma/adapter-pg@7'];
    const builders = ['knex@3', 'drizzle-orm@0.45', 'kysely@0.28', 'sequelize@6', 'typeorm@1'];
    await run`npm install --prefix . --ignore-scripts --no-audit pg@8 postgres@3 ${builders} ${prisma}`;
    await run`npm install --prefix v4 --ignore-scripts --no-audit postgres@4`;
    // Generating a client needs no engine, but would download one.
    const env = { PRISMA_SCHEMA_ENGINE_BINARY: '/usr/bin/true', CHECKPOINT_DISABLE: '1' };
    await run({ env })`${process.execPath} node_modules/.bin/prisma generate`;
  }, installMs);

  test.each([
    ['Knex, Drizzle, Kysely, Sequelize and TypeORM', 'builders.mjs'],
    ['Prisma', 'prisma.mjs'],
    ['postgres.js, also under Drizzle', 'postgres-js.mjs'],
  ])('%s', async (_, file) => project.expectLines(await project.race([process.execPath, file]), file));
});

describe.runIf(canRun(groups.traps!) && canRun(groups['mysql-isolation']!))('in a virtual environment', () => {
  beforeAll(async () => {
    await run`python3 -m venv env`;
    await run`env/bin/pip install sqlalchemy[asyncio]==2.* psycopg2-binary psycopg[binary] asyncpg pymysql`;
  }, installMs);

  test('a finding names the lines of SQLAlchemy', async () => {
    project.expectLines(await project.race(['env/bin/python', 'sqlalchemy_app.py'], ['mysql']), 'sqlalchemy_app.py');
  });
});
