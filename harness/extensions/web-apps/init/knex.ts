import { connectionVariables } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import type { NodePackage } from './node-package.ts';
import { bracketed, captures, type Project } from './project.ts';
import { withImports } from './source-code.ts';
import { literal } from './yaml-text.ts';

export function knexStack(project: Project, node: NodePackage): Stack | undefined {
  const [from] = project.find(/(^|\/)knexfile\.[cm]?[jt]s$/);
  if (from === undefined) return undefined;
  const context = withImports(project, from);
  // The knexfile may only re-export its configuration.
  const configurations = context
    .map((file) => ({ file, code: project.code(file) }))
    .filter(({ file, code }) => file === from || /\bconnection['"]?\s*:/.test(code));
  const location = /^knexfile\.[jt]s$/.test(from) ? [] : ['--knexfile', literal(from)];
  return {
    databases: configurations.flatMap(({ file, code }) =>
      databasesOf(captures(code, /\bclient['"]?\s*:\s*['"]([\w-]+)/g), file),
    ),
    variables: connectionVariables(project, configurations, context),
    migrate: { command: [...node.runner, 'knex', 'migrate:latest', ...location], from },
    tables: project.find(/migrations\/.*\.[cm]?[jt]s$/).flatMap((file) => tablesOf(project.code(file), file)),
  };
}

const column =
  /\.(?:\w*[iI]ncrements|\w*[iI]nteger|string|text|uuid|boolean|decimal|float|date\w*|timestamp|enum?)\(\s*['"]([^'"]+)/g;

const tablesOf = (code: string, from: string): Table[] =>
  Array.from(code.matchAll(/\.createTable(?=\(\s*['"]([^'"]+))/g), ({ 0: call, 1: name, index }) => ({
    name: name!,
    columns: captures(bracketed(code, index + call.length), column),
    from,
  }));
