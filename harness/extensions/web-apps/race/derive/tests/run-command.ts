import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as wait } from 'node:timers/promises';
import { execa } from 'execa';
import { killOrphans } from '../../../../../support/process-table.ts';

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
  redact: (text: string) => string,
): Promise<CommandFailure | undefined> {
  signal.throwIfAborted();
  const child = execa(program!, words, { env, stdin: 'ignore', buffer: false, detached: true, reject: false });
  const streams = [child.stdout, child.stderr];
  const chunks: Buffer[] = [];
  let bytes = 0;
  for (const stream of streams)
    stream.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      for (bytes += chunk.length; bytes > maxOutputBytes; ) bytes -= chunks.shift()!.length;
    });
  const flushes = streams.map((stream) => showLines(stream, redact));
  const stop = (): void => void (child.pid !== undefined && killOrphans(child.pid));
  signal.addEventListener('abort', stop);
  await Promise.race([child, once(child, 'exit').catch(() => undefined)]);
  signal.removeEventListener('abort', stop);
  stop();
  const drained = Promise.allSettled(streams.map((stream) => finished(stream)));
  await Promise.race([drained, wait(maxDrainMs, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  for (const flush of flushes) flush();
  const { exitCode, signal: killedBy } = await child;
  if (exitCode === 0) return undefined;
  return { ending: killedBy ?? `exit code ${exitCode}`, output: Buffer.concat(chunks).toString() };
}

/** Writes whole lines, since a chunk may end inside a secret. Returns the function that writes the rest. */
function showLines(stream: Readable, redact: (text: string) => string): () => void {
  const decoder = new StringDecoder();
  let rest = '';
  function flush(length = rest.length): void {
    // Standard output is for the results.
    if (length > 0) process.stderr.write(redact(rest.slice(0, length)));
    rest = rest.slice(length);
  }
  stream.on('data', (chunk: Buffer) => {
    rest += decoder.write(chunk);
    flush(rest.length > maxOutputBytes ? rest.length : rest.lastIndexOf('\n') + 1);
  });
  return flush;
}
