/** Renders findings as a commented system file. */
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { OperationName } from '../../../../system-under-test/define/operation-forms.ts';
import { operationsSection } from '../../../../system-under-test/define/yaml/starting-file.ts';
import { type Findings, isSql, type Program, placeholder } from './findings.ts';
import { comment, flow } from './yaml-text.ts';

export function systemFile(findings: Findings): string {
  const { hazards, warnings } = findings.notes;
  const lines = [
    '# Written by faultline init from guesses: check each line. Commands run in the directory of this file.',
    ...[...new Set(hazards)].map((hazard) => comment(`UNSAFE: ${hazard}`)),
    ...[...new Set(warnings)].map((warning) => comment(`Check: ${warning}`)),
    ...(findings.build === undefined
      ? []
      : [comment(`Run '${findings.build}' after each change, or you test the old code.`)]),
    `name: ${flow(systemName(findings.name))}`,
    'summary: an application under faults',
    'guard: true # keeps the roles, and the tests of --record, from your own files and databases',
    '',
    'roles:',
    ...indented(roles(findings)),
    'clientsUse: app',
    '',
    ...(findings.operations ? workload(findings.operations) : [...requests(findings), '', ...invariants(findings)]),
  ];
  return `${lines.join('\n')}\n`;
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const fields = (values: Readonly<Record<string, Json>>): string[] =>
  Object.entries(values).map(([name, value]) => `${flow(name)}: ${flow(value)}`);

const systemName = (name: string): string =>
  name
    .replace(/^@.*\//, '')
    .normalize('NFD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^[^a-z]+|-$/g, '') || 'app';

function roles({ services, environment, portVariables, migrate, app, workers, notes }: Findings): string[] {
  const databases = services.map(({ role }) => role);
  const dependsOn = migrate === undefined ? databases : [...databases, 'migrate'];
  const shared = fields(environment);
  const port = fields(Object.fromEntries(portVariables.map((name) => [name, '{{clientPort}}'])));
  const programs = [
    ...(migrate === undefined
      ? []
      : [{ name: 'migrate', program: migrate, own: { once: true, dependsOn: databases } }]),
    { name: 'app', program: app, own: { count: 2, dependsOn } },
    ...workers.map((program, at) => ({
      name: at === 0 ? 'worker' : 'otherWorker',
      program,
      own: { ports: 0, dependsOn },
    })),
  ];
  const environmentOf = (name: string, isFirst: boolean): string[] => {
    const own = name === 'app' ? port : [];
    if (shared.length === 0 || programs.length === 1)
      return own.length + shared.length === 0 ? [] : ['environment:', ...indented([...own, ...shared])];
    if (own.length === 0) return isFirst ? ['environment: &shared', ...indented(shared)] : ['environment: *shared'];
    return [
      'environment:',
      ...indented([...(isFirst ? ['<<: &shared', ...indented(shared)] : ['<<: *shared']), ...own]),
    ];
  };
  return [
    ...services.map(({ role, engine }) => {
      // Many test suites refuse a database without "test" in its name.
      const database = isSql(engine) ? ', database: faultline_test' : '';
      return `${role}: { service: ${engine}${database} } # new and empty in every run`;
    }),
    ...programs.flatMap(({ name, program, own }, at) => [
      `${name}:`,
      ...indented([...fields(own), command(program, notes.hazards.length > 0), ...environmentOf(name, at === 0)]),
    ]),
  ];
}

function command(program: Program | undefined, isUnsafe: boolean): string {
  if (program === undefined) return `command: [${placeholder}] # the program that serves HTTP, and its arguments`;
  if (!isUnsafe) return `command: ${flow(program.command)}`;
  return `command: [${placeholder}] ${comment(`after you resolve UNSAFE above: ${flow(program.command)}`)}`;
}

const workload = (operations: readonly OperationName[]): string[] => [
  '# Optional: a request that shows whether a node is ready for clients.',
  '# status: { request: { path: /health } }',
  '',
  '# Replace each request with the real one. Text in {{ }} and the values of when, ok and failed are JSONata.',
  operationsSection(operations).trimEnd(),
];

function requests(findings: Findings): string[] {
  const found = Object.entries(findings.requests).flatMap(([name, request]) => {
    const line = `${name}: ${flow(request)}`;
    return line.length <= 118 ? [line] : [`${name}:`, ...indented(fields(request))];
  });
  const example = { method: 'POST', path: '/YOUR/ROUTE', body: { item: '{{$randomInt(1, 10)}}' } };
  return [
    '# The load. Keep the requests that compete for the same data. {{NAME.body.id}} reads an earlier response.',
    'requests:',
    ...indented(found.length > 0 ? found : [`placeholder: ${flow(example)} # replace it with a real request`]),
  ];
}

/** Always a comment: a guessed invariant would make a pass or a violation meaningless. */
function invariants(findings: Findings): string[] {
  const names = [...new Set(findings.tables.map(({ name }) => name))];
  const listed = `${names.slice(0, 20).join(', ')}${names.length > 20 ? ', ...' : ''}`;
  return [
    '# What must always be true. Until there is an invariant, faultline run cannot pass.',
    ...(names.length > 0 ? [comment(`The SQL must return no rows. Tables: ${listed}`)] : []),
    '# invariants:',
    `#   ${fields(exampleInvariant(findings))[0]}`,
  ];
}

function exampleInvariant({ services, tables, requests }: Findings): Record<string, Json> {
  const engine = services.find((service) => isSql(service.engine))?.engine;
  if (engine === undefined)
    return { 'the count is not negative': { request: { path: '/YOUR/ROUTE' }, holds: 'body.count >= 0' } };
  const paths = Object.values(requests).map(({ path }) => String(path).toLowerCase());
  const isKey = (column: string): boolean => /.(_id|Id)$/.test(column);
  const candidates = tables
    .map(({ name, columns }) => ({ name, columns: columns.filter((column) => !/^id$|(_at|At)$/.test(column)) }))
    .filter(({ columns }) => columns.length > 0);
  // A table that requests write to, and that refers to another, is the likeliest to have a race.
  const score = ({ name, columns }: (typeof candidates)[number]): number =>
    Number(paths.some((path) => path.includes(name.toLowerCase().split('_').at(-1)!))) + Number(columns.some(isKey));
  const [table] = candidates.reverse().sort((a, b) => score(b) - score(a));
  const quote = engine === 'mysql' ? '`' : '"';
  const quoted = (name: string): string =>
    /^[a-z_][a-z\d_]*$/.test(name) && !reservedWords.includes(name)
      ? name
      : quote + name.replaceAll(quote, quote + quote) + quote;
  const columns = table?.columns.slice(0, 2).map(quoted).join(', ') ?? 'COLUMN';
  const sql = `select ${columns} from ${table ? quoted(table.name) : 'TABLE'} group by ${columns} having count(*) > 1`;
  return { [`no duplicate ${table?.name ?? 'rows'}`]: { sql } };
}

/** Those that are common as names of tables and columns. */
const reservedWords =
  'user order group groups key index from to desc end default check limit rank row table references'.split(' ');
