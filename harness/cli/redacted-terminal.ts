import { redactKnown } from '../config/known-secrets.ts';

/**
 * Redacts all text on standard output and standard error, including what a config or a client library prints. Bytes are
 * left alone: they are archives, or copies of stored files.
 */
export function redactTerminal(): void {
  for (const stream of [process.stdout, process.stderr]) {
    const kind = stream === process.stdout ? 'own' : 'message';
    const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
    stream.write = (chunk: unknown, ...rest: unknown[]) =>
      write(typeof chunk === 'string' ? redactKnown(chunk, kind) : chunk, ...rest);
  }
}
