/** Generates docs/reference/command-line.md from the commands' declarations. */
import type { Argv, Options } from 'yargs';
import type { CommandEntry } from '../../harness/cli/command.ts';
import { commandGroups, commands } from '../../harness/cli/commands.ts';
import { configOption } from '../../harness/cli/help.ts';
import { exitCodes } from '../../harness/support/exit-codes.ts';
import { code, generatedPage, prose, sentence, splitDescription, table } from './markdown.ts';

/** Stands in for yargs, which has no public way to read declarations back. As there, repeated declarations merge. */
class Declarations {
  readonly flags = new Map<string, Options>();
  readonly positionals = new Map<string, Options>();

  option(name: string, option: Options): this {
    this.flags.set(name, { ...this.flags.get(name), ...option });
    return this;
  }

  options(options: Readonly<Record<string, Options>>): this {
    for (const [name, option] of Object.entries(options)) this.option(name, option);
    return this;
  }

  positional(name: string, option: Options): this {
    this.positionals.set(name, option);
    return this;
  }

  group(names: readonly string[], group: string): this {
    for (const name of names) this.option(name, { group });
    return this;
  }
}

const globalOptions: Readonly<Record<string, Options>> = {
  config: configOption,
  help: { type: 'boolean', alias: 'h', describe: 'print the options and examples of a command' },
  version: { type: 'boolean', describe: 'print the version of faultline' },
};

const exitMeanings: Readonly<Record<keyof typeof exitCodes, string>> = {
  pass: 'the test passed, or a command without a verdict succeeded',
  violation: 'the system violated a guarantee',
  undecided: 'neither a violation nor a pass is proven',
  error: 'faultline or its environment failed',
  usage: 'the command line or an input file is invalid',
};

const nameOf = ({ usage }: CommandEntry): string => usage.split(' ')[0]!;

function defaultOf(option: Options): string | undefined {
  if (option.demandOption) return '**required**';
  if (option.defaultDescription?.startsWith('"')) return code(JSON.parse(option.defaultDescription));
  if (option.defaultDescription !== undefined) return prose(option.defaultDescription);
  return option.default === undefined ? undefined : code(String(option.default));
}

function row(label: string, option: Options): string[] {
  const { text, statedDefault } = splitDescription(label, option.describe);
  const choices = option.choices?.map((choice) => code(String(choice))).join(', ');
  const description = choices === undefined ? text : `${text}. Choices: ${choices}`;
  return [label, option.type ?? 'string', defaultOf(option) ?? statedDefault, description];
}

function flagRow([name, option]: readonly [string, Options]): string[] {
  const spellings = [name, option.alias ?? []].flat().map((word) => code(word.length === 1 ? `-${word}` : `--${word}`));
  return row(spellings.join(', '), option);
}

const columns = ['type', 'default', 'description'];

function flagTables(flags: Iterable<readonly [string, Options]>): string[] {
  const visible = [...flags].filter(([, { hidden }]) => !hidden);
  return [...Map.groupBy(visible, ([, { group }]) => group ?? 'Options:')].flatMap(([title, members]) => [
    title,
    table(['option', ...columns], members.map(flagRow)),
  ]);
}

export async function commandSection(entry: CommandEntry): Promise<string> {
  const declared = new Declarations();
  (await entry.load()).options(declared as unknown as Argv);
  const positionals = [...entry.usage.matchAll(/([<[])(\w+)/g)].map(([, bracket, name]) =>
    row(code(name!), { ...declared.positionals.get(name!), demandOption: bracket === '<' }),
  );
  // Without npx, commands.isolated.test.ts does not execute a line.
  const examples = entry.examples.map((example) => `faultline ${example}`);
  return [
    `## ${nameOf(entry)}`,
    code(`faultline ${entry.usage}`),
    sentence(prose(entry.summary)),
    ['```sh', ...examples, '```'].join('\n'),
    ...(positionals.length === 0 ? [] : [table(['argument', ...columns], positionals)]),
    ...flagTables(declared.flags),
  ].join('\n\n');
}

export async function commandLinePage(): Promise<string> {
  const link = (entry: CommandEntry): string => `[${nameOf(entry)}](#${nameOf(entry)})`;
  const index = commandGroups.map((group) => `- ${group.title}: ${group.commands.map(link).join(', ')}`);
  const exits = Object.entries(exitCodes).map(([name, value]) => [
    String(value),
    exitMeanings[name as keyof typeof exitCodes],
  ]);
  return generatedPage('Command line', [
    'After you [install faultline](../guide/install.md), put `npx` before each command. The [glossary](glossary.md) explains the terms.',
    index.join('\n'),
    'An `<argument>` is required, an `[argument]` is optional, and `..` means that it takes several values. A boolean option takes no value; to turn one off, write it as in `--no-shrink`.',
    '## Global options',
    table(['option', ...columns], Object.entries(globalOptions).map(flagRow)),
    '## Exit codes',
    table(['code', 'meaning'], exits),
    "`maelstrom` uses [Maelstrom's exit codes](maelstrom-compatibility.md#exit-codes), and does not take `--config`.",
    ...(await Promise.all(commands.map(commandSection))),
  ]);
}
