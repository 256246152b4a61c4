import { UsageError, unknownName } from '../support/errors.ts';
import { exitCodes } from '../support/exit-codes.ts';
import { printable } from '../support/terminal.ts';
import { listBugs } from './bugs.ts';
import { columns } from './columns.ts';
import { type Args, type Command, flag, text, texts, warnIgnored } from './command.ts';
import { type Listing, listFaults, listModels, listWorkloads } from './lists.ts';
import { listSystems } from './systems.ts';

interface Catalogue {
  readonly name: string;
  readonly summary: string;
  readonly list: (names: readonly string[], system: string | undefined) => Listing;
  /** The number of names that may follow. */
  readonly maxNames: number;
  readonly usesConfig: boolean;
}

const catalogues: readonly Catalogue[] = [
  {
    name: 'systems',
    summary: 'the systems for --system; with a name, the options and workloads of that system',
    list: ([name]) => listSystems(name),
    maxNames: 1,
    usesConfig: true,
  },
  {
    name: 'workloads',
    summary: 'the workloads for --workload, and what each one checks',
    list: listWorkloads,
    maxNames: 0,
    usesConfig: true,
  },
  {
    name: 'faults',
    summary: 'the faults and scenarios for --nemesis',
    list: listFaults,
    maxNames: 0,
    usesConfig: true,
  },
  {
    name: 'bugs',
    summary: 'the planted bugs for --bug, each with a command that catches it',
    list: listBugs,
    maxNames: Infinity,
    usesConfig: false,
  },
  {
    name: 'models',
    summary: 'the models and properties for check --model, and the isolation levels',
    list: listModels,
    maxNames: 0,
    usesConfig: false,
  },
];

const catalogueNames = catalogues.map(({ name }) => name);

export const list: Command = {
  options: (argv) =>
    argv
      .option('json', { type: 'boolean', describe: 'print JSON' })
      .positional('what', { type: 'string', describe: `one of ${catalogueNames.join(', ')}` })
      .positional('name', {
        type: 'string',
        array: true,
        describe: 'one system or system file; for bugs, some bugs or systems',
      })
      .option('system', { type: 'string', describe: 'list only this system, or only its bugs' }),
  async run(args) {
    const what = text(args, 'what');
    const { data, formatted } = what === undefined ? listCatalogues(args) : listCatalogue(what, args);
    process.stdout.write(flag(args, 'json') ? `${JSON.stringify(data, null, 2)}\n` : printable(formatted));
    return exitCodes.pass;
  },
};

function listCatalogues(args: Args): Listing {
  warnIgnored(args, ['system'], 'it applies only to systems and bugs');
  return {
    data: catalogues.map(({ name, summary }) => ({ name, summary })),
    formatted: columns(catalogues.map(({ name, summary }) => [`faultline list ${name}`, summary])),
  };
}

function listCatalogue(what: string, args: Args): Listing {
  const catalogue = catalogues.find(({ name }) => name === what);
  if (catalogue === undefined) throw unknownName('list', what, catalogueNames);
  const { maxNames, usesConfig } = catalogue;
  const names = [...texts(args, 'name'), ...(what === 'systems' ? texts(args, 'system') : [])];
  const extra = names[maxNames];
  if (extra !== undefined) throw new UsageError(`unexpected argument '${extra}'; see faultline list --help`);
  if (!usesConfig) warnIgnored(args, ['config'], 'this list uses nothing from a config file');
  if (maxNames === 0) warnIgnored(args, ['system'], 'it applies only to systems and bugs');
  return catalogue.list(names, text(args, 'system'));
}
