/** Combines what the files of a project reveal. Nothing of the project is executed. */

import { basename, resolve } from 'node:path';
import { apiRequests } from './api-requests.ts';
import { composeStacks } from './compose.ts';
import { djangoStack } from './django.ts';
import { drizzleStack } from './drizzle.ts';
import { envFileVariables, variableOf } from './env-files.ts';
import { chooseServices, databaseEnvironment, noteOtherVariables, portVariables } from './environment.ts';
import { fastApiOrFlaskStack } from './fastapi-flask.ts';
import { databasesOf, type Findings, isSql, type Stack } from './findings.ts';
import { knexStack } from './knex.ts';
import { nodeConnections } from './node-connections.ts';
import { lacksPackages, nodeStack, readNodePackage } from './node-package.ts';
import { prismaStack } from './prisma.ts';
import { mapping, Project, string } from './project.ts';
import { railsStack } from './rails.ts';
import { sequelizeStack } from './sequelize.ts';
import { sourceVariables } from './source-code.ts';
import { sqlTables } from './sql-files.ts';
import { pathPrefixVariable, testCommand } from './test-command.ts';
import { procfileWorkers, workerFiles } from './workers.ts';

export interface Inspection {
  readonly directory: string;
  /** Relative to the directory. */
  readonly openApi?: string | undefined;
  readonly operations?: Findings['operations'];
  readonly shell: Readonly<Record<string, string | undefined>>;
}

/** @throws UsageError if package.json or the given API description is invalid */
export async function inspect({ directory, openApi, operations, shell }: Inspection): Promise<Findings> {
  const project = new Project(directory);
  const { missing } = project.notes;
  // The package.json of such a project only builds its assets.
  const fullStack = railsStack(project) ?? djangoStack(project);
  const node = fullStack ? undefined : readNodePackage(project);
  const framework = node ? undefined : (fullStack ?? fastApiOrFlaskStack(project));
  const tool = node
    ? (prismaStack(project, node) ??
      drizzleStack(project, node) ??
      knexStack(project, node) ??
      sequelizeStack(project, node))
    : framework;
  const scripts = node && nodeStack(project, node, tool === undefined);
  const inFiles = envFileVariables(project);
  const inUrls: Stack = { databases: inFiles.flatMap(({ scheme, from }) => databasesOf([scheme], from)) };
  const stacks = [tool, ...composeStacks(project), inUrls, scripts].filter((stack) => stack !== undefined);

  const connections = node ? nodeConnections(project) : [];
  const variables = [
    ...stacks.flatMap((stack) => stack.variables ?? []),
    ...connections,
    ...inFiles,
    ...sourceVariables(project),
  ];
  const services = chooseServices(
    project,
    stacks.flatMap(({ databases = [] }) => databases),
    variables,
  );
  const hasSql = services.some(({ engine }) => isSql(engine));
  const inShell = Object.entries(shell).map(([name, value]) => variableOf(name, value, 'your shell'));
  const environment = {
    ...databaseEnvironment(project, services, variables, inShell, tool?.scheme),
    ...tool?.environment,
    ...pathPrefixVariable(project),
  };
  const ports = portVariables(project, variables);
  noteOtherVariables(project, variables, [...Object.keys(environment), ...ports]);

  const migrate = tool?.migrate ?? scripts?.migrate;
  const { app, workers: known = [], build } = framework ?? scripts ?? {};
  const listed = known.length > 0 ? known : procfileWorkers(project);
  const workers = listed.length > 0 || node === undefined ? listed : workerFiles(project);
  if (migrate === undefined && hasSql)
    missing.push('migrations: add a role with once: true if the database needs them');
  if (app === undefined) missing.push('the command that starts the application (for a cluster, use init --command)');
  if (framework === undefined && ports.length === 0) missing.push('a variable for the port: PORT is assumed');
  const named = [
    ['migrate', migrate] as const,
    ['app', app] as const,
    ...workers.map((one) => ['worker', one] as const),
  ];
  for (const [role, program] of named)
    if (program) project.guess(`${role}: ${program.command.join(' ')}`, program.from);

  const requests = operations === undefined ? await findRequests(project, openApi) : {};
  const tables = operations === undefined ? findTables(project, tool, hasSql) : [];
  return {
    name: string(node?.content.name) ?? basename(resolve(directory)),
    test: testCommand(project, mapping(node?.content.scripts), node?.dependencies),
    lacksPackages: node !== undefined && lacksPackages(project, node),
    portVariables: framework === undefined && ports.length === 0 ? ['PORT'] : ports,
    services,
    environment,
    migrate,
    app,
    workers,
    operations,
    requests,
    tables,
    build,
    notes: project.notes,
  };
}

async function findRequests(project: Project, openApi: string | undefined): Promise<Findings['requests']> {
  const requests = await apiRequests(project, openApi);
  if (Object.keys(requests).length === 0)
    project.notes.missing.push('an OpenAPI description with operations (see --openapi)');
  return requests;
}

function findTables(project: Project, tool: Stack | undefined, hasSql: boolean): Findings['tables'] {
  const tables = tool?.tables?.length ? tool.tables : sqlTables(project);
  if (tables.length === 0 && hasSql) project.notes.missing.push('the names of tables');
  for (const [from, some] of [...Map.groupBy(tables, (table) => table.from)].slice(0, 5)) {
    const names = some.slice(0, 8).map(({ name }) => name);
    project.guess(`tables: ${names.join(', ')}`, from);
  }
  return tables;
}
