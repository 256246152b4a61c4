import { join } from 'node:path';
import { execa } from 'execa';
import { build } from 'rolldown';
import { expect, test } from 'vitest';
import { timeLimit } from '../../../harness/support/time-limit.ts';
import { needsNode20, node20 } from '../../support/oldest-node.ts';

/** Node runs timers in the order of their deadlines, however late it is. */
const afterLimit = () => new Promise((resolve) => setTimeout(resolve, 20));

test('a limit fires on Node 20 after a garbage collection, if only its signal is kept', async (context) => {
  needsNode20(context);
  const input = join(import.meta.dirname, '../../../harness/support/time-limit.ts');
  const { output } = await build({ input, write: false });
  const program = `${output[0].code}
    const { signal } = timeLimit(200, new AbortController().signal, 'too late');
    setImmediate(gc);
    setTimeout(() => console.log(signal.reason), 400);`;
  const { stdout } = await execa(node20!, ['--expose-gc', '--input-type=module'], { input: program });
  expect(stdout).toBe('too late');
});

test('a limit ends with the signal that it was given, also after it was cancelled', async () => {
  const interrupt = new AbortController();
  const limit = timeLimit(1, interrupt.signal);
  limit[Symbol.dispose]();
  await afterLimit();
  expect(limit.signal.aborted).toBe(false);
  interrupt.abort('interrupted');
  expect(limit.signal.reason).toBe('interrupted');
});

test('a limit in the past fires, and an infinite one does not', async () => {
  using past = timeLimit(-5);
  using infinite = timeLimit(Number.POSITIVE_INFINITY);
  await afterLimit();
  expect([past.signal.aborted, infinite.signal.aborted]).toEqual([true, false]);
});
