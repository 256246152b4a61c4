/** Roles with a `service`, and the URLs at which nodes reach their dependencies. The harness runs the servers. */
import querystring from 'node:querystring';
import type { NodeLaunch } from '../contract/nodes.ts';
import {
  connectionUrl,
  parseServiceUrl,
  type Service,
  type ServiceKind,
  type ServiceLogin,
  withoutPasswords,
} from '../contract/service.ts';
import type { System } from '../contract/system.ts';
import type { Role } from '../contract/topology.ts';
import type { Compiler, Context } from './compiler.ts';
import type { RoleLaunch } from './definition.ts';
import { redactOperations } from './redact-operations.ts';
import { RoleError } from './roles.ts';
import { minDistinctLength, SecretValues } from './secret-values.ts';
import type { ValidRole } from './validate-definition.ts';

type Roles = Readonly<Record<string, ValidRole>>;

const serviceFields = ['config', 'database', 'url', 'image', 'queues'] as const;
const allowedFields: readonly string[] = ['service', 'user', ...serviceFields];

const ofRedis = 'bind port dir daemonize requirepass unixsocket logfile include user aclfile';
/** Changing one of these would expose the server, or hide it from the harness. */
const reservedSettings: Readonly<Record<ServiceKind, string>> = {
  postgres: 'listen_addresses port data_directory config_file hba_file unix_socket_directories',
  mysql: 'bind_address port datadir socket init_file skip_grant_tables skip_networking daemonize user',
  redis: ofRedis,
  valkey: ofRedis,
};

/** The server or faultline keeps its own data in these. */
const reservedDatabases: Readonly<Partial<Record<ServiceKind, RegExp>>> = {
  postgres: /^template[01]$/,
  mysql: /^(mysql|sys|information_schema|performance_schema|faultline_undo)$/i,
};

/** @throws RoleError */
export function requireService(name: string, role: ValidRole, clientsUse: string | undefined): void {
  const invalid = (field: readonly string[], message: string) => new RoleError(['roles', name, ...field], message);
  const { service, url, database, config = {} } = role;
  const given = Object.keys(role).filter((field) => role[field as keyof ValidRole] !== undefined);
  if (service === undefined) {
    const stray = serviceFields.find((field) => given.includes(field));
    if (stray !== undefined) throw invalid([stray], "this field needs 'service', as in service: postgres");
    return;
  }
  const misplaced = given.find((field) => !allowedFields.includes(field));
  if (misplaced !== undefined)
    throw invalid([misplaced], "this field cannot be combined with 'service', which is one server that faultline runs");
  if (name === clientsUse)
    throw new RoleError(['clientsUse'], `expected the role of your application; '${name}' is a service`);
  const ofOwnServer = given.find((field) => !['service', 'url', 'queues'].includes(field));
  if (url !== undefined && ofOwnServer !== undefined)
    throw invalid([ofOwnServer], "faultline neither starts nor configures the server at 'url'; remove one of the two");
  if (url !== undefined && (service === 'redis' || service === 'valkey'))
    throw invalid(
      ['url'],
      "this server cannot create a database, so a run could damage other data: remove 'url' for a disposable server, or replace 'service' and 'url' with 'address'",
    );
  if (database !== undefined && (service === 'redis' || service === 'valkey'))
    throw invalid(['database'], 'this server numbers its databases, and the application may select any; remove it');
  if (database !== undefined && reservedDatabases[service]?.test(database))
    throw invalid(['database'], `'${database}' is reserved; choose another name, such as shop_test`);
  for (const key of Object.keys(config)) {
    if (!/^[a-z][\w.-]*$/i.test(key)) throw invalid(['config', key], `expected the name of a setting, got '${key}'`);
    if (reservedSettings[service].split(' ').includes(key.toLowerCase().replaceAll('-', '_')))
      throw invalid(['config', key], 'faultline sets this itself; remove it');
  }
}

export function compileService(
  name: string,
  { service: kind, config = {}, database, url, image, queues }: ValidRole,
  compiler: Compiler,
): ((globals: Context) => Pick<Role, 'service' | 'endpoint'>) | undefined {
  if (kind === undefined) return undefined;
  const settings = compiler.template(['roles', name, 'config'], config, [], []);
  const urlIn = url === undefined ? undefined : compiler.template(['roles', name, 'url'], url, [], []);
  const asText = (value: unknown): string =>
    typeof value !== 'boolean' ? String(value) : (kind === 'postgres' || kind === 'mysql' ? onOff : yesNo)(value);
  const serviceOf = (globals: Context): Service => ({
    kind,
    ...(database === undefined ? {} : { database }),
    ...(image === undefined ? {} : { image }),
    ...(queues === undefined ? {} : { queues }),
    async config() {
      const given = Object.entries((await settings(globals)) as object).filter(([, value]) => value !== undefined);
      return Object.fromEntries(given.map(([key, value]) => [key, asText(value)]));
    },
    ...(urlIn && { url: async () => String(await urlIn(globals)) }),
  });
  return (globals) => {
    const service = serviceOf(globals);
    async function endpoint() {
      try {
        const { host, port } = parseServiceUrl(service.kind, await service.url!());
        return { host, port };
      } catch (error) {
        throw new Error(`${compiler.placeOf(['roles', name, 'url'])}: ${(error as Error).message}`, { cause: error });
      }
    }
    return { service, ...(urlIn && { endpoint }) };
  };
}

/** Extends the redaction of a system's clients to the passwords of its services. */
export function hidingPasswords<Clients extends Pick<System, 'operations' | 'redact'>>(
  clients: Clients,
  roles: Roles | undefined,
  secrets: Readonly<Record<string, string>>,
): Clients {
  const services = Object.values(roles ?? {}).filter(({ service }) => service !== undefined);
  if (services.length === 0) return clients;
  const given = [...services.flatMap(({ url }) => url ?? []), ...Object.values(secrets)]
    .flatMap((text) => (URL.canParse(text) ? [new URL(text).password] : []))
    .map((encoded) => querystring.unescape(encoded))
    // A shorter password may be a word such as `postgres`, so it is redacted only within URLs.
    .filter(({ length }) => length >= minDistinctLength);
  const passwords = new SecretValues(given);
  const hide = (text: string): string => passwords.redact(withoutPasswords(text));
  const redact = (text: string): string => hide(clients.redact?.(text) ?? text);
  return { ...clients, operations: redactOperations(clients.operations, hide), redact };
}

const onOff = (value: boolean): string => (value ? 'on' : 'off');
const yesNo = (value: boolean): string => (value ? 'yes' : 'no');

const parts = ['host', 'port', 'user', 'password', 'database'];

/** The names under which the templates of a role see its dependencies. */
export const dependencyNames = (dependsOn: readonly string[], roles: Roles): string[] =>
  dependsOn
    .filter((other) => !roles[other]!.once)
    .flatMap((other) => [
      `addresses.${other}`,
      `urls.${other}`,
      ...(roles[other]!.service === undefined ? [] : parts.map((part) => `services.${other}.${part}`)),
    ]);

/** For commands that are evaluated outside of a run, to identify their programs. */
const noLogin: ServiceLogin = { user: 'none', password: 'none', database: '0' };

export function dependencyVariables(
  { dependencies = {}, logins = {} }: NodeLaunch,
  roles: Roles,
): Pick<RoleLaunch, 'urls' | 'services'> {
  const all = Object.entries(dependencies).map(([name, [address]]) => ({
    name,
    address: address!,
    kind: roles[name]?.service,
    login: logins[name] ?? noLogin,
  }));
  const urls = all.map(({ name, address, kind, login }) => [
    name,
    kind === undefined ? `http://${address}` : connectionUrl(kind, address, login),
  ]);
  const services = all
    .filter(({ kind }) => kind !== undefined)
    .map(({ name, address, login: { user, password, database } }) => {
      const [, host, port] = /^(.*):(\d+)$/.exec(address)!;
      return [name, { host, port: Number(port), user, password, database }];
    });
  return { urls: Object.fromEntries(urls), services: Object.fromEntries(services) };
}
