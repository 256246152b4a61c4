/** The command line: parses the arguments, loads one of `commands.ts`, and turns its result into an exit code. */

import { existsSync } from 'node:fs';
import yargs, { type Argv } from 'yargs';
import { configIn, defaultSystemFile } from '../config/find.ts';
import { describeDiskError } from '../support/disk-errors.ts';
import { EnvironmentError, UsageError } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { adviseFor } from '../support/settings.ts';
import { faultlineVersion } from '../support/version.ts';
import type { CommandEntry } from './command.ts';
import { type Args, logToStderr, reportFatal, text, warnIgnored } from './command.ts';
import { commands } from './commands.ts';
import { Exit } from './exit.ts';
import { commandUsage, configOption, mainUsage } from './help.ts';
import { normaliseArguments } from './normalise-arguments.ts';
import { redactTerminal } from './redacted-terminal.ts';
import { resolveRepeatedOptions } from './repeated-options.ts';

class ParseError extends Error {}

/**
 * Thrown by the handler of a command, to leave yargs. If a handler returns, yargs formats the help of the command in
 * case it is needed later, which takes a tenth of the time of a short command.
 */
class ParsedCommand {
  readonly entry: CommandEntry;
  readonly args: Args;

  constructor(entry: CommandEntry, args: Args) {
    this.entry = entry;
    this.args = args;
  }
}

/** yargs strips the indentation of a usage text, so the text is inserted after yargs has formatted the help. */
const usagePlaceholder = '<usage>';

redactTerminal();
const exit = new Exit(reportError);
const given = process.argv.slice(2);
const width = process.stdout.columns || 80;
try {
  exit.finish(await (runWithOwnSyntax() ?? runCommand()));
} catch (error) {
  const isParseError = error instanceof ParseError;
  exit.fail(isParseError ? await (await import('./advice.ts')).explainUsageError(given, error.message) : error);
}

async function execute({ usage, hasVerdict, ignoresConfig, load }: CommandEntry, args: Args): Promise<number> {
  exit.exitCodeIsVerdict = hasVerdict === true;
  const { run, mayUseVirtualTime } = await load();
  const settled = resolveRepeatedOptions(args, given, (line) => logToStderr(`faultline: ${line}`));
  if (ignoresConfig) warnIgnored(settled, ['config'], 'this command uses nothing from a config file');
  const config = text(settled, 'config');
  const usesConfig = (config ?? configIn(process.cwd())) !== undefined;
  const system = text(settled, 'system');
  const environment = text(settled, 'environment');
  using _ = adviseFor({ command: usage.split(' ')[0]!, config, system, workload: text(settled, 'workload') });
  const hasSystem = usesConfig || system !== undefined || existsSync(defaultSystemFile);
  if (hasSystem && (environment !== undefined || mayUseVirtualTime)) await patchNode(environment, system);
  // Imported only when needed, because it slows down the start.
  if (usesConfig) await (await import('../api/use-config.ts')).useConfig(config);
  return await run(settled);
}

/** Without a name, a stored run or the command may still choose any environment. */
async function patchNode(name: string | undefined, system: string | undefined): Promise<void> {
  for (const environment of (await import('../environments/catalogue.ts')).environments)
    if (name === undefined || name === environment.name) await environment.patchNode?.(system);
}

async function runCommand(): Promise<number> {
  let usageText = (): string => mainUsage(width);
  const parser = yargs()
    .scriptName('faultline')
    .usage(usagePlaceholder)
    .demandCommand(1, 'missing command; see faultline --help')
    .strict()
    .strictCommands()
    .parserConfiguration({ 'duplicate-arguments-array': true, 'camel-case-expansion': false })
    .option('config', configOption)
    .alias('help', 'h')
    .version(given.includes('--version') ? versionLine() : '')
    .wrap(width)
    .exitProcess(false)
    .fail((message, error) => {
      throw error ?? new ParseError(message.replaceAll(/\s*\n\s*/g, ' '));
    });
  for (const entry of commands) {
    const { usage, load } = entry;
    const options = async (argv: Argv) => {
      usageText = () => commandUsage(entry, width);
      return (await load()).options(argv.usage(usagePlaceholder));
    };
    // `false` hides the command from the flat list of yargs.
    parser.command(usage, false, options, (args) => {
      throw new ParsedCommand(entry, args);
    });
  }
  try {
    await parser.parseAsync(normaliseArguments(given), {}, (_error, _args, output) => {
      if (output !== '') console.log(output.replace(usagePlaceholder, usageText));
    });
  } catch (thrown) {
    if (!(thrown instanceof ParsedCommand)) throw thrown;
    return await execute(thrown.entry, thrown.args);
  }
  // `--help` and `--version` run no command.
  return exitCodes.pass;
}

/** Undefined if yargs must parse the command line, or print a help. */
function runWithOwnSyntax(): Promise<number> | undefined {
  const [command = '', ...words] = given;
  const syntax = commands.find(({ usage }) => usage.split(' ')[0] === command)?.ownSyntax;
  const own = words.includes('--') ? words.slice(0, words.indexOf('--')) : words;
  if (syntax === undefined || own.some((word) => ['--help', '-h', '--version'].includes(word))) return undefined;
  exit.exitCodeIsVerdict = syntax.hasVerdict(words);
  const advice = adviseFor({ command });
  return syntax.run(words).finally(() => advice[Symbol.dispose]());
}

function versionLine(): string {
  const { version, commit } = faultlineVersion();
  return commit === undefined ? version : `${version} (${commit})`;
}

function reportError(error: unknown): number {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof UsageError) return printError(message, exitCodes.usage);
  if (error instanceof EnvironmentError) return printError(message, exitCodes.error);
  const refusal = describeDiskError(error);
  if (refusal !== undefined) return printError(refusal, exitCodes.error);
  const { code, path } = (error ?? {}) as NodeJS.ErrnoException;
  if (code === 'EMFILE') return printError("too many open files; raise 'ulimit -n'", exitCodes.error);
  if (code === 'EACCES' && path !== undefined) return printError(`permission denied (${path})`, exitCodes.error);
  // An unexpected error: a maintainer needs the stack trace.
  return printError(error instanceof Error ? (error.stack ?? message) : message, exitCodes.error);
}

function printError(message: string, code: number): number {
  reportFatal(message);
  return code;
}
