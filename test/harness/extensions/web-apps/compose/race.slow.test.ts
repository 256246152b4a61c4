import { randomBytes } from 'node:crypto';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { findCompose } from '../../../../../harness/config/compose-command.ts';
import { baseImage } from '../../../../../harness/environments/engine/base-image.ts';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';
import { needs } from '../../../../system-under-test/plug-in/need-program.ts';
import { engineFor } from '../../../environments/engine/need-engine.ts';

/** The image gets this machine's Redis with its libraries and loader, so the test needs no registry. */
const copyRedis = `mkdir redis; program=$(command -v redis-server)
  cp -L $program $(ldd $program | grep -o '/[^ ]*') redis; cp redis/ld-* redis/loader`;
const redis = ['/redis/loader', '--library-path', '/redis', '/redis/redis-server', '--protected-mode', 'no'];

const race = (route: string, ...names: string[]) => ({
  within: '100ms',
  concurrent: names.map((name) => ({ method: 'POST', path: `/${route}/${name}` })),
});

test('races are explored in a Compose project, also after a kill', { timeout: 600_000 }, async (context) => {
  const engine = await engineFor(context);
  needs('redis-server')(context);
  if (process.platform !== 'linux') context.skip('it copies a Linux program into an image');
  try {
    findCompose();
  } catch (error) {
    if (process.env.CI !== undefined) throw error;
    context.skip((error as Error).message);
  }
  const { path, remove } = temporaryStore();
  context.onTestFinished(remove);
  const image = `faultline-test-seats-${randomBytes(4).toString('hex')}`;
  cpSync(join(import.meta.dirname, 'seats'), path, { recursive: true });
  writeFileSync(join(path, 'Dockerfile'), `FROM ${await baseImage(engine, () => undefined)}\nCOPY . /`);
  await execa('sh', ['-ec', `${copyRedis}; docker build -t ${image} .`], { cwd: path });
  context.onTestFinished(() => engine.getImage(image).remove({ force: true }));

  const app = { image, entrypoint: ['node', '/server.mjs'], ports: ['127.0.0.1::8000'], restart: 'on-failure' };
  const services = {
    db: { image, entrypoint: redis, ports: ['127.0.0.1::6379'] },
    app: { ...app, depends_on: ['db'], deploy: { replicas: 2 } },
  };
  const system = {
    name: 'seats',
    summary: 'a test',
    compose: { file: 'compose.yaml' },
    clientsUse: 'app',
    roles: { db: { service: 'redis' }, app: { dependsOn: ['db'], command: ['node', 'server.mjs'] } },
    races: { racy: race('racy', 'ann', 'bob'), fixed: race('fixed', 'ann', 'bob'), split: race('split', 'ann') },
  };
  writeFileSync(join(path, 'compose.yaml'), JSON.stringify({ services }));
  writeFileSync(join(path, 'system.yaml'), JSON.stringify(system));
  const { stdout, stderr } = await faultline(
    ...['race', '--system', join(path, 'system.yaml'), '--environment', 'compose', '--nemesis', 'kill'],
    ...['--store', join(path, 'store'), '--json'],
  );
  const verdicts = stdout.match(/.+/g)?.map((line) => JSON.parse(line).verdict);
  expect(verdicts, stdout + stderr).toEqual(['violation', 'pass', 'violation']);
  expect(stdout).toMatch(/"notRaced":\["any files[^"]*, which cannot be observed here"]/);
});
