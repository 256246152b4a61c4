import type { Argv } from 'yargs';
import { defined } from '../support/defined.ts';
import { UsageError } from '../support/errors.ts';
import { printable } from '../support/terminal.ts';

/** The headings of `faultline --help`. */
export type GroupTitle =
  | 'Test a system'
  | 'Keep findings as tests'
  | 'Inspect results'
  | 'Plug in your system'
  | 'Other tests'
  | 'Manage machines and stores';

/** What the help says about a command. */
export interface CommandEntry {
  readonly usage: string;
  readonly summary: string;
  /** Arguments of `faultline`, shown in the command's help. */
  readonly examples: readonly string[];
  /** Exit code 0 means "pass", so a closed pipe or a hangup must not produce it. */
  readonly hasVerdict?: true;
  /** Nothing in a config file affects the command. */
  readonly ignoresConfig?: true;
  /** Commands are imported on demand, which keeps `--help` fast. */
  readonly load: () => Promise<Command>;
  /** The command parses the words after its name itself. `load` then serves only its help. */
  readonly ownSyntax?: {
    hasVerdict(words: readonly string[]): boolean;
    run(words: readonly string[]): Promise<number>;
  };
}

/** A CLI command. `run` resolves to the exit code. */
export interface Command {
  /** The command may run a system on virtual time even without `--environment`. */
  readonly mayUseVirtualTime?: true;
  readonly options: (argv: Argv) => Argv;
  readonly run: (args: Args) => Promise<number>;
}

/** Arguments as parsed by yargs. Each command reads the options that it has declared. */
export type Args = Readonly<Record<string, unknown>>;

export const text = (args: Args, name: string): string | undefined => {
  const value = args[name];
  return value === undefined ? undefined : String(Array.isArray(value) ? value.at(-1) : value);
};

export const texts = (args: Args, name: string): string[] => {
  const value = args[name];
  return value === undefined ? [] : (Array.isArray(value) ? value : [value]).map(String);
};

/** If the option is repeated, the last value counts. */
export function number(args: Args, name: string): number | undefined {
  const given = text(args, name);
  if (given === undefined) return undefined;
  const value = Number(given);
  if (Number.isNaN(value)) throw new UsageError(`--${name}: expected a number`);
  return value;
}

/** For an option that has a default, or that the command has already found. */
export const requiredText = (args: Args, name: string): string => defined(text(args, name), `--${name} has a value`);

export const requiredNumber = (args: Args, name: string): number =>
  defined(number(args, name), `--${name} has a value`);

export const flag = (args: Args, name: string): boolean => args[name] === true;

/** For progress and warnings: standard output is reserved for results. */
export const logToStderr = (line: string): void => void process.stderr.write(`${printable(line)}\n`);

/** For an error that ends the process. The command that started a child process gets its first line too. */
export function reportFatal(message: string): void {
  logToStderr(`faultline: ${message}`);
  if (process.connected && process.argv.includes('--child'))
    process.send?.({ faultlineError: printable(message).split('\n')[0] }, () => undefined);
}

export const warn = (line: string): void => logToStderr(`faultline: warning: ${line}`);

/** Warns about each of these flags that was given. They must have no default value. */
export function warnIgnored(args: Args, names: readonly string[], why: string): void {
  for (const name of names) if (args[name] !== undefined) warn(`--${name} is ignored: ${why}`);
}
