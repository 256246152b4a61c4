import { join } from 'node:path';
import { connectionVariables } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import type { NodePackage } from './node-package.ts';
import { bracketed, captures, type Project } from './project.ts';
import { withImports } from './source-code.ts';

export function sequelizeStack(project: Project, node: NodePackage): Stack | undefined {
  if (!node.dependencies.includes('sequelize-cli')) return undefined;
  const named = project.has('.sequelizerc') ? configIn(project.code('.sequelizerc')) : undefined;
  const from = (named ? [named] : ['config/config.json', 'config/config.js']).find((file) => project.has(file));
  if (from === undefined) return undefined;
  const code = project.code(from);
  const names = captures(code, /\buse_env_variable['"]?\s*:\s*['"](\w+)/g);
  const implied = names.map((name) => ({ name, from, part: 'url' as const }));
  return {
    databases: databasesOf(captures(code, /\bdialect['"]?\s*:\s*['"](\w+)/g), from),
    variables: [...implied, ...connectionVariables(project, [{ file: from, code }], withImports(project, from))],
    migrate: { command: [...node.runner, 'sequelize-cli', 'db:migrate'], from },
    tables: project.find(/migrations\/.*\.[cm]?[jt]s$/).flatMap((file) => tablesOf(project.code(file), file)),
  };
}

/** The path is a string, or the strings in a call of `path.resolve`. */
function configIn(rc: string): string | undefined {
  const value = /\bconfig['"]?\s*:\s*([\w.]+\([^)]*\)|['"][^'"]*['"])/.exec(rc)?.[1];
  return value && join(...captures(value, /['"]([^'"]*)['"]/g));
}

const tablesOf = (code: string, from: string): Table[] =>
  Array.from(code.matchAll(/\.createTable(?=\(\s*['"]([^'"]+))/g), ({ 0: call, 1: name, index }) => ({
    name: name!,
    columns: captures(bracketed(code, index + call.length), /(\w+)['"]?\s*:\s*\{[^{}]*\btype\s*:/g),
    from,
  }));
