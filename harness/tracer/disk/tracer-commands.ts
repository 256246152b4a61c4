import { execaSync } from 'execa';
import type { Inodes } from './inodes.ts';

/** Has the tracer's program do what Node.js cannot, and returns its output. */
export function runTracerCommand(
  { tracerProgram }: Inodes,
  words: readonly string[],
  input: string | Uint8Array = '',
): string {
  const { failed, stdout, stderr, shortMessage } = execaSync(tracerProgram!, words, { input, reject: false });
  if (failed) throw new Error(`the tracer's command ${words[0]} failed: ${stderr || shortMessage}`);
  return stdout;
}

/** Leads another process to a file that this one has open. */
export const linkTo = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}`;
