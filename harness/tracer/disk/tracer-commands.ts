import { execaSync } from 'execa';
import { defined } from '../../support/defined.ts';
import type { Inodes } from './inodes.ts';

/** Has the tracer's program do what Node.js cannot, and returns its output. */
export function runTracerCommand(
  { tracerProgram }: Inodes,
  words: readonly string[],
  input: string | Uint8Array = '',
): string {
  const program = defined(tracerProgram, 'the tracer has started before a command needs its program');
  const { failed, stdout, stderr, shortMessage } = execaSync(program, words, { input, reject: false });
  if (failed) throw new Error(`the tracer's command ${words[0]} failed: ${stderr || shortMessage}`);
  return stdout;
}

/** Leads another process to a file that this one has open. */
export const linkTo = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}`;
