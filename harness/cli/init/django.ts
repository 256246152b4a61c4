import { basename, dirname, join } from 'node:path';
import { type Configuration, connectionVariables } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import { bracketed, captures, type Project } from './project.ts';
import { withImports } from './source-code.ts';

export function djangoStack(project: Project): Stack | undefined {
  const from = 'manage.py';
  if (!project.files.includes(from)) return undefined;
  const module = /DJANGO_SETTINGS_MODULE['"]\s*,\s*['"]([\w.]+)/.exec(project.code(from))?.[1];
  const path = module?.replaceAll('.', '/');
  const settings = [`${path}.py`, `${path}/__init__.py`].find((file) => project.files.includes(file));
  const context = settings === undefined ? [from] : withImports(project, settings);
  const configurations = context.flatMap((file) => databaseSettings(file, project.code(file)));
  const [requirements] = project.find(/^(requirements.*\.txt|pyproject\.toml|Pipfile)$/);
  const python = pythonOf(project);
  const [celery] = project.find(/^\w+\/celery\.py$/);
  // dj-database-url and django-environ read DATABASE_URL, unless the call names another variable.
  const implied = configurations.flatMap(({ file, code }) =>
    captures(code, /(?:dj_database_url\.config|\.db(?:_url)?)\(\s*((?:(?:env|var)\s*=\s*)?['"]\w+|)/g).map((first) => ({
      name: /\w+$/.exec(first)?.[0] ?? 'DATABASE_URL',
      from: file,
      part: 'url' as const,
    })),
  );
  return {
    databases: [
      ...configurations.flatMap(({ file, code }) => databasesOf(captures(code, /\.db\.backends\.([a-z]+)/g), file)),
      ...(requirements ? databasesOf(captures(project.code(requirements), /^\W*([\w-]+)/gm), requirements) : []),
    ],
    variables: connectionVariables(project, configurations, context, implied),
    // Otherwise the shell could select settings that were not inspected.
    environment: module === undefined ? {} : { DJANGO_SETTINGS_MODULE: module },
    migrate: { command: [...python, from, 'migrate', '--noinput'], from },
    app: { command: [...python, from, 'runserver', '--noreload', '{{host}}:{{clientPort}}'], from },
    workers: celery ? [{ command: [...python, '-m', 'celery', '-A', dirname(celery), 'worker'], from: celery }] : [],
    tables: project.find(/\/models(\/\w+)?\.py$/).flatMap((file) => tablesOf(project.code(file), file)),
  };
}

function pythonOf(project: Project): string[] {
  if (project.has('uv.lock')) return ['uv', 'run', 'python'];
  if (project.has('poetry.lock')) return ['poetry', 'run', 'python'];
  if (project.has('Pipfile')) return ['pipenv', 'run', 'python'];
  return [['.venv', 'venv'].map((name) => join(name, 'bin/python')).find((path) => project.has(path)) ?? 'python3'];
}

/** The statements that assign to `DATABASES`. */
const databaseSettings = (file: string, code: string): Configuration[] =>
  Array.from(code.matchAll(/^[ \t]*DATABASES\b(?:\[[^\]]*\])*([^\n({]*)/gm), ({ 0: head, index }) => {
    const end = index + head.length;
    const statement = head.replace(/\]\s*=/, ':') + (/[({]/.test(code[end] ?? '') ? bracketed(code, end) : '');
    return { file, code: code.slice(0, index).replaceAll(/./g, '') + statement };
  });

/** A table is named APP_MODEL by default, and a foreign key's column FIELD_id. */
function tablesOf(code: string, from: string): Table[] {
  const app = basename(from.replace(/\/models(\/\w+)?\.py$/, ''));
  return [...code.matchAll(/^class (\w+)\([^)]*Model\):((?:\n(?:[ \t].*)?)*)/gm)]
    .filter(([, , body]) => !/(abstract|proxy)\s*=\s*True/.test(body!))
    .map(([, model, body]) => ({
      name: /db_table\s*=\s*['"]([^'"]+)/.exec(body!)?.[1] ?? `${app}_${model}`.toLowerCase(),
      columns: Array.from(
        body!.matchAll(/^\s+(\w+)\s*=\s*models\.(?:(ForeignKey|OneToOneField)|(?!ManyToMany)\w+Field)\((.*)/gm),
        ([, field, key, rest]) => /db_column\s*=\s*['"]([^'"]+)/.exec(rest!)?.[1] ?? (key ? `${field}_id` : field!),
      ),
      from,
    }));
}
