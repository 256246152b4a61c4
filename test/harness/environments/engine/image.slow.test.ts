import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { buildImage, ensureImage } from '../../../../harness/environments/engine/image.ts';
import { engineFor } from './need-engine.ts';

/** Without a registry, the first build must bootstrap a base image from packages. */
const timeout = 300_000;
const silently = () => undefined;

test('the image contains the current sources, and is under 250 MB', { timeout }, async (context) => {
  const docker = await engineFor(context);
  const tag = await ensureImage(docker, silently);
  const { Size, Config } = await docker.getImage(tag).inspect();
  expect(tag).toBe(`faultline-node:${Config.Labels['faultline.sources']}`);
  expect(Size).toBeLessThan(250e6);
});

test('an existing image is not rebuilt', { timeout }, async (context) => {
  const docker = await engineFor(context);
  const tag = await ensureImage(docker, silently);
  const messages: string[] = [];
  expect(await ensureImage(docker, (line) => messages.push(line))).toBe(tag);
  expect(messages).toEqual([]);
});

test('a node starts in the image, as a non-root user', { timeout }, async (context) => {
  const docker = await engineFor(context);
  expect(await output(docker, ['--print', 'process.getuid()'])).toBe('1000\n');
  const node = ['--id=n1', '--members=n1', '--cluster=test', '--data=/data', '--exit-with-stdin'];
  const said = await output(docker, ['system-under-test/reference/raft-kv/main.ts', ...node]);
  expect(JSON.parse(said)).toMatchObject({ event: 'listening' });
});

test('the image contains the fault injection tools', { timeout }, async (context) => {
  const docker = await engineFor(context);
  const tried = `
    const run = (file, args, env) => console.log(child_process.execFileSync(file, args, { env, encoding: 'utf8' }).trim());
    run('/usr/sbin/iptables', ['--version']);
    run('/usr/sbin/tc', ['-Version']);
    const [LD_PRELOAD] = fs.globSync('/usr/lib/*/faketime/libfaketimeMT.so.1');
    run('/usr/bin/date', ['+%Y'], { LD_PRELOAD, FAKETIME: '@2001-02-03 04:05:06' });`;
  expect(await output(docker, ['--eval', tried])).toMatch(/^iptables v.+\ntc utility.+\n2001\n$/);
});

test('an unavailable base image gives a one-line error', { timeout }, async (context) => {
  const docker = await engineFor(context);
  await expect(buildImage(docker, silently, { base: 'registry.invalid/none' })).rejects.toThrow(
    /^cannot build the image on registry\.invalid\/none: .+$/,
  );
});

/** Runs Node in a new container with empty stdin, and returns its output. */
async function output(docker: Docker, args: string[]): Promise<string> {
  const stdout = new PassThrough();
  const image = await ensureImage(docker, silently);
  const [, container] = await docker.run(image, args, [stdout, new PassThrough().resume()], { Tty: false });
  await container.remove();
  return text(stdout.end());
}
