import { once } from 'node:events';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { terminateTree } from '../../../../harness/environments/processes/terminate-tree.ts';
import { send } from '../../../../harness/support/process-table.ts';

/** A second signal ends it before it has saved. */
const server = `
  process.once('SIGTERM', () => setTimeout(() => console.log('saved') ?? process.exit(), 3000));
  setInterval(() => {}, 1000);
  console.log(process.pid);`;

test.runIf(process.platform === 'linux').concurrent.each([
  ['passes the signal on and exits', 'trap "kill $!" TERM'],
  ['handles the signal itself', 'trap exit TERM'],
  ['has no handler', ':'],
])('a server gets one SIGTERM behind a script that %s', async (_, trap) => {
  const wrapper = execa('sh', ['-c', `"$0" -e "$1" & ${trap}; echo; wait`, process.execPath, server], {
    reject: false,
  });
  let output = '';
  while (!/\d/.test(output) || output.split('\n').length < 3) output += (await once(wrapper.stdout, 'data'))[0];
  const pid = Number(output);
  try {
    await terminateTree(wrapper.pid!, [pid], 20_000, new AbortController().signal);
  } finally {
    send(pid, 'SIGKILL');
  }
  expect((await wrapper).stdout).toContain('saved');
});
