import { join } from 'node:path';
import { connectionVariables } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import type { NodePackage } from './node-package.ts';
import { bracketed, type Project } from './project.ts';
import { withImports } from './source-code.ts';

export function drizzleStack(project: Project, node: NodePackage): Stack | undefined {
  const [from] = project.find(/^drizzle\.config\.([jt]s|json)$/);
  if (from === undefined) return undefined;
  const code = project.code(from);
  const option = (name: string) => new RegExp(`\\b${name}['"]?\\s*:\\s*['"\`]([^'"\`]+)`).exec(code)?.[1];
  const out = join(option('out') ?? 'drizzle', '/');
  const hasMigrations = project.find(/\.sql$/).some((file) => file.startsWith(out));
  const isSnakeCase = option('casing') === 'snake_case';
  return {
    databases: databasesOf([option('dialect')], from),
    variables: connectionVariables(project, [{ file: from, code }], withImports(project, from)),
    migrate: { command: [...node.runner, 'drizzle-kit', hasMigrations ? 'migrate' : 'push'], from },
    tables: project.find(/(schema|db|models?)\b.*\.[jt]s$/).flatMap((file) => tablesOf(project, file, isSnakeCase)),
  };
}

/** A column without a name of its own is named after its key. */
function tablesOf(project: Project, from: string, isSnakeCase: boolean): Table[] {
  const code = project.code(from);
  const cased = (key: string) => (isSnakeCase ? key.replaceAll(/(?<=.)[A-Z]/g, '_$&').toLowerCase() : key);
  return Array.from(code.matchAll(/\b(?:pg|mysql)Table\(\s*['"]([^'"]+)['"][^{]*/g), ({ 0: head, 1: name, index }) => ({
    name: name!,
    columns: Array.from(
      bracketed(code, index + head.length).matchAll(/(\w+):\s*[\w.]+\(\s*(?:['"]([^'"]+)['"])?/g),
      ([, key, column]) => column ?? cased(key!),
    ),
    from,
  }));
}
