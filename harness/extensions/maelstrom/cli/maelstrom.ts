import { type Command, logToStderr } from '../../../cli/command.ts';
import { UsageError } from '../../../support/errors.ts';
import { exitCodes } from '../../../support/exit-codes.ts';
import { parseFlags, serveFlags, testFlags } from './flags.ts';

/** Declares the flags for `--help`. All other command lines go to `runMaelstrom`. */
export const maelstrom: Command = {
  options: (argv) =>
    Object.entries({ ...testFlags, ...serveFlags }).reduce(
      (declared, [name, flag]) => declared.option(name, { type: 'string', ...flag }),
      argv.positional('action', { describe: 'test runs a node under a workload; serve shows the results' }),
    ),
  run: () => Promise.reject(new UsageError("expected 'maelstrom' as the first argument, before any option")),
};

const maelstromCodes: Readonly<Record<number, number>> = { [exitCodes.usage]: 254, [exitCodes.error]: 255 };

/** `faultline maelstrom WORDS`. Resolves to one of faultline's exit codes, which becomes Maelstrom's at exit. */
export async function runMaelstrom([action, ...words]: readonly string[]): Promise<number> {
  // This runs after the listener of `Exit`, so it also covers uncaught errors.
  process.on('exit', () => {
    process.exitCode = maelstromCodes[Number(process.exitCode)] ?? process.exitCode;
  });
  if (action === 'test') {
    const given = parseFlags(words, testFlags);
    return (await import('./test.ts')).runTests(given);
  }
  if (action !== 'serve')
    throw new UsageError(
      `maelstrom: expected test or serve, found ${action === undefined ? 'nothing' : `'${action}'`}`,
    );
  const { last, positionals } = parseFlags(words, serveFlags);
  if (positionals.length > 0) throw new UsageError(`maelstrom serve: unexpected argument '${positionals[0]}'`);
  if (last('host') !== undefined) logToStderr('faultline: warning: --host is ignored: the server listens on localhost');
  return (await import('../../../cli/serve/command.ts')).serve.run({ port: last('port'), store: last('store') });
}
