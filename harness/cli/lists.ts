import { models as modelCatalogue } from '../../checkers/models/models.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { isolationNamed, isolationNames } from '../../checkers/transactions/isolation.ts';
import { faultSummaries, scenarioSummaries } from '../../nemesis/parse-nemesis.ts';
import type { OptionDeclaration } from '../../system-under-test/contract/options.ts';
import { knownWorkloads, requiredOperations } from '../workloads/catalogue.ts';
import { columns } from './columns.ts';

interface Item {
  readonly name: string;
  readonly summary: string;
}

/** What `faultline list` prints: `data` with `--json`, and `formatted` otherwise. */
export interface Listing {
  readonly data: unknown;
  readonly formatted: string;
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

export function listWorkloads(): Listing {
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
  return { data: items, formatted: columns(rows) };
}

export function listFaults(): Listing {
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
  return { data: [...faults, ...scenarios], formatted };
}

export function listModels(): Listing {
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
  return { data: items, formatted: `${columns(rowsOf(items))}\n${levelList}` };
}
