/** Decides whether environment variables fully determine the database that a tool's configuration connects to. */
import type { Part, Variable } from './findings.ts';
import { bracketed, captures, type Project, placeIn } from './project.ts';
import { fixedUrlsIn, variablesRead } from './source-code.ts';
import { meaningOf } from './variable-names.ts';

/** The keys of Prisma, Drizzle, Knex and the Node.js drivers, and Django's in upper case. */
const partOfKey: Readonly<Record<string, Part>> = {
  ...{ url: 'url', directUrl: 'url', connection: 'url', connectionString: 'url', host: 'host', port: 'port' },
  ...{ user: 'user', username: 'user', password: 'password', database: 'database', filename: 'database' },
  ...{ HOST: 'host', PORT: 'port', USER: 'user', PASSWORD: 'password', NAME: 'database' },
};

const keys = Object.keys(partOfKey).join('|');
/** A key, and its value up to the next key or brace. */
const setting = new RegExp(
  `(?<![\\w.$/-])(${keys})['"]?\\s*([:=])(?!=)\\s*((?:(?!,\\s*['"]?\\w+['"]?\\s*:)[^\\n{])*\\{?)`,
  'g',
);

export interface Configuration {
  readonly file: string;
  /** The part of the file that configures the connection, on its original lines. */
  readonly code: string;
}

/** The `text` at `offset` of a file's code. */
export const excerpt = (file: string, code: string, offset: number, text: string): Configuration => ({
  file,
  code: code.slice(0, offset).replaceAll(/./g, '') + text,
});

/** The rest of the line at `start`, and further lines until its brackets close. */
export function statementAt(code: string, start: number): string {
  let end = start;
  while (end < code.length && code[end] !== '\n') end += '({['.includes(code[end]!) ? bracketed(code, end).length : 1;
  return code.slice(start, end);
}

/** Every assignment to one of the names, since any of them may be the one that runs. */
export const definitionsOf = (project: Project, names: readonly string[], files: readonly string[]): Configuration[] =>
  files.flatMap((file) => {
    const code = project.code(file);
    return names
      .flatMap((name) => [...code.matchAll(new RegExp(`\\b${name}\\s*(?::|=(?![=>]))\\s*`, 'g'))])
      .map(({ 0: head, index }) => excerpt(file, code, index, head + statementAt(code, index + head.length)));
  });

/**
 * The variables of the connection. Notes a hazard unless they are shown to select the database. `context` has the files
 * that may read variables for the configuration, and `implied` the variables that its libraries read.
 */
export function connectionVariables(
  project: Project,
  configurations: readonly Configuration[],
  context: readonly string[],
  implied: readonly Variable[] = [],
  family: 'sql' | 'redis' = 'sql',
): Variable[] {
  const sources = context.map((file) => ({ file, code: project.code(file) }));
  const fixed = configurations.flatMap(({ file, code }) => fixedUrlsIn(file, code));
  const unclear = configurations.flatMap(alternativesIn);
  const named = configurations.flatMap(({ file: from, code }) =>
    [...code.matchAll(setting)].flatMap(({ 1: key, 2: operator, 3: value, index }) => {
      const part = partOfKey[key!]!;
      const isLiteral = /^(['"]|\d)/.test(value!);
      const direct = variablesRead(value!);
      const names = direct.length > 0 || isLiteral ? direct : variablesBehind(value!, sources);
      if (names.length === 0 && part !== 'user' && part !== 'password' && !isHarmless.test(value!)) {
        if (isLiteral) fixed.push(placeIn(from, code, index));
        else if (operator === ':' && part !== 'database') unclear.push(placeIn(from, code, index));
      }
      const isChosen = conditional.test(value!);
      if (isChosen && (part === 'url' || part === 'host')) unclear.push(placeIn(from, code, index));
      if (family === 'redis') return names.map((name) => ({ name, from }));
      // A URL may be assembled from its parts, and a condition may read an unrelated variable.
      const assumed = names.length === 1 && !isChosen && !names[0]!.endsWith('_ENV') ? part : undefined;
      return names.map((name) => ({ name, from, part: meaningOf({ name, from })?.part ?? assumed }));
    }),
  );
  const read = sources.flatMap(({ file: from, code }) => variablesRead(code).map((name) => ({ name, from })));
  // A variable that is only read nearby proves nothing about the connection.
  const inside = configurations.flatMap(({ file: from, code }) => {
    const passed = captures(code, /[{(,]\s*(\w+)\s*(?=[,)}])/g).flatMap((name) => variablesBehind(name, sources));
    return [...variablesRead(code), ...passed].map((name) => ({ name, from }));
  });
  const parts = [...implied, ...named, ...inside]
    .flatMap((variable) => meaningOf(variable) ?? [])
    .filter((meaning) => meaning.family !== 'other' && (meaning.family === 'redis') === (family === 'redis'))
    .map(({ part }) => part);
  const hasAddress = parts.includes('url') || (parts.includes('host') && parts.includes('port'));
  if (!hasAddress && fixed.length + unclear.length === 0) unclear.push(configurations[0]?.file ?? context[0]!);
  const advice = 'read the URL, or the host, port and name, from environment variables';
  project.notes.hazards.push(
    ...[...new Set(fixed)].map((place) => `${place} has a fixed database address; ${advice}`),
    ...[...new Set(unclear)]
      .filter((place) => !fixed.includes(place))
      .map(
        (place) =>
          `cannot determine which database ${place} uses; ${advice}. If a variable selects the engine, set it in the file's 'environment'`,
      ),
  );
  if (hasAddress) project.traced.add(family);
  return [...implied, ...named, ...read];
}

/** In JavaScript or Python. */
const conditional = /\s\?\s|\sif\s.*\selse\b/;

/** Settings with which the variables of the address may have no effect. */
const alternatives = [
  // SQLite, unless it is the fallback of a URL or in memory.
  /sqlite3?['"](?![^}]*:memory:)(?<!sqlite:\/\/.*)/g,
  /\b(?:ENGINE|client|dialect)['"]?\s*:\s*[\w.]*(?:env|config)/gi,
  /\b(?:socketPath|unix_socket|read_default_file|hostaddr)['"]?\s*:/g,
  // A whole environment or connection that is computed, or chosen by a condition.
  /\bdevelopment['"]?\s*:\s*[\w.]+\(/g,
  /^\s*(?:\(|\w+\s*=)[^{\n]*\s\?\s/g,
];

function alternativesIn({ file, code }: Configuration): string[] {
  // Without a host and a port, a driver connects to the default server of this machine.
  const local = [...code.matchAll(/\{/g)].filter(({ index }) => {
    const own = bracketed(code, index)
      .slice(1)
      .replaceAll(/\{[^{}]*\}/g, '');
    const has = (keys: string): boolean => new RegExp(`(^|[,\\n])\\s*['"]?(${keys})['"]?\\s*[:,}]`).test(own);
    const hasAddress = has('url|connectionString|use_env_variable') || (has('host|HOST') && has('port|PORT'));
    return has('database|NAME') && !hasAddress && !own.includes(':memory:');
  });
  return [...local, ...alternatives.flatMap((pattern) => [...code.matchAll(pattern)])].map(({ 0: text, index }) =>
    placeIn(file, code, index + text.length),
  );
}

/** An empty string, a database in memory, a TypeScript type, or the start of an object, whose keys are checked too. */
const isHarmless = /^(['"](:memory:)?['"]|string\b|number\b)|\{$/;

/** For a value such as `config.databaseUrl`, the variables on the lines that define its last name. */
function variablesBehind(value: string, sources: readonly Configuration[]): string[] {
  const name = /^(?:\w+\()?(?:\w+\.)*(\w+)/.exec(value)?.[1];
  if (name === undefined) return [];
  const definition = new RegExp(`\\b${name}\\s*[:=]\\s*(\\{[^}]*|[^\\n]*)`, 'g');
  return sources.flatMap(({ code }) =>
    variablesRead(code).includes(name) ? [name] : captures(code, definition).flatMap(variablesRead),
  );
}
