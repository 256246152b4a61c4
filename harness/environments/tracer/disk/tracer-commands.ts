// Not execa: this also runs in a container without node_modules.
import { spawnSync } from 'node:child_process';
import { defined } from '../../../support/defined.ts';
import type { Inodes } from './inodes.ts';

/** Has the tracer's program do what Node.js cannot, and returns its output. */
export function runTracerCommand(
  { tracerProgram }: Inodes,
  words: readonly string[],
  input: string | Uint8Array = '',
): string {
  const program = defined(tracerProgram, 'the tracer has started before a command needs its program');
  const { status, signal, stdout, stderr, error } = spawnSync(program, words, { input, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(
      `the tracer's command ${words[0]} failed: ${stderr?.trim() || (error?.message ?? signal ?? status)}`,
    );
  return stdout.replace(/\n$/, '');
}

/** Leads another process to a file that this one has open. */
export const linkTo = (descriptor: number): string => `/proc/${process.pid}/fd/${descriptor}`;
