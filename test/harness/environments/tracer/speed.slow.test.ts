import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { TracedClock } from '../../../../harness/environments/tracer/traced-clock.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

const source = (name: string) => join(import.meta.dirname, 'timers', name);
const fastClock = (speed: number, originMs = Date.now()) => new TracedClock(realTime(), 0.5, { speed, originMs });

/** The test's threads start in the order of their ends, so a slow machine would have to stall just one of them. */
async function timersOf(command: string[], directory: string, clock: TracedClock) {
  const { ask, kill } = await startTraced(command, directory, clock);
  const lines = [await ask(''), await ask(''), await ask('')];
  await kill();
  return lines.map((line) => line.split(':').map(Number));
}

async function timersInRealTime([program = '', ...args]: string[], cwd: string) {
  const child = execa(program, args, { cwd, reject: false });
  const order = [];
  for await (const line of child) if (order.push(Number.parseInt(line, 10)) === 3) child.kill('SIGKILL');
  return order;
}

describe.runIf(canTrace)('fast clocks', () => {
  // The emulated machine has no compilers.
  test.runIf(process.env.CLOCK_PROGRAMS === undefined)('keep the order of timers, and end no wait early', async () => {
    const cwd = scratchDirectory();
    await execa('cc', ['-pthread', '-o', 'c', source('timers.c')], { cwd });
    await execa('go', ['build', '-o', 'go', source('timers.go')], { cwd });
    await execa('javac', ['-d', '.', source('Timers.java')], { cwd });
    const commands = [
      ['./c'],
      ['./go'],
      ['java', 'Timers'],
      ['python3', source('timers.py')],
      [process.execPath, source('timers.mjs')],
    ];
    const expected = Promise.all(commands.map((command) => timersInRealTime(command, cwd)));
    const orders = [];
    for (const command of commands) {
      const clock = new TracedClock(realTime(), undefined, { speed: 4, originMs: Date.now() });
      const timers = await timersOf(command, cwd, clock);
      orders.push(timers.map(([requested]) => requested));
      // libuv counts whole milliseconds.
      for (const [requested = 0, elapsed] of timers) expect(elapsed, command[0]).toBeGreaterThan(requested - 0.002);
    }
    expect(orders).toEqual(await expected);
  });

  test.runIf(process.env.CLOCK_PROGRAMS === undefined)('agree with file times, the uptime and timers', async () => {
    const cwd = scratchDirectory();
    await execa('cc', ['-o', 'sources', source('sources.c')], { cwd });
    const clock = new TracedClock(realTime(), undefined, { speed: 50, originMs: Date.now() - 60_000 });
    const { ask } = await startTraced(['./sources'], cwd, clock);
    expect([await ask(''), clock.inaccuracy]).toEqual(['done', undefined]);
  });

  test.each([1, 10])('at speed %d, a file has the time of the clock at its change, also under skew', async (speed) => {
    const clock = speed === 1 ? new TracedClock(realTime()) : fastClock(speed);
    const { ask } = await startTraced(python, scratchDirectory(), clock);
    const times = new Map<string, string>();
    const timeOf = (name: string) => ask(`result = os.stat("${name}").st_mtime_ns`);
    for (const jumpMs of [0, 3_600_000, -86_400_000]) {
      await clock.jump(jumpMs);
      // The kernel takes file times from a clock that lags by a tick.
      const before = Number(await ask(`import os, time; time.sleep(0.05 * ${speed}); result = time.time()`));
      const after = Number(await ask(`open("f${jumpMs}", "w").close(); result = time.time()`));
      const time = await timeOf(`f${jumpMs}`);
      expect(Number(time) / 1e9).toBeGreaterThan(before - 0.05 * speed);
      expect(Number(time) / 1e9).toBeLessThanOrEqual(after);
      times.set(`f${jumpMs}`, time);
      const set = await ask(
        `open("set", "w").close(); os.utime("set", (0, ${after})); result = os.stat("set").st_mtime`,
      );
      expect(Number(set)).toBeCloseTo(after);
    }
    for (const [name, time] of times) expect(await timeOf(name)).toBe(time);
  });

  test('name a source that stays on real time, once it is used', async () => {
    const clock = fastClock(10);
    const { ask } = await startTraced(python, scratchDirectory(), clock);
    await ask('result = len(open("/proc/loadavg").read())');
    expect(clock.inaccuracy).toBeUndefined();
    await ask('result = len(open("/proc/uptime").read())');
    await clock.read();
    expect(clock.inaccuracy).toContain('/proc/uptime');
  });

  test('share one time line, also after a restart and a healed fault', async () => {
    const speed = 50;
    const originMs = Date.now() - 60_000;
    const correctMs = () => originMs + speed * (Date.now() - originMs);
    const clock = fastClock(speed, originMs);
    for (const one of [clock, fastClock(speed, originMs), clock]) {
      const { ask, kill } = await startTraced(python, scratchDirectory(), one);
      async function expectOffset(offsetMs: number) {
        const beforeMs = correctMs();
        const readMs = Number(await ask('import time; result = 1000 * time.time()')) - offsetMs;
        expect(readMs).toBeGreaterThanOrEqual(beforeMs);
        expect(readMs).toBeLessThanOrEqual(correctMs() + speed);
        expect((await one.read()).wallOffsetMs).toBeCloseTo(offsetMs);
      }
      await expectOffset(0);
      await one.jump(-86_400_000);
      await expectOffset(-86_400_000);
      await one.setRate(0.5);
      await ask('time.sleep(1)');
      await one.reset();
      await expectOffset(0);
      await kill();
    }
  });
});
