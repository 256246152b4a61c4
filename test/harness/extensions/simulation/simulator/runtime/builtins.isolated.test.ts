import { execFile } from 'node:child_process';
import crypto from 'node:crypto';
import { createSocket } from 'node:dgram';
import { channel } from 'node:diagnostics_channel';
import { EventEmitter } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { exitMessage } from '../../../../../../harness/environments/cluster/node-log.ts';
import { Lifecycle } from '../../../../../../harness/extensions/simulation/simulator/runtime/builtins/lifecycle.ts';
import { restoreSharedObjectsAfter } from '../../../../../../harness/extensions/simulation/simulator/runtime/builtins/shared-objects.ts';
import { simulated } from './in-process.ts';

const quiet = () => undefined;

test('random values depend on the seed and the process only', async () => {
  const draw = () => [
    Math.random(),
    crypto.randomBytes(9).toString('hex'),
    crypto.randomInt(2 ** 40),
    crypto.randomUUID(),
    crypto.webcrypto.randomUUID(),
    crypto.getRandomValues(new Uint32Array(2)).join(),
    crypto.generateKeySync('aes', { length: 128 }).export().toString('hex'),
    crypto.generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' }).x,
  ];
  const drawsOf = (seed: number) =>
    simulated(async ({ runtime, within }) => [...draw(), ...(await within(runtime.spawn('n1', 1, quiet), draw))], {
      seed,
    });
  const first = await drawsOf(1);
  expect(await drawsOf(1)).toEqual(first);
  expect(new Set([...first, ...(await drawsOf(2)), ...draw(), ...draw()]).size).toBe(3 * first.length);
});

test.each<[string, () => unknown]>([
  ['child_process.execFile', () => execFile('true')],
  ['worker_threads.Worker', () => new Worker('', { eval: true })],
  ['dgram.createSocket', () => createSocket('udp4')],
  ['Atomics.wait', () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)],
])('%s is refused, even if the error is caught', async (api, use) => {
  await expect(simulated(() => (async () => use())().catch(quiet))).rejects.toThrow(`(${api}) at test`);
});

test('what a node changes or subscribes to ends with it', async () => {
  const before = [Error.stackTraceLimit, EventEmitter.defaultMaxListeners, EventEmitter.prototype.off];
  const shared = channel('shared');
  const received = [] as unknown[];
  await simulated(async ({ runtime, within }) => {
    const node = runtime.spawn('n1', 1, quiet);
    restoreSharedObjectsAfter(node);
    await within(node, () => {
      Error.stackTraceLimit = EventEmitter.defaultMaxListeners = 3;
      Object.assign(EventEmitter.prototype, { off: quiet });
      Object.assign(String.prototype, { added: quiet });
      shared.subscribe((message) => received.push(message));
      shared.publish('of the node');
    });
    shared.publish('of a client');
  });
  expect([Error.stackTraceLimit, EventEmitter.defaultMaxListeners, EventEmitter.prototype.off]).toEqual(before);
  expect(['added' in String.prototype, shared.hasSubscribers, received]).toEqual([false, false, ['of the node']]);
});

test('a crash is logged as Node logs it, without the frames of the runtime', async () => {
  let log = '';
  await simulated(async ({ runtime, sleep }) => {
    const node = runtime.spawn('n1', 1, (text) => (log += text));
    node.hooks = new Lifecycle(node, []);
    node.loop.io(() => {
      throw Object.assign(new RangeError('broken'), { code: 'E_BROKEN' });
    });
    await sleep(1);
  });
  expect(exitMessage(log)).toBe('RangeError: broken');
  expect(log).toMatch(/ \{\n {2}code: 'E_BROKEN'\n\}\n\nNode\.js v/);
  expect(log).not.toContain('simulated/runtime');
});
