import yargs from 'yargs';
import { faultNameIn } from '../../nemesis/fault-length.ts';
import { splitFaults } from '../../nemesis/fault-list.ts';
import { nemesisNames } from '../../nemesis/parse-nemesis.ts';
import { systemNames } from '../config/systems.ts';
import { UsageError, unknownName } from '../support/errors.ts';
import { workloads } from '../workloads/catalogue.ts';
import { commands } from './commands.ts';

/** Hints for options that users pass to the wrong command. */
const misplacedOptionHints: Readonly<Record<string, string>> = {
  'run --seeds': 'for many seeds: faultline simulate --seeds 1..100, or a campaign; --seed repeats one run',
  'campaign --seeds': 'set repeat: 10 in the campaign file; for many seeds: faultline simulate --seeds 1..100',
  'simulate --seed': 'use --seeds 7 for one seed, or --seeds 1..100 for many',
};

/** Turns the parser's `message` into a usage error that explains what is wrong with the arguments and how to fix it. */
export async function explainUsageError(given: readonly string[], message: string): Promise<UsageError> {
  const [command, ...words] = positionalsOf(given);
  if (command === undefined) return new UsageError(message);
  const entry = commands.find(({ usage }) => nameIn(usage) === command);
  if (entry === undefined)
    return unknownName(
      'command',
      command,
      commands.map(({ usage }) => nameIn(usage)),
    );
  const help = await (await entry.load()).options(yargs([])).getHelp();
  const known = [...[...help.matchAll(/^ +(?:-\w, )?(--[\w-]+)/gm)].map((match) => match[1]!), '--config'];
  const unknownOption = optionsIn(given).find((name) => !known.includes(name.replace(/^--no-/, '--')));
  if (unknownOption !== undefined) {
    const instead = misplacedOptionHints[`${command} ${unknownOption}`];
    if (instead !== undefined) return new UsageError(`${command} has no ${unknownOption}: ${instead}`);
    return unknownName(`option of ${command}`, unknownOption, known);
  }
  const intended = known.includes('--system') ? intendedOptions(words) : undefined;
  if (intended !== undefined) return new UsageError(`did you mean: faultline ${command} ${intended}`);
  if (message.startsWith('Not enough non-option')) return new UsageError(`missing argument: faultline ${entry.usage}`);
  const [, extra] = /^Unknown (?:command|argument)s?: (.*)$/.exec(message) ?? [];
  // A URL may contain a password.
  const shown = extra?.replace(/\/\/.*@/s, '//…@');
  if (shown !== undefined) return new UsageError(`unexpected argument '${shown}'; see faultline ${command} --help`);
  const [, first] = /^Missing required arguments?: (\w+)/.exec(message) ?? [];
  if (first === undefined) return new UsageError(message);
  return new UsageError(`missing --${first}; see faultline ${command} --help`);
}

const nameIn = (usage: string): string => usage.split(' ')[0]!;

/**
 * If every positional argument is a system, workload or nemesis name, returns the options that were probably intended.
 */
function intendedOptions(words: readonly string[]): string | undefined {
  const lists = {
    '--system': systemNames(),
    '--workload': workloads.map(({ name }) => name),
    '--nemesis': nemesisNames,
  };
  const options = words.map((word) => {
    const kinds = splitFaults(word).map(faultNameIn);
    const list = Object.entries(lists).find(([, names]) => kinds.every((kind) => names.includes(kind)));
    return list && `${list[0]} ${word}`;
  });
  return options.length === 0 || options.includes(undefined) ? undefined : options.join(' ');
}

/** Arguments that are neither options nor, as far as can be determined, option values. */
const positionalsOf = (given: readonly string[]): string[] =>
  given.filter((word, at) => !word.startsWith('-') && !/^--[^=]+$/.test(given[at - 1] ?? ''));

const optionsIn = (given: readonly string[]): string[] => given.flatMap((word) => /^--[\w-]+/.exec(word) ?? []);
