/** Lets the harness query the Compose services that a system declares with `service`, using their containers' credentials. */
import type Docker from 'dockerode';
import type { Database } from '../../../system-under-test/contract/role-state.ts';
import type { ServiceKind } from '../../../system-under-test/contract/service.ts';
import type { Endpoint, Role } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import { servers } from '../services/catalogue.ts';
import { Connection } from '../services/drivers/connection.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** `words` is the container's command. */
export const loginOf = (kind: ServiceKind, variables: Variables, words: readonly string[]) =>
  servers[kind].containerLogin((...names) => names.map((name) => variables[name]).find(Boolean), words);

export function connectToContainer(
  { name, service }: Role,
  endpoint: Endpoint,
  { Env, Cmd }: Docker.ContainerInspectInfo['Config'],
): Promise<Database> {
  const variables = Object.fromEntries((Env ?? []).map((entry) => entry.split(/=(.*)/s, 2)));
  const { kind } = defined(service, 'the harness connects only to roles with a service');
  const login = loginOf(kind, variables, Cmd ?? []);
  return Connection.open(servers[kind], { ...endpoint, ...login }).catch((error: Error) => {
    const how = `as '${login.user}', with the credentials in its container's environment`;
    throw new Error(`cannot connect to '${name}' ${how}: ${error.message}`, { cause: error });
  });
}
