import { setTimeout as sleep } from 'node:timers/promises';

async function run(seconds, wait) {
  const startMs = performance.now();
  await wait(1000 * seconds);
  process.stdout.write(`${seconds}:${(performance.now() - startMs) / 1000}\n`);
}

const cell = new Int32Array(new SharedArrayBuffer(4));
await Promise.all([
  run(3, (ms) => Atomics.waitAsync(cell, 0, 0, ms).value),
  run(9, (ms) => new Promise((resolve) => setInterval(resolve, ms))),
  run(15, sleep),
  sleep(3_600_000),
]);
