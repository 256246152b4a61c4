import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../support/command-line.ts';
import { root } from './commands.ts';

const store = temporaryStore();
afterAll(() => store.remove());
const claims = join(root, 'examples/claims');

test.concurrent.each([
  ['saga', 'isolated-sagas.ts', 'none', /debited the payer.*no credit/],
  ['snowflake', 'ordered-ids.ts', 'clock', /after the larger \d+/],
])('the correct build of %s does not keep what %s expects', async (system, workload, nemesis, reason) => {
  const asked = ['--system', system, '--workload', join(claims, workload), '--nemesis', nemesis, '--seed', '1'];
  const briefly = ['--environment', 'simulated', '--time-limit', '3s', '--store', store.path, '--json'];
  const { code, stdout } = await faultline('run', ...asked, ...briefly);
  expect(JSON.parse(stdout).why).toMatch(reason);
  expect(code).toBe(1);
});

test.concurrent.each([
  ['serializable', 0],
  ['strict-serializable', 1],
])('a reader that misses what has committed: %s exits with %i', async (level, expected) => {
  const history = join(claims, 'late-reader.jsonl');
  const { code } = await faultline('check', history, '--model', 'list-append', '--isolation', level);
  expect(code).toBe(expected);
});
