/** Lets the harness query the Compose services that a system declares with `service`, using their containers' credentials. */
import type Docker from 'dockerode';
import type { Database } from '../../../system-under-test/contract/role-state.ts';
import type { ServiceKind, ServiceLogin } from '../../../system-under-test/contract/service.ts';
import type { Endpoint, Role } from '../../../system-under-test/contract/topology.ts';
import { servers } from '../../databases/catalogue.ts';
import { Connection } from '../../databases/drivers/connection.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** Follows the conventions of the official images. `words` is the container's command. */
export function loginOf(kind: ServiceKind, variables: Variables, words: readonly string[]): ServiceLogin {
  const first = (...names: string[]): string | undefined => names.map((name) => variables[name]).find(Boolean);
  if (kind === 'postgres') {
    const user = first('POSTGRES_USER') ?? 'postgres';
    return { user, password: first('POSTGRES_PASSWORD') ?? '', database: first('POSTGRES_DB') ?? user };
  }
  if (kind === 'mysql') {
    const either = (name: string) => first(`MARIADB_${name}`, `MYSQL_${name}`);
    const user = either('USER');
    const password = either(user === undefined ? 'ROOT_PASSWORD' : 'PASSWORD') ?? '';
    return { user: user ?? 'root', password, database: either('DATABASE') ?? '' };
  }
  const password = words.includes('--requirepass')
    ? words[words.indexOf('--requirepass') + 1]
    : first('REDIS_PASSWORD', 'VALKEY_PASSWORD');
  return { ...servers[kind].login, password: password ?? '' };
}

export function connectToContainer(
  { name, service }: Role,
  endpoint: Endpoint,
  { Env, Cmd }: Docker.ContainerInspectInfo['Config'],
): Promise<Database> {
  const variables = Object.fromEntries((Env ?? []).map((entry) => entry.split(/=(.*)/s, 2)));
  const login = loginOf(service!.kind, variables, Cmd ?? []);
  const password = variables.MARIADB_ROOT_PASSWORD || variables.MYSQL_ROOT_PASSWORD || '';
  const hasRoot = password || variables.MARIADB_ALLOW_EMPTY_ROOT_PASSWORD || variables.MYSQL_ALLOW_EMPTY_PASSWORD;
  const root = service!.kind === 'mysql' && hasRoot ? { admin: { user: 'root', password } } : {};
  return Connection.open(servers[service!.kind], { ...endpoint, ...login, ...root }).catch((error: Error) => {
    const how = `as '${login.user}', with the credentials in its container's environment`;
    throw new Error(`cannot connect to '${name}' ${how}: ${error.message}`, { cause: error });
  });
}
