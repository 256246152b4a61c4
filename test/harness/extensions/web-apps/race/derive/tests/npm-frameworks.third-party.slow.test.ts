import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, test } from 'vitest';
import { root } from '../../../../../../../harness/support/installation.ts';
import { frameworksProject } from './frameworks-project.ts';

const { directory, run, expectReports } = frameworksProject();

describe('with packages from npm', () => {
  beforeAll(async () => {
    const nest = '@nestjs/core@11 @nestjs/common@11 @nestjs/platform-express@11';
    await run(
      `npm install --prefix . --ignore-scripts --no-audit supertest@7 express@5 fastify@5 hono@4 jest@30 mocha@11 ${nest}`,
    );
  }, 600_000);

  const names = ['supertest', 'nest', 'fastify', 'hono'];
  const inModule = "import * as hono from 'hono'; import clients from './clients.cjs';";
  const inScript = "const hono = require('hono'), clients = require('./clients.cjs');";
  test.each([
    ['node --test', 'a.test.mjs', `${inModule} import { it } from 'node:test';`],
    ['npx mocha --timeout 0', 'b.test.cjs', inScript],
    ['node --experimental-vm-modules node_modules/jest/bin/jest.js --testTimeout 60000', 'c.test.js', inScript],
    [`"${root}/node_modules/.bin/vitest" run --globals --testTimeout 0`, 'd.test.mjs', inModule],
  ])('each client is recorded by %s', async (runner, file, imports) => {
    const tests = names.map((name) => `it('${name}', () => clients.${name}(hono));`);
    writeFileSync(join(directory.path, file), [imports, ...tests].join('\n'));
    await expectReports(
      `${runner} ${file}`,
      names.map((name) => `${file} > ${name}`),
    );
  });
});
