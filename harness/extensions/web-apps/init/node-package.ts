import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Scripts, scriptsIn, scriptTexts } from '../../../config/commands/package-scripts.ts';
import { nestedWords } from '../../../config/commands/shell.ts';
import { UsageError } from '../../../support/errors.ts';
import { buildsOnlyAssets, otherServer } from './asset-scripts.ts';
import { connectionVariables } from './connection.ts';
import { databasesOf, type Program, type Stack } from './findings.ts';
import { mapping, type Project, string } from './project.ts';
import { withImports } from './source-code.ts';
import { literal } from './yaml-text.ts';

const from = 'package.json';
const lockFiles = {
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
  npm: ['package-lock.json'],
};
/** Each runs an installed program, and never downloads one. */
const runners = { npm: ['npx', '--no', '--'], pnpm: ['pnpm', 'exec'], yarn: ['yarn', 'run'], bun: ['bun', 'run'] };
type Manager = keyof typeof runners;

export interface NodePackage {
  readonly content: Readonly<Record<string, unknown>>;
  readonly manager: Manager;
  readonly dependencies: readonly string[];
  readonly scripts: Scripts;
  readonly runner: readonly string[];
}

/** Undefined if there is none, or if it is only for assets. @throws UsageError if package.json is invalid */
export function readNodePackage(project: Project): NodePackage | undefined {
  if (!project.files.includes(from)) return undefined;
  const text = project.text(from);
  let content: NodePackage['content'];
  try {
    content = mapping(JSON.parse(text));
  } catch (error) {
    throw new UsageError(`${from}: not JSON: ${(error as Error).message.replaceAll(/\s+/g, ' ')}`, { cause: error });
  }
  const dependencies = Object.keys({ ...mapping(content.dependencies), ...mapping(content.devDependencies) });
  const other = otherServer(project, dependencies);
  if (other !== undefined) {
    project.guess(`${from} only builds assets`, other);
    return undefined;
  }
  if (content.workspaces !== undefined || project.has('pnpm-workspace.yaml'))
    project.notes.warnings.push("this is the root of a workspace; init guesses better in the application's directory");
  const [manager, source] = managerOf(project, string(content.packageManager));
  project.guess(`package manager: ${manager}`, source);
  return { content, manager, dependencies, scripts: scriptsIn(content.scripts), runner: runners[manager] };
}

/** In a workspace, the lock file is in a parent directory. */
function managerOf(project: Project, declared = ''): readonly [Manager, string] {
  const managers = Object.keys(lockFiles) as Manager[];
  const named = managers.find((name) => declared.startsWith(`${name}@`));
  if (named !== undefined) return [named, from];
  for (let up = '.'; ; up = join(up, '..')) {
    for (const manager of managers) {
      const file = lockFiles[manager].map((name) => join(up, name)).find((path) => project.has(path));
      if (file !== undefined) return [manager, file];
    }
    const directory = resolve(project.directory, up);
    if (project.has(join(up, '.git')) || dirname(directory) === directory) return ['npm', from];
  }
}

/** Whether the project has dependencies, and Node.js can find none of them. */
export function lacksPackages({ directory }: Project, { dependencies }: NodePackage): boolean {
  const paths = ['.pnp.cjs', ...dependencies.map((name) => join('node_modules', name))];
  for (let above = resolve(directory); !paths.some((path) => existsSync(join(above, path))); above = dirname(above))
    if (dirname(above) === above) return dependencies.length > 0;
  return false;
}

/** A project without migrations often creates its tables in such a script. */
const setupScript = /^(db[:-])?(seed|setup|init)([:-]?db)?$/;

/** With `needsMigration`, it also looks for a migration script. */
export function nodeStack(project: Project, node: NodePackage, needsMigration: boolean): Stack {
  const names = [...node.scripts.keys()].filter(
    (name) => /migrat/.test(name) || !buildsOnlyAssets(scriptTexts(node.scripts, name), node.dependencies),
  );
  const first = (...wanted: string[]) => wanted.find((name) => names.includes(name));
  const run = (name: string): Program => {
    checkScript(project, node, name);
    return { command: name === 'start' && node.manager === 'npm' ? ['npm', name] : [node.manager, 'run', name], from };
  };
  const start = prefersBuiltStart(node.scripts) ? 'start:prod' : first('start', 'start:prod', 'serve', 'dev');
  const main = [string(node.content.main), 'server.js', 'app.js', 'api.js'].find(
    (file) => file !== undefined && project.has(file),
  );
  const workers = names.filter(
    (name) =>
      /^(start[:-])?(workers?|consumer|jobs|queue(?=:work|$)|relay)(:(?!dev|watch|build|test)[\w-]+)?$/.test(name) ||
      (name !== start &&
        /^graphile-worker\b(?!.*--(once|schema-only|watch|cleanup))/.test(String(node.scripts.get(name)))),
  );
  const migrate = needsMigration
    ? (first('migrate:deploy', 'db:migrate', 'migrate', 'migrate:up', 'migration:run') ??
      names.find((name) => setupScript.test(name) && createsTables(project, node, name)))
    : undefined;
  const isBuilt = /\b(dist|build|\.output)\b|\bnext start/.test(String(node.scripts.get(start ?? '') ?? main));
  return {
    databases: databasesOf(node.dependencies, from),
    app: start === undefined ? (main ? { command: ['node', literal(main)], from } : undefined) : run(start),
    workers: workers.slice(0, 2).map(run),
    migrate: migrate === undefined ? undefined : run(migrate),
    variables: migrate === undefined ? [] : scriptConnection(project, node, migrate),
    build: isBuilt && node.scripts.has('build') ? `${node.manager} run build` : undefined,
  };
}

/** With `nest start`, all nodes compile into one directory at once. A watcher outlives a crash of the application. */
function prefersBuiltStart(scripts: Scripts): boolean {
  const built = String(scripts.get('start:prod'));
  // A script that selects a mode could also select the production database.
  const isPlain = /^node [^&;|]*$/.test(built) && !/prod/i.test(built);
  return isPlain && /\bnest start\b|--watch\b|\bnodemon\b/.test(String(scripts.get('start')));
}

/** These have a daemon or another machine run the command, where the guard cannot follow. */
const remoteRunner = /^(\S*\/)?(docker|docker-compose|podman|podman-compose|kubectl|ssh|systemctl|pm2)$/;

function checkScript(project: Project, node: NodePackage, name: string): void {
  const texts = scriptTexts(node.scripts, name);
  const text = texts.join('\n');
  const script = `the script '${name}' in ${from}`;
  const runner = texts.flatMap(nestedWords).find((word) => remoteRunner.test(word));
  if (runner !== undefined)
    project.notes.hazards.push(
      `${script} calls ${runner}, whose programs cannot be guarded; use a command that starts the program itself`,
    );
  if (/\bPORT=|(-p|--port)[ =]\d/.test(text))
    project.notes.warnings.push(`${script} has a fixed port, but each node must listen on {{clientPort}}`);
}

/** The source files that a script runs, and those that they import. */
function scriptFiles(project: Project, node: NodePackage, name: string): string[] {
  const words = scriptTexts(node.scripts, name).flatMap(nestedWords);
  const files = words.map((word) => join(word)).filter((word) => project.files.includes(word) && /[jt]s$/.test(word));
  return files.flatMap((file) => withImports(project, file));
}

const createsTables = (project: Project, node: NodePackage, name: string): boolean =>
  scriptFiles(project, node, name).some((file) => /\bcreate\s+table\b/i.test(project.code(file)));

function scriptConnection(project: Project, node: NodePackage, name: string) {
  const context = scriptFiles(project, node, name);
  const configurations = context.map((file) => ({ file, code: project.code(file) }));
  return connectionVariables(project, configurations, context);
}
