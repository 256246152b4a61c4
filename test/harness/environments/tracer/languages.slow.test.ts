import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { TracedClock } from '../../../../harness/environments/tracer/traced-clock.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { buildClockPrograms } from './clocks/build.ts';
import { canTrace, scratchDirectory, startTraced } from './traced.ts';

const dayMs = 86_400_000;
const script = "process.stdin.on('data', () => console.log([Date.now(), performance.now()].join(' ')))";

test.runIf(canTrace)('jumps and drift reach programs in C, Go and Node.js', async () => {
  // The emulated machine has no compilers.
  const directory = process.env.CLOCK_PROGRAMS ?? scratchDirectory();
  if (process.env.CLOCK_PROGRAMS === undefined) await buildClockPrograms(directory);
  for (const command of [[join(directory, 'c')], [join(directory, 'go')], [process.execPath, '-e', script]]) {
    const clock = new TracedClock(realTime(), 0.5);
    const { ask, kill } = await startTraced(command, directory, clock);
    const read = async () => (await ask('')).split(' ').map(Number) as [number, number];
    for (const days of [0, 2, -2]) {
      await clock.reset();
      await clock.jump(days * dayMs);
      expect(((await read())[0] - Date.now()) / dayMs, command[0]).toBeCloseTo(days, 1);
    }
    await clock.setRate(0.5);
    const startMs = performance.now();
    const [, before] = await read();
    await sleep(200);
    const [, after] = await read();
    // These bounds hold however slow the machine is.
    expect(after - before, command[0]).toBeGreaterThan(95);
    expect(after - before, command[0]).toBeLessThan((performance.now() - startMs) / 2 + 5);
    await kill();
  }
});
