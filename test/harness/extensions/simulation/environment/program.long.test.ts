import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { localEnvironment } from '../../../../../harness/environments/local/local.ts';
import { processState } from '../../../../../harness/support/process-table.ts';
import { bound } from '../../../../system-under-test/plug-in/bound.ts';

test('a program that exits on its own leaves no children behind, and a missing program is named', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  const start = (command: string) => {
    const fields = `start: { command: ${command} }\nserves: [read]\nallowWrites: [${directory}]`;
    const system = bound(`name: it\nsummary: x\n${fields}\n`);
    const where = { runDirectory: join(directory, 'run'), storeDirectory: directory };
    const plan = { system, nodes: ['n1'], options: {}, bugs: [], seed: 1, clientProcesses: 0, ...where };
    return localEnvironment().start(plan, new AbortController().signal);
  };
  const child = join(directory, 'child');
  const leaves = `[sh, -c, 'sleep 600 & echo $! >${child}; sleep 0.2; exit 7']`;
  await expect(start(leaves)).rejects.toThrow('node n1 did not start: it terminated with exit code 7');
  const pid = Number(readFileSync(child, 'utf8'));
  for (let waited = 0; processState(pid) !== 'gone' && waited < 2000; waited += 10)
    await new Promise((resolve) => setTimeout(resolve, 10));
  expect(processState(pid)).toBe('gone');
  await expect(start('[no-such-program]')).rejects.toThrow("program 'no-such-program' not found");
  rmSync(directory, { recursive: true });
});
