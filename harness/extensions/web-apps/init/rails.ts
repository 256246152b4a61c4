import { databasesOf, type Stack, type Table, type Variable } from './findings.ts';
import { captures, mapping, type Project, string } from './project.ts';
import { variablesRead } from './source-code.ts';

const from = 'config/database.yml';

export function railsStack(project: Project): Stack | undefined {
  if (!project.has('bin/rails')) return undefined;
  const databases = Object.entries(developmentDatabases(project));
  const gems = project.has('Gemfile') ? captures(project.code('Gemfile'), /^\s*gem ['"]([\w-]+)/gm) : [];
  const server = ['server', '-b', '{{host}}', '-p', '{{clientPort}}', '--pid', '{{directory}}/server.pid'];
  return {
    databases: [
      ...databases.flatMap(([, settings]) => databasesOf([string(mapping(settings).adapter)], from)),
      ...databasesOf(gems, 'Gemfile'),
    ],
    variables: [
      ...(gems.includes('sidekiq') ? [{ name: 'REDIS_URL', from: 'Gemfile' }] : []),
      ...databases.flatMap(([name, settings], at) => urlVariables(name, mapping(settings), at === 0)),
      ...(project.has(from) ? variablesRead(project.code(from)).map((name) => ({ name, from })) : []),
    ],
    // Rails also prepares the test database in development, unless DATABASE_URL or SKIP_TEST_DATABASE is set.
    // A Spring server that is already running would run the command outside the guard.
    environment: { RAILS_ENV: 'development', SKIP_TEST_DATABASE: 'true', DISABLE_SPRING: '1' },
    migrate: { command: ['bin/rails', 'db:prepare'], from: 'bin/rails' },
    app: { command: ['bin/rails', ...server], from: 'bin/rails' },
    workers: gems.includes('sidekiq') ? [{ command: ['bundle', 'exec', 'sidekiq'], from: 'Gemfile' }] : [],
    tables: project.has('db/schema.rb') ? tablesOf(project.code('db/schema.rb')) : [],
  };
}

/** By name. An ERB expression is replaced by the names of the variables that it reads, if they decide its value. */
function developmentDatabases(project: Project): Readonly<Record<string, unknown>> {
  if (!project.has(from)) return { primary: {} };
  const read = () => {
    const text = project.text(from).replaceAll(/<%(=?)([\s\S]*?)%>/g, (_, prints: string, ruby: string) => {
      const names = /^\s*ENV\b(?!.* (\?|if|unless) )/.test(ruby) ? variablesRead(ruby) : [];
      return prints === '' ? ruby.replaceAll(/./g, '') : ['ERB', ...names].join('-');
    });
    return project.data(from, text);
  };
  const development = mapping(project.attempt(read)).development;
  if (typeof development === 'string') return { primary: { url: development } };
  const values = Object.values(mapping(development));
  const isSeveral = values.length > 0 && values.every((value) => Object.keys(mapping(value)).length > 0);
  return isSeveral ? mapping(development) : { primary: development };
}

/** NAME_DATABASE_URL, or DATABASE_URL for `primary`, overrides a database's settings, unless they include `url`. */
function urlVariables(name: string, settings: Record<string, unknown>, isMain: boolean): Variable[] {
  const database = isMain || settings.replica === true ? undefined : name.replaceAll(/\W/g, '_');
  const common = { from, part: 'url', scheme: string(settings.adapter), database } as const;
  if (settings.url === undefined)
    return [{ ...common, name: name === 'primary' ? 'DATABASE_URL' : `${name.toUpperCase()}_DATABASE_URL` }];
  const names = /^ERB-([\w-]+)$/.exec(String(settings.url))?.[1]?.split('-') ?? [];
  return names.map((variable) => ({ ...common, name: variable }));
}

const tablesOf = (code: string): Table[] =>
  Array.from(code.matchAll(/create_table "([^"]+)"([\s\S]*?)^\s*end/gm), ([, name, body]) => ({
    name: name!,
    columns: captures(body!, /^\s*t\.(?!check_constraint)\w+ "([^"]+)"/gm),
    from: 'db/schema.rb',
  }));
