import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { devNull } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeProcess } from '../../../../harness/environments/processes/node-process.ts';

const healed = (seconds: number) => [{ kind: 'healed-disk', agoMs: 1000 * seconds }];

test.each([
  ['fill 60', [{ kind: 'disk' }]],
  ['fill 60 free 1', healed(1)],
  ['free', []],
  ['fill free 3 free 3', healed(6)],
  ['fill free 3 fill 60', [{ kind: 'disk' }]],
  ['fill kill start', []],
])('after the steps and seconds "%s", an exit has the faults %j', async (steps, faults) => {
  let nowMs = Math.ceil(performance.now());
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
    if (step === 'fill') node.diskFault.begin();
    else if (step === 'free') node.diskFault.end();
    else if (Number(step) > 0) nowMs += 1000 * Number(step);
    else await node[step as 'kill' | 'start']();
  }
  const child = spawnNode.mock.results.at(-1)!.value;
  child.stdin.end();
  await once(child, 'exit');
  expect(onExit).toHaveBeenLastCalledWith(child.pid, 'exit code 7', false, faults);
});
