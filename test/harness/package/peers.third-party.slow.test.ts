import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { exitCodes } from '../../../harness/support/exit-codes.ts';
import { start, temporaryStore } from '../../support/command-line.ts';
import { QueueServer } from '../../support/queue-server.ts';
import { needs } from '../../system-under-test/plug-in/need-program.ts';
import { pack } from './tarball.ts';

const project = temporaryStore();
const script = join(project.path, 'node_modules/faultline/harness/cli/faultline.js');
const simulate = 'simulate --system raft-kv --workload set --time-limit 3s --seeds 1..3'
  .split(' ')
  .concat('--store', join(project.path, 'store'));

const installed = (...args: string[]) => start(args, { script });
const install = (...packages: string[]) =>
  execa('npm', ['install', '--ignore-scripts', '--no-audit', '--prefer-offline', ...packages], { cwd: project.path });

beforeAll(async () => {
  pack(project.path);
  const dependencies = { bullmq: '5.81.6', ioredis: '5.11.1' };
  writeFileSync(join(project.path, 'package.json'), JSON.stringify({ dependencies }));
  await install(...globSync(join(project.path, '*.tgz')));
}, 600_000);
afterAll(project.remove);

test('beside BullMQ 5 and ioredis 5, a command without a queue does not mention them', async () => {
  const { code, stderr } = await installed(...simulate).ended;
  expect(code, stderr).toBe(exitCodes.pass);
  expect(stderr).not.toMatch(/bullmq|ioredis/);
});

test('a queue works with them, and both sides warn', async (context) => {
  needs('redis-server')(context);
  await using server = await QueueServer.start();
  const worker = installed('worker', '--queue', server.url, '--jobs', '1');
  context.onTestFinished(() => void worker.child.kill('SIGKILL'));
  await worker.said('is ready');
  const submitter = await installed(...simulate, '--queue', server.url).ended;
  worker.child.kill();
  expect(submitter.code, submitter.stderr).toBe(exitCodes.pass);
  for (const { stderr } of [submitter, await worker.ended]) {
    expect(stderr).toMatch(/tested with bullmq \S+, found 5\.81\.6; .*npm install/);
    expect(stderr).toMatch(/tested with ioredis \S+, found 5\.11\.1; .*npm install/);
  }
});

test('a queue refuses ioredis 4', async (context) => {
  needs('redis-server')(context);
  await using server = await QueueServer.start();
  await install('ioredis@4.28.5');
  const { code, stderr } = await installed('worker', '--queue', server.url).ended;
  expect(stderr).toMatch(/ioredis is too old: expected \S+, found 4\.28\.5; run npm install/);
  expect(code).toBe(exitCodes.usage);
});

test('a queue refuses a BullMQ that cannot return a job', async (context) => {
  needs('redis-server')(context);
  await using server = await QueueServer.start();
  await install('bullmq@5.40.5');
  const { code, stderr } = await installed('worker', '--queue', server.url).ended;
  expect(stderr).toMatch(/bullmq is too old: expected 5\.41\.0 or later, found 5\.40\.5; run npm install/);
  expect(code).toBe(exitCodes.usage);
});
