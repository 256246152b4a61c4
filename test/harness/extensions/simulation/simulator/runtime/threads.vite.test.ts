import { once } from 'node:events';
import { expect, test } from 'vitest';
import { simulated } from './in-process.ts';
import { inNode } from './run-program.ts';

test.each(['thread', 'process'] as const)('the faults of a node apply to its child %s', async (kind) => {
  await simulated(async ({ runtime, within, sleep }) => {
    const node = runtime.spawn('n1', 1, () => undefined);
    const child = node.spawn('process').spawn(kind);
    const startMs = Date.now();
    const times = [] as number[];
    await within(child, () => setInterval(() => times.push(Date.now() - startMs), 10));
    await sleep(15);
    node.pause();
    await sleep(100);
    node.clock.jump(1000);
    node.resume();
    await sleep(5);
    node.exit('SIGKILL');
    await sleep(100);
    expect(times).toEqual([10, 1115]);
  });
});

test('a client can use a MessageChannel', async () => {
  const received = await simulated(() => {
    const { port1, port2 } = new MessageChannel();
    port1.postMessage({ text: 'hello' });
    return once(port2, 'message');
  });
  expect(received).toEqual([{ text: 'hello' }]);
});

test.each([
  ['Atomics.wait(cells, 0, 0)', 'does not respond at once (Atomics.wait)'],
  ['Atomics.wait(cells, 0, 0, 50)', 'does not respond at once (Atomics.wait)'],
  ['queueMicrotask(() => Atomics.wait(cells, 0, 0))', 'among promise callbacks (Atomics.wait)'],
  ['(async () => await 1)(); Atomics.wait(cells, 0, 0)', 'among promise callbacks (Atomics.wait)'],
  ['while (Atomics.load(cells, 0) === 0);', 'polls another thread in a loop (Atomics.load)'],
  ['process.dlopen({}, "/addon.node")', 'addon'],
  ['process._debugEnd()', '(process._debugEnd)'],
  ['require("child_process").fork("a", { detached: true })', 'the option detached'],
  ['require("child_process").fork("a", { execArgv: ["--prof"] })', '--prof'],
  ['require("child_process").fork("a").send(1, new (require("net").Socket)())', 'sends a socket'],
])('%s in a worker thread is refused', async (code, message) => {
  const run = inNode((process) => {
    const { Worker } = process.getBuiltinModule('worker_threads');
    const source = `const cells = require('worker_threads').workerData; ${code}`;
    const worker = new Worker(source, { eval: true, workerData: new Int32Array(new SharedArrayBuffer(4)) });
    return once(worker, 'exit').catch(() => undefined);
  });
  await expect(run).rejects.toThrow(message);
});
