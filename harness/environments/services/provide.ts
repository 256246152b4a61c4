/** Completes the roles that have a `service` for one run: their passwords, commands and connections. */

import { randomBytes } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { Command, NodeLaunch } from '../../../system-under-test/contract/nodes.ts';
import {
  passwordPrefix,
  type Service,
  type ServiceLogin,
  standardPorts,
} from '../../../system-under-test/contract/service.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { type Endpoint, type Role, roleOf, serviceRoles } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import { UsageError } from '../../support/errors.ts';
import type { EnvironmentDescriptor } from '../cluster/descriptor.ts';
import { servers } from './catalogue.ts';
import { Connection, withConnection } from './drivers/connection.ts';
import type { Target } from './drivers/server.ts';
import { findServer, imageOf, osUserOf, serverCommand } from './server-command.ts';
import { type ExistingService, loadWireProtocols } from './wire-protocols.ts';

interface Provided {
  readonly role: Role;
  login(): Promise<ServiceLogin>;
  /** The `config` of `service` may differ after an upgrade. */
  command?(launch: NodeLaunch, service: Service): Promise<Command>;
}

const serviceOf = ({ service }: Role): Service => defined(service, 'only roles with a service are provided');

/** All systems that pass through the result share their databases, as the two sides of an upgrade must. */
export function serviceProvider({ nodes }: Pick<EnvironmentDescriptor, 'nodes'>): (system: System) => System {
  const provided = new Map<string, Provided>();
  return (system) => {
    const declared = serviceRoles(system.topology);
    if (declared.length === 0 || nodes === 'existing') return system;
    const inContainers = nodes === 'containers';
    for (const role of declared.filter(({ name }) => !provided.has(name)))
      provided.set(role.name, serviceOf(role).url ? onExistingServer(role) : onOwnServer(role, nodes));
    const topology = defined(system.topology, 'a system with service roles has a topology');
    const processes = system.processes!;
    async function command(launch: NodeLaunch): Promise<Command> {
      const { name: role, service } = defined(roleOf(topology, launch.id), 'every node has a role');
      if (service !== undefined)
        return defined(provided.get(role)?.command?.(launch, service), 'a service with nodes has a command');
      const logins = await Promise.all(Array.from(provided, async ([name, { login }]) => [name, await login()]));
      return processes.command({ ...launch, logins: Object.fromEntries(logins) });
    }
    const roles = topology.roles.map((role) => {
      const own = provided.get(role.name);
      return own === undefined ? role : { ...own.role, login: own.login };
    });
    return {
      ...system,
      topology: { ...topology, roles },
      processes: { ...processes, command, ...(inContainers && { install: installOf(declared, processes.install) }) },
    };
  };
}

function onOwnServer(role: Role, nodes: EnvironmentDescriptor['nodes']): Provided {
  const server = servers[serviceOf(role).kind];
  const { database = server.login.database } = serviceOf(role);
  // A simulated server opens no port, and each run must be the same.
  const secret = nodes === 'virtual' ? Buffer.alloc(16) : randomBytes(16);
  // Letters and digits need no quoting in URLs, SQL or config files.
  const login = { ...server.login, database, password: passwordPrefix + secret.toString('hex') };
  const admin = server.admin && { admin: { user: server.admin, password: login.password } };
  const targetAt = (endpoint: Endpoint): Target => ({ ...endpoint, ...login, ...admin });
  const isReady = (_: string, endpoint: Endpoint) =>
    withConnection(Connection.open(server, targetAt(endpoint)), (one) => one.execute(server.probe)).then(() => true);
  const uids = process.geteuid === undefined ? [] : [process.geteuid()];
  const proxyLogin = server.connectWithLogin && { proxyLogin: { password: login.password, uids } };
  return {
    role: { user: osUserOf(server), ...role, ...sessionsOf(role, targetAt), ...proxyLogin, isReady },
    login: async () => login,
    async command({ id, host, clientPort: port, dataDirectory: directory }, service) {
      const common = { host, port, directory, password: login.password, database, config: await service.config() };
      if (nodes === 'containers') return serverCommand(server, { ...common, mayLosePower: true });
      if (imageOf(service) !== undefined) return serverCommand(server, { ...common, ...inOwnContainer(service) });
      const program = defined(findServer(server), 'a service without an image has an installed server');
      // It is removed with the cluster's data.
      const template = join(dirname(directory), `.template-${id}.tar`);
      const hasTemplate =
        nodes === 'processes' && (await (await import('./template.ts')).copyTemplate(server, program, template));
      return serverCommand(server, { ...common, program, ...(hasTemplate && { template }) });
    },
  };
}

const inOwnContainer = ({ kind }: Service) => ({
  host: '0.0.0.0',
  port: standardPorts[kind],
  directory: '/tmp/faultline',
});

function onExistingServer(role: Role): Provided {
  let loading: Promise<ExistingService> | undefined;
  const existing = () =>
    (loading ??= loadWireProtocols().then((protocols) => {
      if (protocols !== undefined) return protocols.existingService(role.name, serviceOf(role));
      throw new UsageError(`role '${role.name}' has a 'url', but this build cannot guard an existing server`);
    }));
  return {
    role: {
      ...role,
      ...sessionsOf(role, async () => (await existing()).target()),
      createDatabase: async (notify) => (await existing()).open(notify),
    },
    async login() {
      const { user, password, database, search = '' } = await (await existing()).target();
      return { user, password, database, search };
    },
  };
}

function sessionsOf(
  role: Role,
  targetAt: (endpoint: Endpoint) => Target | Promise<Target>,
): Pick<Role, 'connect' | 'applyRowSecurity'> {
  const server = servers[serviceOf(role).kind];
  const connect = async (endpoint: Endpoint) => Connection.open(server, await targetAt(endpoint));
  const security = server.createRowSecurity?.();
  if (security === undefined) return { connect };
  return {
    connect: async (endpoint) => security.exempt(await connect(endpoint)),
    applyRowSecurity: async (endpoint) => security.apply(await targetAt(endpoint)),
  };
}

/** The shell command that adds the servers to the image of the `docker` environment. @throws UsageError */
function installOf(roles: readonly Role[], own = ''): string {
  const started = roles
    .map((role) => ({ name: role.name, service: serviceOf(role) }))
    .filter(({ service }) => service.url === undefined);
  for (const { name, service } of started) {
    if (service.image !== undefined)
      throw new UsageError(`role '${name}' has an 'image', which needs --environment local`);
    const { isInDebian, title, protocol } = servers[service.kind];
    const substitute = protocol === service.kind ? '' : `use service: ${protocol}, `;
    if (!isInDebian && own === '')
      throw new UsageError(
        `role '${name}': the Debian release in the containers lacks ${title}: install it with 'install', ${substitute}or use --environment local`,
      );
  }
  const kinds = new Set(started.map(({ service }) => service.kind).filter((kind) => servers[kind].isInDebian));
  const packages = Array.from(kinds, (kind) => servers[kind].packages.apt).join(' ');
  // docker/base.sh deletes the time zones, which PostgreSQL needs.
  const install = `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends --reinstall tzdata ${packages}`;
  return [packages && install, own].filter(Boolean).join('; ');
}
