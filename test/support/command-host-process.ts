/**
 * Runs faultline commands in sequence, so that loaded modules are reused. Receives a `CommandRequest` from its parent
 * and replies with a `HostReply`.
 */
import type { CommandRequest, HostReply } from './command-host.ts';

const main = process.env.FAULTLINE_TEST_MAIN ?? '../../harness/cli/main.ts';

// A command exits in the callback of its last write, which is never called here.
const output = { stdout: '', stderr: '' };
for (const name of ['stdout', 'stderr'] as const) {
  process[name].write = (chunk: string | Uint8Array): boolean => {
    output[name] += chunk;
    return true;
  };
  process[name].setMaxListeners(0);
}
process.setMaxListeners(0);

let isBroken = false;
process.on('uncaughtExceptionMonitor', () => {
  isBroken = true;
});
// The supervisor of a run then cleans up.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));

let commands = 0;
process.on('message', async ({ directory, words }: CommandRequest) => {
  Object.assign(output, { stdout: '', stderr: '' });
  process.removeAllListeners('uncaughtException');
  process.exitCode = 0;
  process.chdir(directory);
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...words);
  // A new URL makes the module run again.
  await import(`${main}?${++commands}`);
  process.send!({ code: Number(process.exitCode), ...output, isBroken } satisfies HostReply);
});
