import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { calls } from '../../../../harness/environments/tracer/system-calls.ts';
import { TracedClock } from '../../../../harness/environments/tracer/traced-clock.ts';
import { Tracer } from '../../../../harness/environments/tracer/tracer.ts';
import { processState } from '../../../../harness/support/process-table.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { canTrace, python, sanitizedTracer, scratchDirectory, startTraced, startUnder } from './traced.ts';

const daySeconds = 86_400;
const patiently = { timeout: 30_000 };

async function start() {
  const clock = new TracedClock(realTime());
  const program = await startTraced(python, scratchDirectory(), clock);
  await program.ask('import time; longs = lambda *values: (ctypes.c_long * 8)(*values); t = longs()');
  return { ...program, clock };
}

/** Each waits until the time `t` of the clock `c`. */
const waits = [
  'libc.clock_nanosleep(c, 1, t, None)',
  's = longs(); libc.sem_init(s, 0, 0); libc.sem_clockwait(s, c, t)',
  'f = libc.timerfd_create(c, 0); libc.timerfd_settime(f, 1, longs(0, 0, t[0], t[1]), None); os.read(f, 8)',
];
const waitFor = (wait: string, clock: number, ms: number) =>
  `c = ${clock}; due = time.clock_gettime_ns(c) + ${ms} * 10**6; t = longs(*divmod(due, 10**9)); ${wait}; result = time.clock_gettime_ns(c) >= due == t[0] * 10**9 + t[1]`;

/** Imitates a machine that has been suspended for a day. Needs root, and a kernel whose exec enters the namespace. */
const afterSuspension = ['unshare', '--time', '--boottime', String(daySeconds)];
const uptimeUnder = ([program = '', ...words]: readonly string[]): number =>
  Number.parseFloat(spawnSync(program, [...words, 'cat', '/proc/uptime'], { encoding: 'utf8' }).stdout);
const canSuspend = uptimeUnder(afterSuspension) > uptimeUnder(['env']) + daySeconds / 2;

describe.runIf(canTrace)('a traced clock', () => {
  test('a jump reaches every way to read the wall clock, also in a child', async () => {
    const { ask, clock, kill } = await start();
    for (const days of [3, -3, 0]) {
      await clock.reset();
      await clock.jump(days * daySeconds * 1000);
      for (const line of [
        'result = time.time()',
        'result = time.clock_gettime(5)',
        'result = libc.time(None)',
        'libc.gettimeofday(t, None); result = t[0]',
        'libc.syscall(SYS.clock_gettime, 0, t); result = t[0]',
        'libc.syscall(SYS.gettimeofday, t, None); result = t[0]',
        'result = libc.syscall(SYS.time, None) if SYS.time >= 0 else libc.time(None)',
        'x = (ctypes.c_long * 26)(); libc.syscall(SYS.adjtimex, x); result = x[9]',
        'x = (ctypes.c_long * 26)(); libc.clock_adjtime(0, x); result = x[9]',
        'x = (ctypes.c_long * 26)(); libc.ntp_gettime(x); result = x[0]',
        "result = int(os.popen('date +%s').read())",
      ])
        expect((Number(await ask(line)) - Date.now() / 1000) / daySeconds, line).toBeCloseTo(days, 1);
    }
    await kill();
  });

  test.runIf(process.getuid?.() === 0).each(['unshare --ipc', 'setpriv --reuid 65534'])(
    'a jump reaches a program behind %s',
    async (wrapper) => {
      const { ask, clock } = await start();
      await clock.jump(2 * daySeconds * 1000);
      expect(Number(await ask(`result = int(os.popen('${wrapper} date +%s').read())`))).toBeGreaterThan(
        Date.now() / 1000 + daySeconds,
      );
    },
  );

  test('only a reading of a skewed clock is evidence', async () => {
    const { ask, clock } = await start();
    await ask('time.time()');
    await clock.jump(1000);
    await ask('time.monotonic()');
    expect(await clock.wasRead()).toBe(false);
    await ask('time.time()');
    expect(await clock.wasRead()).toBe(true);
  });

  test('the monotonic clock drifts, and never goes back', async () => {
    const { ask, clock } = await start();
    let reply: string | undefined;
    void ask('all = [time.monotonic_ns() for _ in range(10**6)]; result = all == sorted(all)').then((line) => {
      reply = line;
    });
    while (reply === undefined) {
      await clock.setRate(1000);
      await clock.jump(-1000);
      await clock.setRate(0.5);
      await clock.reset();
    }
    expect(reply).toBe('True');
    expect(BigInt(await ask('result = time.monotonic_ns()'))).toBeGreaterThan(process.hrtime.bigint());
  });

  test.each(waits)('a wait ends at its deadline on the skewed clock: %s', async (wait) => {
    const { ask, clock } = await start();
    await clock.setRate(0.5);
    for (const days of [1, -2]) {
      await clock.jump(days * daySeconds * 1000);
      for (const id of [0, 1]) expect(await ask(waitFor(wait, id, 20))).toBe('True');
    }
  });

  test.runIf(canSuspend)('a deadline on the boot clock holds after a suspension', async () => {
    const directory = scratchDirectory();
    const wrapper = join(directory, 'suspended');
    const script = `#!/bin/sh\nexec ${afterSuspension.join(' ')} '${await sanitizedTracer()}' "$@"\n`;
    writeFileSync(wrapper, script, { mode: 0o755 });
    const clock = new TracedClock(realTime());
    const { ask } = await startUnder(new Tracer(wrapper, directory, [clock]), python, directory);
    await ask('import time; longs = lambda *values: (ctypes.c_long * 8)(*values)');
    await clock.setRate(1.04);
    const [sleep = '', , timerfd = ''] = waits;
    const timer =
      'i = ctypes.c_int(); libc.syscall(SYS.timer_create, c, None, ctypes.byref(i)); libc.syscall(SYS.timer_settime, i, 1, longs(0, 0, t[0], t[1]), None); signal.sigwait([14])';
    await ask('import signal; signal.pthread_sigmask(signal.SIG_BLOCK, [14])');
    for (const wait of [sleep, timerfd, timer]) expect(await ask(waitFor(wait, 7, 200)), wait).toBe('True');
    expect(await ask(waitFor(sleep, 11, 20))).toBe('True');
  });

  test.each(waits.slice(0, 2))('a jump past its deadline ends a wait: %s', async (wait) => {
    const { ask, clock, pid } = await start();
    const reply = ask(waitFor(wait, 0, daySeconds * 1000));
    await expect
      .poll(() => readFileSync(`/proc/${pid}/syscall`, 'utf8'), patiently)
      .toMatch(new RegExp(`^(${calls.futex}|${calls.clock_nanosleep}) `));
    await clock.jump(daySeconds * 1000);
    expect(await reply).toBe('True');
  });

  test('a killed tracer takes the process tree and its shared memory with it', async () => {
    const { ask, pid, tracer } = await start();
    const daemon = Number(await ask("result = os.posix_spawnp('sleep', ['sleep', '999'], {}, setsid=True)"));
    const tracerPid = /TracerPid:\s+([1-9]\d*)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))![1];
    const sharedMemory = readFileSync(`/proc/${tracerPid}/cmdline`, 'utf8').split('\0')[3]!;
    expect(existsSync(sharedMemory)).toBe(true);
    process.kill(Number(tracerPid), 'SIGKILL');
    await expect.poll(() => [pid, daemon].map((one) => processState(one)), patiently).toEqual(['gone', 'gone']);
    await tracer.end();
    expect(existsSync(sharedMemory)).toBe(false);
    expect(tracer.problem).toContain('SIGKILL');
  });
});
