import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { faultline, launcher, temporaryStore } from '../../support/command-line.ts';

const place = temporaryStore();
afterAll(() => place.remove());

/** A config whose workload checks that generated ids are unique. Its systems generate them modulo `distinct`. */
const config = `
import { defineConfig, defineSystem, defineWorkload, generators } from 'faultline';
import { uniqueIds } from 'faultline/checkers';

setInterval(() => undefined, 1000); // like a client that retries indefinitely
let last = 0;
const ids = (name: string, distinct: number) =>
  defineSystem({
    name,
    start: () => [process.execPath, '-e', 'setInterval(() => {}, 1000)'],
    connect: () => undefined,
    operations: {},
    ownOperations: { generate: () => ++last % distinct },
  });
const draws = defineWorkload({
  name: 'draws',
  summary: 'identifiers, all of them different',
  operations: ['generate'],
  load: () => generators.each(() => ({ f: 'generate' })),
  checkers: () => [uniqueIds()],
});

export default defineConfig({
  systems: [ids('good', 1e9), ids('bad', 20)],
  workloads: [draws],
  campaign: { workloads: 'draws', nemeses: 'none', nodes: 1, rate: 100, timeLimit: '1s' },
});
`;

test('a campaign runs user-defined systems with a user-defined workload', async () => {
  writeFileSync(join(place.path, 'faultline.config.ts'), config);
  const args = ['campaign', '--json'];
  const ended = await promisify(execFile)(process.execPath, [launcher, ...args], {
    cwd: place.path,
  }).catch((error: { stdout: string; stderr: string; code: number }) => error);
  const runs = ended.stdout.trim().split('\n').slice(0, -1);
  expect(runs, ended.stderr).toHaveLength(2);
  const verdicts = runs.map((line) => JSON.parse(line)).map(({ system, verdict }) => [system, verdict]);
  expect(Object.fromEntries(verdicts)).toEqual({ good: 'pass', bad: 'violation' });
  expect(ended).toHaveProperty('code', 1);
});

test('system check accepts own operations, and tries those of a workload', async () => {
  const file = join(place.path, 'audits.config.ts');
  writeFileSync(
    file,
    config
      .replace('ownOperations: {', "ownOperations: { draw: () => 1, audit() { throw new Error('no such table'); },")
      .replace(
        'workloads: [draws]',
        `workloads: [
          { ...draws, name: 'drawn', operations: ['draw'], load: () => generators.each(() => ({ f: 'draw' })) },
          { ...draws, name: 'audited', final: () => generators.list([{ f: 'audit' }]) },
        ]`,
      )
      .replace(/campaign: .*/, ''),
  );
  const check = (...more: string[]) => faultline('system', 'check', 'good', '--config', file, ...more);
  const [plain, drawn, audited] = await Promise.all([
    check(),
    check('--workload', 'drawn'),
    check('--workload', 'audited'),
  ]);
  expect(plain).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('not checked without --workload: draw, audit'),
  });
  expect(drawn).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('ok  the operations of workload drawn succeed'),
  });
  expect(audited).toMatchObject({ code: 1, stdout: expect.stringMatching(/ownOperations.audit: .*no such table/) });
});
