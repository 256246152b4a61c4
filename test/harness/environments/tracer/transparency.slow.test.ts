import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { NewBoot } from '../../../../harness/environments/tracer/new-boot.ts';
import { calls, noCall } from '../../../../harness/environments/tracer/system-calls.ts';
import { TracedClock } from '../../../../harness/environments/tracer/traced-clock.ts';
import { type Interceptor, readMemory } from '../../../../harness/environments/tracer/tracer.ts';
import { processState } from '../../../../harness/support/process-table.ts';
import { realTime } from '../../../../harness/support/real-time.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

const hasOldCalls = calls.open !== noCall;
const patiently = { timeout: 30_000, interval: 5 };

/** By the names in waits.py: the results without a tracer. */
const timeoutResults = {
  nanosleep: '0',
  clock_nanosleep: '0',
  futex: 'ETIMEDOUT',
  ...(hasOldCalls && { poll: '0', select: '0', epoll_wait: '0' }),
  ppoll: '0',
  pselect: '0',
  epoll_pwait: '0',
  sigtimedwait: 'EAGAIN',
  semtimedop: 'EAGAIN',
  read: 'EAGAIN',
  write: 'EAGAIN',
  timerfd: '8',
  timer_settime: '14',
  setitimer: '14',
};

async function start(directory: string, ...interceptors: Interceptor[]) {
  const program = await startTraced(python, directory, ...interceptors);
  const { ask, pid } = program;
  await ask(`exec(open(${JSON.stringify(join(import.meta.dirname, 'waits.py'))}).read())`);
  return {
    ...program,
    async allWaits(): Promise<Record<string, string>> {
      const results: Record<string, string> = {};
      for (const name of Object.keys(timeoutResults)) results[name] = await ask(`result = timed('${name}', 0.03)`);
      return results;
    },
    untilIn: (call: number, thread = pid) =>
      expect
        .poll(() => `${readFileSync(`/proc/${thread}/syscall`)}${readFileSync(`/proc/${thread}/status`)}`, patiently)
        .toMatch(new RegExp(`^${call} .*State:\\sS`, 's')),
    keepSending(...signals: NodeJS.Signals[]): () => void {
      let count = 0;
      const timer = setInterval(() => process.kill(pid, signals[count++ % signals.length]), 3);
      onTestFinished(() => clearInterval(timer));
      return () => clearInterval(timer);
    },
  };
}

async function startOnDisk() {
  const directory = scratchDirectory();
  const disk = new TracedDisk(directory, true);
  onTestFinished(() => disk.cache.clear());
  return { ...(await start(directory, disk)), disk, directory };
}

async function startDrifting(slowestRate: number) {
  const clock = new TracedClock(realTime(), slowestRate);
  return { ...(await start(scratchDirectory(), clock)), clock };
}

describe.runIf(canTrace).each([
  ['disk', startOnDisk],
  ['drifting clock', () => startDrifting(0.9)],
])('signals for a program with a traced %s', (_, startProgram) => {
  test('ignored ones neither interrupt a wait nor keep it from ending', async () => {
    const { ask, allWaits, keepSending, kill } = await startProgram();
    await ask('signal.signal(signal.SIGHUP, signal.SIG_IGN)');
    const stop = keepSending('SIGHUP', 'SIGCHLD', 'SIGWINCH', 'SIGCONT');
    expect(await allWaits()).toEqual(timeoutResults);
    expect(await ask('result = all_transfers()')).toBe('{True}');
    stop();
    await kill();
  });

  test('a handler still cuts a transfer short, at the count that has arrived', async () => {
    const { ask, pid, untilIn } = await startProgram();
    await ask('signal.signal(signal.SIGURG, lambda *_: None); source, sink = os.pipe()');
    const reply = ask('count = os.write(sink, bytes(10**7)); result = count == len(os.read(source, 10**7))');
    for (const signal of ['SIGCHLD', 'SIGURG']) {
      await untilIn(calls.write);
      process.kill(pid, signal);
    }
    expect(await reply).toBe('True');
  });

  test('a handler and a pause still interrupt a wait', async () => {
    const { ask, pid, untilIn } = await startProgram();
    await ask('signal.signal(signal.SIGURG, lambda *_: None)');
    for (const signal of ['SIGURG', 'SIGSTOP']) {
      const reply = ask("result = waits['epoll_pwait'](1000)");
      await untilIn(calls.epoll_pwait);
      process.kill(pid, 'SIGCHLD');
      await untilIn(calls.epoll_pwait);
      process.kill(pid, signal);
      if (signal === 'SIGSTOP') {
        await expect.poll(() => processState(pid), patiently).toBe('stopped');
        process.kill(pid, 'SIGCONT');
      }
      expect(await reply).toBe('EINTR');
      expect(await ask("result = timed('epoll_pwait', 0.01)")).toBe('0');
    }
  });
});

test.runIf(canTrace)('the exit of a child interrupts no thread, whichever takes its signal', async () => {
  const { ask } = await startOnDisk();
  expect(await ask('result = waits_beside_children()')).toBe('{0}');
});

describe.runIf(canTrace)('a duration under drift', () => {
  test('never ends early on a slow clock', async () => {
    const { allWaits, clock, kill } = await startDrifting(0.5);
    await clock.setRate(0.5);
    expect(await allWaits()).toEqual(timeoutResults);
    expect(clock.inaccuracy).toBeUndefined();
    await kill();
  });

  test('never ends early if the rate changes meanwhile', async () => {
    const { allWaits, clock } = await startDrifting(0.5);
    let isDone = false;
    const results = allWaits().finally(() => {
      isDone = true;
    });
    for (let count = 0; !isDone; count++) {
      await clock.setRate(count % 4 === 0 ? 1.5 : 0.5);
      await sleep(5);
    }
    expect(await results).toEqual(timeoutResults);
  });

  test('a sleep follows a faster clock', async () => {
    const { ask, clock, untilIn } = await startDrifting(0.5);
    const reply = ask("result = timed('nanosleep', 400)");
    await untilIn(calls.nanosleep);
    await clock.setRate(1000);
    expect(await reply).toBe('0');
  });

  test('the time that is left is on the same clock', async () => {
    const { ask, clock, keepSending } = await startDrifting(0.5);
    await clock.setRate(0.5);
    await ask('signal.signal(signal.SIGURG, lambda *_: None); t = timespec(1000); v = timeval(1000)');
    keepSending('SIGURG');
    expect(await ask('result = call(SYS.nanosleep, t, t), round(t[0], -2)')).toBe("('EINTR', 1000)");
    if (hasOldCalls)
      expect(await ask('result = call(SYS.select, 0, 0, 0, 0, v), round(v[0], -2)')).toBe("('EINTR', 1000)");
  });

  test('the rest of an alarm is what was set, at any rate', async () => {
    const { ask } = await startDrifting(0.5);
    expect(await ask('result = signal.alarm(500), round(signal.alarm(0), -2), signal.alarm(0)')).toBe('(0, 500, 0)');
  });

  test('what cannot be modeled is detected', async () => {
    const timers = await startDrifting(0.9);
    await timers.clock.setRate(0.5);
    expect(timers.clock.inaccuracy).toBeUndefined();
    await timers.ask('signal.alarm(1000)');
    await timers.clock.setRate(0.25);
    expect(timers.clock.inaccuracy).toContain('timers');

    const ring = await startDrifting(0.9);
    await ring.ask('call(SYS.io_uring_enter, -1, 0, 1, 9, longs(), 24)');
    expect(ring.clock.inaccuracy).toBeUndefined();
    await ring.clock.setRate(0.95);
    expect(ring.clock.inaccuracy).toContain('io_uring');
  });
});

describe.runIf(canTrace)('a call that blocks', () => {
  const inThread = (call: string) => `t = threading.Thread(target=lambda: ${call}); t.start(); result = t.native_id`;

  test('a splice holds up no write, and its data is lost with the power', async () => {
    const { ask, untilIn, kill, disk, directory, tracer } = await startOnDisk();
    await ask("log = file('log'); copy = file('copy'); os.sync(); source, sink = os.pipe()");
    await untilIn(calls.splice, Number(await ask(inThread('os.splice(source, copy, 100)'))));
    await ask("for _ in range(20): os.write(log, b'x'); os.fdatasync(log)");
    await ask("os.write(sink, b'spliced'); t.join()");
    await kill();
    expect(readFileSync(join(directory, 'copy'), 'utf8')).toBe('spliced');
    disk.cache.losePower(() => 0);
    expect(readFileSync(join(directory, 'copy'), 'utf8')).toBe('');
    expect(readFileSync(join(directory, 'log'), 'utf8')).toHaveLength(20);
    expect(tracer.stalledBy).toBeUndefined();
  });

  test('one that cannot make way is named', async ({ skip }) => {
    const { ask, tracer } = await startOnDisk();
    skip((await ask("log = file('log'); result = page = missing_page()")) === 'None', 'userfaultfd is not allowed');
    await ask(`${inThread('call(SYS.pwrite64, log, page, 1, 0)')}; os.read(faults, 32)`);
    await ask(inThread("os.write(log, b'x')"));
    await expect.poll(() => tracer.stalledBy, patiently).toBe('pwrite');
  });

  test.each([
    ['a FIFO', "os.mkfifo('other')", "os.open('other', os.O_RDONLY)"],
    [
      'a leased file',
      "import fcntl; signal.signal(signal.SIGIO, signal.SIG_IGN); os.system('echo > other'); f = os.open('other', 0); fcntl.fcntl(f, fcntl.F_SETLEASE, fcntl.F_RDLCK)",
      'os.close(f)',
    ],
  ])('opening %s holds up no write', async (_, prepare, release) => {
    const { ask, untilIn } = await startOnDisk();
    expect(await ask(`log = file('log'); ${prepare}`)).toBe('ok');
    const open = "os.open('other', os.O_WRONLY | os.O_CREAT | os.O_TRUNC)";
    await untilIn(calls.openat, Number(await ask(inThread(open))));
    expect(await ask("os.write(log, b'x'); file('new'); result = t.is_alive()")).toBe('True');
    expect(await ask(`${release}; t.join()`)).toBe('ok');
  });
});

describe.runIf(canTrace)('the boot id', () => {
  const path = '/proc/sys/kernel/random/boot_id';

  async function idsAfter(boot: NewBoot): Promise<string[]> {
    const directory = scratchDirectory();
    const { ask, kill } = await start(directory, new TracedDisk(directory, false), boot);
    await ask(`os.symlink('${path}', 'link'); random = os.open('/proc/sys/kernel/random', os.O_DIRECTORY)`);
    const ids = [];
    for (const open of [
      `os.open('${path}', 0)`,
      "os.open('boot_id', 0, dir_fd=random)",
      hasOldCalls ? "call(SYS.open, b'link', 0)" : "os.open('link', 0)",
      `call(SYS.openat2, -100, b'${path}', longs(), 24)`,
      `os.dup((child := os.popen('cat ${path}')).fileno())`,
    ])
      ids.push(await ask(`result = os.read(${open}, 99).decode().replace('\\n', '$')`));
    expect(await ask(`s = longs(); call(SYS.fstatfs, os.open('${path}', 0), s); result = hex(s[0])`)).toBe('0x9fa0');
    expect(await ask("os.write(file('boot_id'), b'own'); result = open('boot_id').read()")).toBe('own');
    await kill();
    return [...new Set(ids)];
  }

  test('is new after each boot, and the same until the next', async () => {
    const boot = new NewBoot();
    const ids = await idsAfter(boot);
    expect(ids).toEqual([expect.stringMatching(/^[0-9a-f-]{36}\$$/)]);
    expect(ids[0]).not.toContain(readFileSync(path, 'utf8').trim());
    expect(await idsAfter(boot)).toEqual(ids);
    expect(await idsAfter(new NewBoot())).not.toEqual(ids);
  });
});

test.runIf(canTrace && process.getuid?.() === 0)(
  'memory that may not be read is an error, and not an empty value',
  async () => {
    const directory = scratchDirectory();
    const rules = [{ name: 'sync', call: calls.sync, action: 'pass' } as const];
    const held = Promise.withResolvers<number>();
    const { ask } = await startTraced(python, directory, {
      rules,
      onStart: (tracer) => tracer.setGated(rules, true),
      onEvent: ({ thread }) => held.resolve(thread),
    });
    void ask('os.sync()');
    const thread = await held.promise;
    expect(readMemory(thread, 8, 8)).toHaveLength(0);
    process.seteuid!(65534);
    try {
      expect(() => readMemory(thread, 8, 8)).toThrow('its calls would go unseen');
    } finally {
      process.seteuid!(0);
    }
  },
);
