import type { Argv } from 'yargs';
import { models as modelCatalogue } from '../../checkers/index.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { isolationNamed, isolationNames } from '../../checkers/transactions/isolation.ts';
import { faultSummaries, scenarioSummaries } from '../../nemesis/parse-nemesis.ts';
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { printable } from '../support/terminal.ts';
import { knownWorkloads, requiredOperations } from '../workloads/catalogue.ts';
import { columns } from './columns.ts';
import { type Args, type Command, flag } from './command.ts';

interface Item {
  readonly name: string;
  readonly summary: string;
}

export const jsonOption = (argv: Argv): Argv => argv.option('json', { type: 'boolean', describe: 'print JSON' });

/** Prints `data` as JSON if `--json` was given, and `formatted` otherwise. Returns the exit code. */
export function printList(args: Args, data: unknown, formatted: string): number {
  process.stdout.write(flag(args, 'json') ? `${JSON.stringify(data, null, 2)}\n` : printable(formatted));
  return exitCodes.pass;
}

const rowsOf = (items: readonly Item[], indent = ''): (readonly [string, string])[] =>
  items.map(({ name, summary }) => [`${indent}${name}`, summary]);

export interface OptionDescription extends Item {
  readonly default: string;
  /** Both are absent if any positive integer is allowed. */
  readonly values?: readonly string[];
  readonly format?: string;
}

export const describeOptions = (options: Readonly<Record<string, OptionDeclaration>>): OptionDescription[] =>
  Object.entries(options).map(([name, option]) => ({
    name,
    summary: option.summary,
    default: option.default,
    ...(option.values === undefined ? {} : { values: option.values }),
    ...(option.format && { format: option.format.expected }),
  }));

export const optionRow = (option: OptionDescription): readonly [string, string] => [
  `${option.name}=${option.values?.join('|') ?? (option.format ? 'VALUE' : 'N')}`,
  `${option.summary} (default ${option.default})`,
];

export const workloads: Command = {
  options: jsonOption,
  async run(args) {
    const items = knownWorkloads().map((workload) => ({
      name: workload.name,
      summary: workload.summary,
      operations: requiredOperations(workload),
      ...(workload.options && { options: describeOptions(workload.options) }),
    }));
    const rows = items.flatMap(({ name, summary, options = [] }) => [
      [name, summary] as const,
      ...options.map(optionRow).map(([usage, meaning]) => ['', `--option ${usage}: ${meaning}`] as const),
    ]);
    return printList(args, items, columns(rows));
  },
};

export const faults: Command = {
  options: jsonOption,
  async run(args) {
    const faults = faultSummaries.map(([name, summary]) => ({ name, kind: 'fault', summary }));
    const scenarios = scenarioSummaries.map(([name, summary]) => ({ name, kind: 'scenario', summary }));
    const formatted = columns([
      ['none', 'no faults'],
      ...rowsOf(faults),
      ['all', 'every fault that the system, the workload and the environment support; no scenarios'],
      ['', ''],
      ['scenarios', 'fixed sequences of faults, each leading to a state that random faults rarely reach:'],
      ...rowsOf(scenarios, '  '),
    ]);
    return printList(args, [...faults, ...scenarios], formatted);
  },
};

export const models: Command = {
  options: jsonOption,
  async run(args) {
    const items = [
      ...[...modelCatalogue.values()].map(({ name, summary }) => ({ name, kind: 'model', summary })),
      {
        name: 'list-append',
        kind: 'transactions',
        summary: 'transactions that read and append to several lists; any --isolation',
      },
      {
        name: 'rw-register',
        kind: 'transactions',
        summary:
          'transactions that read and write several registers, each value written once; any --isolation; --initial VALUE',
      },
      ...[...properties].map(([name, { summary }]) => ({ name, kind: 'property', summary })),
    ];
    const levels = [...Map.groupBy(isolationNames, isolationNamed).values()].map((names) => `  ${names.join(', ')}\n`);
    const levelList = `Levels for --isolation, with their aliases:\n${levels.join('')}`;
    return printList(args, items, `${columns(rowsOf(items))}\n${levelList}`);
  },
};
