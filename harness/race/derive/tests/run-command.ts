import { once } from 'node:events';
import { finished } from 'node:stream/promises';
import { setTimeout as wait } from 'node:timers/promises';
import { execa } from 'execa';
import { killOrphans } from '../../../support/process-table.ts';

export interface CommandFailure {
  /** The exit code or the signal, as text. */
  readonly ending: string;
  /** The end of both streams. */
  readonly output: string;
}

const maxOutputBytes = 4 * 2 ** 20;
/** A daemon that has left the process group keeps the pipes open. */
const maxDrainMs = 1000;

/** Runs a test command, and ends its process tree. Resolves to undefined if it succeeds. */
export async function runCommand(
  [program, ...words]: readonly string[],
  env: Record<string, string>,
  signal: AbortSignal,
): Promise<CommandFailure | undefined> {
  signal.throwIfAborted();
  const child = execa(program!, words, { env, stdin: 'ignore', buffer: false, detached: true, reject: false });
  const streams = [child.stdout, child.stderr];
  const chunks: Buffer[] = [];
  let bytes = 0;
  for (const stream of streams)
    stream.on('data', (chunk: Buffer) => {
      // Standard output is for the results.
      process.stderr.write(chunk);
      chunks.push(chunk);
      for (bytes += chunk.length; bytes > maxOutputBytes; ) bytes -= chunks.shift()!.length;
    });
  const stop = (): void => void (child.pid !== undefined && killOrphans(child.pid));
  signal.addEventListener('abort', stop);
  await Promise.race([child, once(child, 'exit').catch(() => undefined)]);
  signal.removeEventListener('abort', stop);
  stop();
  const drained = Promise.allSettled(streams.map((stream) => finished(stream)));
  await Promise.race([drained, wait(maxDrainMs, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  const { exitCode, signal: killedBy } = await child;
  if (exitCode === 0) return undefined;
  return { ending: killedBy ?? `exit code ${exitCode}`, output: Buffer.concat(chunks).toString() };
}
