import { dirname } from 'node:path';
import { connectionVariables } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import type { NodePackage } from './node-package.ts';
import { mapping, type Project } from './project.ts';
import { withImports } from './source-code.ts';
import { literal } from './yaml-text.ts';

const datasource = /^\s*datasource\s+\w+\s*\{[^}]*\}/m;

export function prismaStack(project: Project, node: NodePackage): Stack | undefined {
  const schemas = project.find(/\.prisma$/).map((file) => ({ file, code: project.code(file) }));
  const main = schemas.find(({ code }) => datasource.test(code));
  if (main === undefined) return undefined;
  const [block] = datasource.exec(main.code)!;
  // From Prisma 7 on, the URL is in this file instead of the schema.
  const [config] = project.find(/^(prisma\.config|\.config\/prisma)\.[cm]?[jt]s$/);
  const configurations = [
    { file: main.file, code: block },
    ...(config === undefined ? [] : [{ file: config, code: project.code(config) }]),
  ];
  const isLocated = config !== undefined || mapping(node.content.prisma).schema !== undefined;
  // A schema of several files is named by its directory.
  const directory = dirname(main.file);
  const isSplit = schemas.some(({ file, code }) => file.startsWith(`${directory}/`) && !datasource.test(code));
  const isDefault = isLocated || (!isSplit && /^(prisma\/)?schema\.prisma$/.test(main.file));
  const location = isDefault ? [] : ['--schema', literal(isSplit ? directory : main.file)];
  // `migrate dev` may reset a database and write migrations; `migrate deploy` only applies them.
  const action = project.find(/(^|\/)migration\.sql$/).length > 0 ? ['migrate', 'deploy'] : ['db', 'push'];
  return {
    databases: databasesOf([/provider\s*=\s*"(\w+)"/.exec(block)?.[1]], main.file),
    variables: connectionVariables(project, configurations, config ? withImports(project, config) : [main.file]),
    migrate: {
      command: [...node.runner, 'prisma', ...action, ...location],
      from: main.file,
    },
    tables: schemas.flatMap(({ file, code }) => tablesOf(code, file)),
  };
}

const tablesOf = (code: string, from: string): Table[] =>
  Array.from(code.matchAll(/^\s*model\s+(\w+)\s*\{([\s\S]*?)^\s*\}/gm), ([, model, body]) => ({
    name: /@@map\((?:name:\s*)?"([^"]+)"/.exec(body!)?.[1] ?? model!,
    columns: Array.from(
      body!.matchAll(/^\s*(\w+)\s+(?:String|Int|BigInt|Boolean|DateTime|Decimal|Float)\b(.*)/gm),
      ([, field, attributes]) => /@map\((?:name:\s*)?"([^"]+)"/.exec(attributes!)?.[1] ?? field!,
    ),
    from,
  }));
