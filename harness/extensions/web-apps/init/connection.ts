/** Finds the environment variables of a connection's settings, whose names need not show their meaning. */
import type { Part, Variable } from './findings.ts';
import { bracketed, captures, type Project } from './project.ts';
import { variablesRead } from './source-code.ts';
import { meaningOf } from './variable-names.ts';

/** The keys of Prisma, Drizzle, Knex and the Node.js drivers, and Django's in upper case. */
const partOfKey: Readonly<Record<string, Part>> = {
  url: 'url',
  directUrl: 'url',
  connection: 'url',
  connectionString: 'url',
  host: 'host',
  port: 'port',
  user: 'user',
  username: 'user',
  password: 'password',
  database: 'database',
  filename: 'database',
  HOST: 'host',
  PORT: 'port',
  USER: 'user',
  PASSWORD: 'password',
  NAME: 'database',
};

const keys = Object.keys(partOfKey).join('|');
/** A key, and its value up to the next key or brace. */
const setting = new RegExp(
  `(?<![\\w.$/-])(${keys})['"]?\\s*[:=](?!=)\\s*((?:(?!,\\s*['"]?\\w+['"]?\\s*:)[^\\n{])*\\{?)`,
  'g',
);

export interface Configuration {
  readonly file: string;
  /** The part of the file that configures the connection. */
  readonly code: string;
}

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
      .map(({ 0: head, index }) => ({ file, code: head + statementAt(code, index + head.length) }));
  });

/** The variables of a SQL connection. `context` has the files that may read variables for the configuration. */
export function connectionVariables(
  project: Project,
  configurations: readonly Configuration[],
  context: readonly string[],
): Variable[] {
  const sources = context.map((file) => ({ file, code: project.code(file) }));
  const named = configurations.flatMap(({ file: from, code }) =>
    [...code.matchAll(setting)].flatMap(([, key, value]) => {
      const isLiteral = /^(['"]|\d)/.test(value!);
      const direct = variablesRead(value!);
      const names = direct.length > 0 || isLiteral ? direct : variablesBehind(value!, sources);
      // A URL may be assembled from its parts, and a condition may read an unrelated variable.
      const isWhole = names.length === 1 && !conditional.test(value!) && !names[0]!.endsWith('_ENV');
      const assumed = isWhole ? partOfKey[key!] : undefined;
      return names.map((name) => ({ name, from, part: meaningOf({ name, from })?.part ?? assumed }));
    }),
  );
  const read = sources.flatMap(({ file: from, code }) => variablesRead(code).map((name) => ({ name, from })));
  return [...named, ...read];
}

/** In JavaScript or Python. */
const conditional = /\s\?\s|\sif\s.*\selse\b/;

/** For a value such as `config.databaseUrl`, the variables on the lines that define its last name. */
function variablesBehind(value: string, sources: readonly Configuration[]): string[] {
  const name = /^(?:\w+\()?(?:\w+\.)*(\w+)/.exec(value)?.[1];
  if (name === undefined) return [];
  const definition = new RegExp(`\\b${name}\\s*[:=]\\s*(\\{[^}]*|[^\\n]*)`, 'g');
  return sources.flatMap(({ code }) =>
    variablesRead(code).includes(name) ? [name] : captures(code, definition).flatMap(variablesRead),
  );
}
