/** Chooses the services, and points every database variable away from the team's own databases. */
import { isExample } from './env-files.ts';
import { type Database, databasesOf, engineOf, isSql, placeholder, type Service, type Variable } from './findings.ts';
import type { Project } from './project.ts';
import { type Meaning, meaningOf } from './variable-names.ts';

/** `.invalid` never resolves (RFC 6761). An empty value would make many programs use their default server. */
const unreachable = `${placeholder}.invalid`;

/** PostgreSQL's drivers read these themselves, for each part of the address that the code does not give them. */
const libpqParts = { PGHOST: 'host', PGPORT: 'port', PGUSER: 'user', PGPASSWORD: 'password', PGDATABASE: 'database' };

/** The first SQL database and the first Redis or Valkey in `databases`, or else those that variables are named after. */
export function chooseServices(
  project: Project,
  databases: readonly Database[],
  variables: readonly Variable[],
): Service[] {
  const named = variables.flatMap((variable) => {
    const { family, part } = meaningOf(variable) ?? {};
    return part === 'url' || part === 'host' ? databasesOf([family], variable.from) : [];
  });
  const sql = [...databases, ...named].find(({ engine }) => isSql(engine));
  const cache = [...databases, ...named].find(({ engine }) => engine === 'redis' || engine === 'valkey');
  const services = [sql && { ...sql, role: 'db' }, cache && { ...cache, role: cache.engine }].filter(
    (service) => service !== undefined,
  ) as Service[];
  for (const { role, engine, from } of services) project.guess(`${role}: ${engine}`, from);
  for (const { engine, from } of databases)
    if (engine === 'other' || (isSql(engine) && engine !== sql?.engine))
      project.notes.warnings.push(`${from} names a database that the file does not start`);
  if (services.length === 0) project.notes.missing.push('a database: add a role such as db: { service: postgres }');
  return services;
}

/** `shell` has the variables of the user's shell, which nodes inherit. */
export function databaseEnvironment(
  project: Project,
  services: readonly Service[],
  variables: readonly Variable[],
  shell: readonly Variable[],
  defaultScheme: string | undefined,
): Record<string, string> {
  const { warnings } = project.notes;
  const values = new Map<string, string>();
  const untouched: string[] = [];
  const connected = new Set<Service>();
  let postgresInParts: Service | undefined;
  for (const [name, sightings] of Map.groupBy([...variables, ...shell], (variable) => variable.name)) {
    const variable = sightings.find(({ part }) => part) ?? sightings.find(meaningOf);
    if (variable === undefined) continue;
    const scheme = sightings.find((one) => one.scheme)?.scheme;
    const isSwitch = sightings.some((one) => one.isSwitch) && !sightings.some((one) => one.isSwitch === false);
    const meaning = meaningOf({ ...variable, scheme, isSwitch })!;
    const isInProject = !shell.includes(sightings[0]!);
    const service = serviceFor(meaning, services);
    if (meaning.part === undefined) {
      if (isInProject) untouched.push(name);
    } else if (service !== undefined) {
      const withDriver = scheme?.includes('+') ? scheme : (defaultScheme ?? scheme);
      values.set(name, templateFor({ ...variable, scheme: withDriver }, meaning, service));
      project.guess(`${name}: the ${meaning.part.replace('url', 'URL')} of ${service.role}`, variable.from);
      if (isInProject && ['url', 'host'].includes(meaning.part)) connected.add(service);
      if (isInProject && meaning.family === 'postgres' && meaning.part !== 'url') postgresInParts = service;
    } else if (isInProject || services.some(({ engine }) => engine === 'postgres' && name.startsWith('PG'))) {
      values.set(name, unreachable);
      warnings.push(`${name} (${variable.from}) fits no service, and is set to ${unreachable}: give it a test value`);
    }
  }
  for (const [name, part] of Object.entries(libpqParts))
    if (postgresInParts !== undefined && !values.has(name))
      values.set(name, `{{services.${postgresInParts.role}.${part}}}`);
  for (const service of services.filter((one) => !connected.has(one))) {
    const name = service.role === 'db' ? 'DATABASE_URL' : 'REDIS_URL';
    values.set(name, `{{urls.${service.role}}}`);
    warnings.push(`found no variable for the address of ${service.engine}: ${name} is assumed`);
  }
  if (untouched.length > 0) warnings.push(`database settings that are not overridden: ${untouched.join(', ')}`);
  return Object.fromEntries(values);
}

const serviceFor = ({ family }: Meaning, services: readonly Service[]): Service | undefined =>
  services.find(({ engine }) => (family === 'sql' ? isSql(engine) : family === engine.replace('valkey', 'redis')));

function templateFor({ name, scheme, database }: Variable, { part }: Meaning, { role, engine }: Service): string {
  const of = (field: string): string => `{{services.${role}.${field}}}`;
  if (part === 'host' && /_ADDR(ESS)?$/.test(name)) return `${of('host')}:${of('port')}`;
  if (!isSql(engine) && part === 'database') return '0';
  if (!isSql(engine) && part === 'user') return 'default';
  if (part !== 'url') return of(part!);
  // Rails and SQLAlchemy select their driver by the scheme.
  const driver = engineOf(scheme ?? '') === engine && /\+|mysql2|trilogy|postgis/.test(scheme!) ? scheme : undefined;
  // Prisma rejects a shadow database that is the main one.
  const other = database ?? (name.includes('SHADOW') ? 'shadow' : undefined);
  if (driver === undefined && other === undefined) return `{{urls.${role}}}`;
  const path = `${of('database')}${other === undefined ? '' : `_${other}`}`;
  return `${driver ?? engine}://${of('user')}:${of('password')}@${of('host')}:${of('port')}/${path}`;
}

export function portVariables(project: Project, variables: readonly Variable[]): string[] {
  const seen = variables.filter(({ name }) => /^((APP|API|HTTP|SERVER|WEB|LISTEN)_)?PORT$/.test(name));
  const names = [...new Set(seen.map(({ name }) => name))];
  for (const name of names) project.guess(`${name}: the port of app`, seen.find((one) => one.name === name)!.from);
  return names;
}

/** Values are not copied even from an example file, where teams also leave real keys. */
export function noteOtherVariables(project: Project, variables: readonly Variable[], set: readonly string[]): void {
  const others = variables.filter((one) => isExample(one.from) && !set.includes(one.name) && !meaningOf(one));
  if (others.length === 0) return;
  project.notes.warnings.push(
    `not set: ${[...new Set(others.map(({ name }) => name))].join(', ')} (${others[0]!.from}). The application gets them from your shell or its .env, and reaches no outside service unless 'allowServers' names it`,
  );
}
