import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { devNull } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ExitExcuse, graceMs } from '../../../harness/processes/exit-excuse.ts';
import { NodeProcess } from '../../../harness/processes/node-process.ts';

test.each([
  ['fill 60', true],
  ['fill 60 free 1', true],
  ['fill free 60', false],
  ['free', false],
  ['fill free 3 free 3', false],
  ['fill free 3 fill 60', true],
  ['fill kill start', false],
  ['fill pause 60 free 60 resume 1', true],
  ['fill free 3 pause 60 resume 3', false],
])('after the steps and seconds "%s", an exit is excused: %s', async (steps, isExcused) => {
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const spawnNode = vi.fn(() => spawn('sh', ['-c', 'read line; exit 7'], { detached: true }));
  const onExit = vi.fn();
  const node = new NodeProcess({
    name: 'n1',
    host: '127.0.0.1',
    logPath: devNull,
    usesStdio: true,
    command: () => ({ program: 'sh', arguments: [] }),
    spawn: spawnNode,
    wipe: () => undefined,
    onStarting: async () => undefined,
    onSpawn: async () => undefined,
    onAddressChange: async () => undefined,
    onExit,
  });
  onTestFinished(() => node.halt());
  await node.start();
  for (const step of steps.split(' ')) {
    if (step === 'fill') node.exitExcuse.begin();
    else if (step === 'free') node.exitExcuse.end();
    else if (Number(step) > 0) nowMs += 1000 * Number(step);
    else await node[step as 'kill' | 'start' | 'pause' | 'resume']();
  }
  const child = spawnNode.mock.results.at(-1)!.value;
  child.stdin.end();
  await once(child, 'exit');
  expect(onExit).toHaveBeenLastCalledWith(child.pid, 'exit code 7', false, isExcused);
});

test('a late exit is excused only if the process met a full disk and names it as the cause', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const excuse = new ExitExcuse();
  const covered = () =>
    ['write /data/log: no space left on device', 'assertion failed'].map((text) => excuse.coversExit(() => text));
  excuse.end();
  expect(covered()).toEqual([false, false]);
  excuse.begin();
  excuse.end();
  expect(covered()).toEqual([true, true]);
  now.mockReturnValue(2 * graceMs);
  expect(covered()).toEqual([true, false]);
});
