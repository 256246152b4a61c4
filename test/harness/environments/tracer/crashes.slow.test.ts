import { describe, expect, test } from 'vitest';
import { crashWatch } from '../../../../harness/environments/tracer/crash-watch.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

async function start() {
  const signals: string[] = [];
  const watch = crashWatch(({ name, signal }) => signals.push(`${name} ${signal}`));
  const program = await startTraced(python, scratchDirectory(), watch);
  await program.ask('import resource, subprocess, sys; resource.setrlimit(resource.RLIMIT_CORE, (0, 0))');
  return { ...program, signals };
}

describe.runIf(canTrace)('the tracer', () => {
  test('reports the crashes of descendants, and no other exits', async () => {
    const { ask, kill, signals } = await start();
    for (const signal of ['SEGV', 'TERM', 'FPE', 'KILL', 'BUS', 'PIPE', 'ILL', 'QUIT', 'ABRT'])
      await ask(
        `subprocess.run(['sh', '-c', 'sh -c "kill -${signal} \\\\$\\\\$"; exit 139'], stderr=subprocess.DEVNULL)`,
      );
    await kill();
    expect(signals).toEqual(['sh SIGSEGV', 'sh SIGFPE', 'sh SIGBUS', 'sh SIGILL', 'sh SIGABRT']);
  });

  test('reports a process with several threads once', async () => {
    const { ask, kill, signals } = await start();
    const program = 'import os, threading, time; threading.Thread(target=os.abort).start(); time.sleep(60)';
    await ask(`subprocess.run([sys.executable, '-S', '-c', '${program}'])`);
    await kill();
    expect(signals).toEqual([expect.stringMatching(/^python.* SIGABRT$/)]);
  });

  test('reports neither a child that its parent aborts, nor the program itself', async () => {
    const { ask, kill, signals } = await start();
    expect(await ask("child = subprocess.Popen(['sleep', '60']); child.send_signal(6); result = child.wait()")).toBe(
      '-6',
    );
    await ask('os.abort()');
    await kill();
    expect(signals).toEqual([]);
  });
});
