/** Keeps a test command from the developer's databases, whose addresses its env files may have. */
import { lookup } from 'node:dns/promises';
import { type Endpoint, serviceRoles, type Topology } from '../../../../../../system-under-test/contract/topology.ts';
import { consent, isOutsideAllowed } from '../../../../../environments/local/guard/consent.ts';
import { databaseAtPort } from '../../../../../environments/local/known-databases.ts';
import { addressOf, isThisHost, listeningDatabases } from '../../../../../environments/local/machine-servers.ts';
import { socketsOf } from '../../../../../environments/network/socket-owners.ts';
import { tcpListeners } from '../../../../../environments/network/socket-table.ts';
import { buildTracer } from '../../../../../environments/tracer/build.ts';
import { connectionFilter } from '../../../../../environments/tracer/network/traced-sockets.ts';
import { type Screen, Tracer } from '../../../../../environments/tracer/tracer.ts';
import { UsageError } from '../../../../../support/errors.ts';
import { allPids, namesIn } from '../../../../../support/process-scan.ts';
import type { FixedPorts } from './fixed-ports.ts';
import { DatabaseFiles } from './guard/database-files.ts';
import { DatabaseScreen } from './guard/database-screen.ts';

export interface GuardOptions {
  readonly command: string;
  readonly topology: Topology;
  readonly isLocal: boolean;
  /** Present if the system has `guard`: the addresses that the application is given for the other roles. */
  readonly guarded: readonly string[] | undefined;
  readonly fixedPorts: FixedPorts | undefined;
  onRefused(error: UsageError): void;
}

/** Resolves to the tracer that must launch the command, or to the reason that there is none. */
export async function guardDatabases({
  command,
  topology,
  isLocal,
  guarded,
  fixedPorts,
  onRefused,
}: GuardOptions): Promise<Tracer | string> {
  if (isOutsideAllowed() && fixedPorts === undefined) return `${consent} is set`;
  if (!isLocal) return "the run's own may be published on the usual port";
  if (mayNeedSetuid(command)) return 'it may use sudo or a snap, which cannot be traced';
  const program = await buildTracer().catch((error: Error) => error);
  if (program instanceof Error) return program.message;
  const moved = fixedPorts === undefined ? [] : [fixedPorts.moveListeners()];
  const redirect = (to: Endpoint) => fixedPorts?.redirect(to);
  if (isOutsideAllowed()) return new Tracer(program, '/', [connectionFilter(() => true, redirect), ...moved]);
  const declared = await declaredServers(topology);
  // A server that the command starts for itself is not the developer's.
  const localDatabases = listeningDatabases();
  function isAllowed(to: Endpoint): boolean {
    const address = addressOf(to);
    if (declared.includes(address)) return true;
    const database = databaseAtPort(to.port) ?? localDatabases.get(isThisHost(to.host) ? to.port : 0);
    const role = serviceRoles(topology).find(({ service }) => database?.services?.includes(service!.kind));
    if (role !== undefined)
      onRefused(
        new UsageError(
          `--record: the command was stopped before it connected to the ${database!.title} server at ${address}, which is not the run's; add the variable that the tests read to the environment of '${topology.clientsUse}', with {{urls.${role.name}}}, or set ${consent} if they may change that server`,
        ),
      );
    return role === undefined;
  }
  const screen = guarded && commandScreen(topology, [...declared, ...guarded], onRefused);
  return new Tracer(program, '/', [connectionFilter(isAllowed, redirect), ...moved], screen);
}

/** Guards the command as the roles are guarded: against files, Unix sockets and servers of any kind too. */
function commandScreen(topology: Topology, allowed: readonly string[], onRefused: GuardOptions['onRefused']): Screen {
  const others = new Set(allPids().filter((pid) => pid !== process.pid));
  const own = socketsOf(process.pid);
  const listeners = tcpListeners().filter(({ inode }) => !own.includes(inode));
  // Tests may start a server for each request, and finding its process takes a scan of the host.
  const isOfRun = ({ host, port }: Endpoint): boolean =>
    isThisHost(host) &&
    (topology.roles.some(({ fixedPort }) => fixedPort === port) ||
      (databaseAtPort(port) === undefined && !listeners.some(({ local }) => local.port === port)));
  const replace = `add the variable that the tests read to the environment of '${topology.clientsUse}', or set ${consent} if they may change that server`;
  return new DatabaseScreen({
    files: new DatabaseFiles('.', undefined),
    isAllowed: (to) => allowed.includes(addressOf(to)) || isOfRun(to),
    isOwn: (pid) => !others.has(pid),
    allowsHttp: () => true,
    onStopped: ({ action, remedy = replace }) =>
      onRefused(new UsageError(`--record: the command was stopped before it ${action}; ${remedy}`)),
    // The command reports a connection that it has needed.
    onRefused: () => undefined,
  });
}

/** A traced process gains no privileges. */
function mayNeedSetuid(command: string): boolean {
  const words = command.split(/[^\w-]+/);
  const isUsed = (snap: string): boolean => words.includes(snap) || /^(chromium|firefox|node)$/.test(snap);
  return process.getuid?.() !== 0 && (words.includes('sudo') || namesIn('/snap/bin').some(isUsed));
}

async function declaredServers({ roles }: Topology): Promise<string[]> {
  const addresses: string[] = [];
  for (const role of roles.filter(({ service, endpoint }) => service === undefined && endpoint !== undefined)) {
    const { host, port } = await role.endpoint!();
    for (const { address } of await lookup(host, { all: true }).catch(() => []))
      addresses.push(addressOf({ host: address, port }));
  }
  return addresses;
}
