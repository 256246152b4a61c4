/**
 * Runs faultline commands in sequence, so that loaded modules are reused. Receives a `CommandRequest` from its parent
 * and replies with a `CommandResult`.
 */
import type { CommandRequest, CommandResult } from './command-host.ts';
import { bundledMain } from './command-line.ts';

const output = { stdout: '', stderr: '' };
for (const name of ['stdout', 'stderr'] as const) {
  process[name].write = (chunk: string | Uint8Array): boolean => {
    output[name] += chunk;
    return true;
  };
  process[name].setMaxListeners(0);
}
process.setMaxListeners(0);

let commands = 0;
process.on('message', async ({ directory, words }: CommandRequest) => {
  Object.assign(output, { stdout: '', stderr: '' });
  process.exitCode = 0;
  process.chdir(directory);
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...words);
  // A new URL makes the module run again.
  await import(`${bundledMain ?? '../../harness/cli/main.ts'}?${++commands}`);
  process.send!({ code: Number(process.exitCode), ...output } satisfies CommandResult);
});
