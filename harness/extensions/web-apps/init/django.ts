import { basename, dirname } from 'node:path';
import { type Configuration, connectionVariables, definitionsOf, statementAt } from './connection.ts';
import { databasesOf, type Stack, type Table } from './findings.ts';
import { captures, type Project } from './project.ts';
import { pythonOf, pythonPackages } from './python.ts';
import { withImports } from './source-code.ts';

export function djangoStack(project: Project): Stack | undefined {
  const from = 'manage.py';
  if (!project.files.includes(from)) return undefined;
  const module = /DJANGO_SETTINGS_MODULE['"]\s*,\s*['"]([\w.]+)/.exec(project.code(from))?.[1];
  const path = module?.replaceAll('.', '/');
  const settings = [`${path}.py`, `${path}/__init__.py`].find((file) => project.files.includes(file));
  const context = settings === undefined ? [from] : withImports(project, settings);
  const configurations = databaseSettings(project, context);
  const python = pythonOf(project);
  const [celery] = project.find(/^\w+\/celery\.py$/);
  const rq = context.find((file) => /['"]django_rq['"]/.test(project.code(file)));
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
      ...pythonPackages(project).flatMap((one) => databasesOf([one.name], one.from)),
    ],
    variables: [...implied, ...connectionVariables(project, configurations, context)],
    // Otherwise the shell could select settings that were not inspected.
    environment: module === undefined ? {} : { DJANGO_SETTINGS_MODULE: module },
    migrate: { command: [...python, from, 'migrate', '--noinput'], from },
    app: { command: [...python, from, 'runserver', '--noreload', '{{host}}:{{clientPort}}'], from },
    workers: celery
      ? [{ command: [...python, '-m', 'celery', '-A', dirname(celery), 'worker'], from: celery }]
      : rq
        ? [{ command: [...python, from, 'rqworker'], from: rq }]
        : [],
    tables: project.find(/\/models(\/\w+)?\.py$/).flatMap((file) => tablesOf(project.code(file), file)),
  };
}

/** The statements that change `DATABASES`, and those that define the names in them. */
function databaseSettings(project: Project, context: readonly string[]): Configuration[] {
  const statements = context.flatMap((file) => {
    const code = project.code(file);
    return Array.from(code.matchAll(/^[ \t]*DATABASES\b/gm), ({ index }) => ({
      file,
      code: statementAt(code, index).replace(/\]\s*=/, ':'),
    }));
  });
  const all = new Map(statements.map((one) => [one.file + one.code, one]));
  for (const { code } of all.values()) {
    const names = captures(code, wholeDatabase).filter((name) => name !== 'DATABASES');
    for (const one of definitionsOf(project, names, context)) all.set(one.file + one.code, one);
  }
  return [...all.values()];
}

/** A name that stands for all settings of a database. */
const wholeDatabase =
  /(?:^[ \t]*\w+ = |['"]default['"]\s*:|\*\*|\.update\(|[)}] if .* else )\s*([A-Za-z_][\w.]*)(?![\w.([])/gm;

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
