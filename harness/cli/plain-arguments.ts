import type { Argv, Options } from 'yargs';
import type { Args, Command } from './command.ts';

/**
 * Parses the plainest command lines as yargs would, which takes longer to start than a small file takes to check: the
 * values of the list `positional`, flags, and options with one text each. Undefined for anything else.
 */
export function parsePlainArguments(command: Command, positional: string, words: readonly string[]): Args | undefined {
  const declared = optionsOf(command);
  const given = new Map<string, string | true>();
  const positionals: string[] = [];
  for (let at = 0; at < words.length; at++) {
    const word = words[at]!;
    if (isPlainValue(word)) {
      positionals.push(word);
      continue;
    }
    const name = word.slice('--'.length);
    const option = word.startsWith('--') ? declared.get(name) : undefined;
    if (option === undefined || option.coerce !== undefined || given.has(name)) return undefined;
    const value = option.type === 'boolean' || words[++at];
    if (value === undefined || (value !== true && !accepts(option, value))) return undefined;
    given.set(name, value);
  }
  if (positionals.length === 0) return undefined;
  const defaults = [...declared]
    .filter(([, option]) => 'default' in option)
    .map(([name, option]) => [name, option.default]);
  return Object.fromEntries([...defaults, ...given, [positional, positionals]]);
}

/** yargs interprets these words, and removes quotes. */
const isPlainValue = (word: string): boolean => /^[^-"']/.test(word) && !['true', 'false', 'help'].includes(word);

const accepts = ({ type, choices }: Options, value: string): boolean =>
  isPlainValue(value) && (choices?.includes(value) ?? type === 'string');

function optionsOf(command: Command): ReadonlyMap<string, Options> {
  const declared = new Map<string, Options>();
  const recorder = {
    positional: () => recorder,
    option(name: string, option: Options) {
      declared.set(name, option);
      return recorder;
    },
  };
  command.options(recorder as unknown as Argv);
  return declared;
}
