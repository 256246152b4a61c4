/** Decides whether environment variables fully determine the database that a tool's configuration connects to. */
import type { Part, Variable } from './findings.ts';
import { captures, type Project, placeIn } from './project.ts';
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

/**
 * The variables of the connection. Notes a hazard unless they are shown to select the database. `context` has the files
 * that may read variables for the configuration, and `implied` the variables that its libraries read.
 */
export function connectionVariables(
  project: Project,
  configurations: readonly Configuration[],
  context: readonly string[],
  implied: readonly Variable[] = [],
): Variable[] {
  const sources = context.map((file) => ({ file, code: project.code(file) }));
  const fixed = configurations.flatMap(({ file, code }) => fixedUrlsIn(file, code));
  const unclear: string[] = [];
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
      // A URL may be assembled from its parts, and a condition may read an unrelated variable.
      const assumed = names.length === 1 && !names[0]!.endsWith('_ENV') ? part : undefined;
      return names.map((name) => ({ name, from, part: meaningOf({ name, from })?.part ?? assumed }));
    }),
  );
  const read = sources.flatMap(({ file: from, code }) => variablesRead(code).map((name) => ({ name, from })));
  const variables = [...implied, ...named, ...read];
  const parts = variables.map(meaningOf).map((meaning) => (meaning?.family === 'redis' ? undefined : meaning?.part));
  const hasAddress = parts.includes('url') || (parts.includes('host') && parts.includes('port'));
  if (!hasAddress && fixed.length + unclear.length === 0) unclear.push(configurations[0]?.file ?? context[0]!);
  const advice = 'read the URL, or the host, port and name, from environment variables';
  project.notes.hazards.push(
    ...[...new Set(fixed)].map((place) => `${place} has a fixed database address; ${advice}`),
    ...unclear.map((place) => `cannot tell which database ${place} uses; ${advice}`),
  );
  return variables;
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
