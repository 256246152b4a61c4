/** Completes the roles that have a `service` for one run: their passwords, commands and connections. */
import type { NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { type Endpoint, type Role, roleOf } from '../../../system-under-test/contract/topology.ts';
import { UsageError } from '../../support/errors.ts';
import { Connection, withConnection } from './connection.ts';
import { freshPassword, withoutPasswords } from './passwords.ts';
import { findServer, serverCommand } from './server-command.ts';
import { servers } from './servers.ts';

/** All systems that pass through the result share their passwords, as the two sides of an upgrade must. */
export function serviceProvider(): (system: System) => System {
  const password = freshPassword();
  return (system) => {
    const { topology, processes } = system;
    if (!topology?.roles.some(({ service }) => service !== undefined)) return system;
    const loginOf = ({ service }: Role) => ({ ...servers[service!.kind].login, password });
    const roles = topology.roles.map((role): Role => {
      if (role.service === undefined) return role;
      const server = servers[role.service.kind];
      if (role.service.url !== undefined || findServer(server) === undefined)
        throw new UsageError(`role '${role.name}': expected ${server.title} to be installed`);
      const connect = (endpoint: Endpoint) => Connection.open(server, { ...endpoint, ...loginOf(role) });
      const probe = server.login.database === '0' ? 'DBSIZE' : 'SELECT 1';
      const isReady = (_: string, endpoint: Endpoint) =>
        withConnection(connect(endpoint), (connection) => connection.execute(probe)).then(() => true);
      return { user: 'nobody', ...role, connect, isReady };
    });
    const logins = Object.fromEntries(roles.filter(({ service }) => service).map((role) => [role.name, loginOf(role)]));
    async function command(launch: NodeLaunch) {
      const { service } = roleOf(topology, launch.id)!;
      if (service === undefined) return processes!.command({ ...launch, logins });
      const { host, clientPort: port, dataDirectory: directory } = launch;
      const server = servers[service.kind];
      const config = await service.config();
      return serverCommand(server, { program: findServer(server), host, port, directory, password, config });
    }
    return {
      ...system,
      topology: { ...topology, roles },
      processes: { ...processes, command },
      redact: (text) => withoutPasswords(system.redact?.(text) ?? text),
    };
  };
}
