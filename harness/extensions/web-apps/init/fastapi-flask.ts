/** FastAPI and Flask, with SQLAlchemy and Alembic. */
import { databasesOf, type Program, type Stack, type Variable } from './findings.ts';
import { captures, type Project } from './project.ts';
import { pythonOf, pythonPackages } from './python.ts';
import { sourceFiles } from './source-code.ts';

const address = ['--host', '{{host}}', '--port', '{{clientPort}}'];

/** By package. A project with an asynchronous driver often has another one only for its tools. */
const schemes = [
  [/^asyncpg$/i, 'postgresql+asyncpg'],
  [/^psycopg2(-binary)?$/i, 'postgresql+psycopg2'],
  [/^psycopg(-binary)?$/i, 'postgresql+psycopg'],
  [/^pymysql$/i, 'mysql+pymysql'],
  [/^mysqlclient$/i, 'mysql+mysqldb'],
] as const;

export function fastApiOrFlaskStack(project: Project): Stack | undefined {
  const files = sourceFiles(project).filter((file) => /^[\w/]+\.py$/.test(file));
  const [app] = files.flatMap((file) => serverIn(project, file) ?? []);
  if (app === undefined) return undefined;
  const migrate = migrationOf(project, app);
  const packages = pythonPackages(project);
  const hasPackage = (pattern: RegExp): boolean => packages.some(({ name }) => pattern.test(name));
  const withPython = ({ command, from }: Program): Program => ({
    command: [...pythonOf(project), '-m', ...command],
    from,
  });
  return {
    databases: packages.flatMap(({ name, from }) => databasesOf([name], from)),
    variables: files.flatMap((file) => settingsFields(project.code(file), file)),
    scheme: hasPackage(/sqlalchemy|sqlmodel/i) ? schemes.find(([driver]) => hasPackage(driver))?.[1] : undefined,
    migrate: migrate && withPython(migrate),
    app: withPython({
      command: [...app.command, ...(isFlask(app) ? ['run', '--no-reload'] : []), ...address],
      from: app.from,
    }),
  };
}

const isFlask = ({ command }: Program): boolean => command[0] === 'flask';

/** The module that loads the application, and its arguments, if the file has the application or its factory. */
function serverIn(project: Project, from: string): Program | undefined {
  const code = project.code(from);
  const call = /^(?:(\w+)(?:: *[\w.]+)?|[ \t]+\w+) *= *(?:\w+\.)?(FastAPI|Flask)\(/m.exec(code);
  if (call === null) return undefined;
  const factory = captures(code.slice(0, call.index), /^def (\w+)/gm).at(-1);
  const instance = call[1] ?? new RegExp(`^(\\w+) *= *${factory}\\(`, 'm').exec(code)?.[1];
  const name = instance ?? factory;
  if (name === undefined) return undefined;
  const target = `${from.replace(/(\/__init__)?\.py$/, '').replaceAll('/', '.')}:${name}`;
  if (call[2] === 'Flask') return { command: ['flask', '--app', target], from };
  return { command: ['uvicorn', ...(instance === undefined ? ['--factory'] : []), target], from };
}

function migrationOf(project: Project, app: Program): Program | undefined {
  if (project.has('alembic.ini')) return { command: ['alembic', 'upgrade', 'head'], from: 'alembic.ini' };
  // Flask-Migrate's layout.
  const from = 'migrations/alembic.ini';
  return isFlask(app) && project.has(from) ? { command: [...app.command, 'db', 'upgrade'], from } : undefined;
}

/** Pydantic reads each field of a settings class from the variable of that name, by default in any case. */
function settingsFields(code: string, from: string): Variable[] {
  return captures(code, /^class \w+\([^)]*BaseSettings[^)]*\):(.*(?:\r?\n(?:[ \t].*)?)*)/gm).flatMap((body) => {
    const prefix = /\benv_prefix['"]?\s*[=:]\s*['"](\w*)/.exec(body)?.[1] ?? '';
    return captures(body, /^(?: {2,4}|\t)(\w+) *:/gm).map((field) => ({ name: (prefix + field).toUpperCase(), from }));
  });
}
