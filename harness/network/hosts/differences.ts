/** Finds what nodes do that would work, or mean something else, if they shared the machine's network. */
import type { NodeName } from '../../../nemesis/cluster.ts';
import { textOf } from '../../support/process-scan.ts';
import { isWildcard } from '../socket-table.ts';
import { accepts, type HostListener } from './host-sockets.ts';

export interface NodeNamespace {
  readonly node: NodeName;
  readonly pid: number;
}

/** On one machine, only one could have the port. It may serve as a lock, or as a registry such as Erlang's epmd. */
export function portOfTwoNodes(listeners: readonly HostListener[], nodes: readonly NodeName[]): string | undefined {
  const tcp = listeners.filter(({ protocol }) => protocol === 'tcp');
  for (const one of tcp) {
    const other = tcp.find(
      (two) => two.owner > one.owner && (accepts(one, two) || (isWildcard(two) && accepts(two, one))),
    );
    if (other !== undefined)
      return `${nodes[one.owner - 1]} and ${nodes[other.owner - 1]} both listen on port ${one.port}`;
  }
  return undefined;
}

/** 224.0.0.1, which every device joins. */
const allHosts = '010000E0';

/** Traffic that cannot leave its namespace, but may be meant for another node. */
export function confinedTraffic({ node, pid }: NodeNamespace): string | undefined {
  if (/^Ip6InReceives\s+[1-9]/m.test(textOf(`/proc/${pid}/net/snmp6`))) return `${node} uses IPv6`;
  const groups = /^\d+\s+lo\s.*\n((?:\s+.*\n)*)/m
    .exec(textOf(`/proc/${pid}/net/igmp`))?.[1]
    ?.match(/\b[\dA-F]{8}\s+\d+ /g);
  const hasGroup = groups?.some((group) => !group.startsWith(allHosts));
  return hasGroup ? `${node} uses multicast on the loopback device` : undefined;
}

/** __SO_ACCEPTCON in the column `Flags` of /proc/net/unix. */
const listening = '00010000';
/** What the kernel calls a socket that needs a name and has none. */
const automaticName = /^@[\da-f]{5}$/;
/** Those of the C library and the system's log. */
const systemSocket = /^(\/var)?\/run\/(nscd|systemd|dbus)\/|^\/dev\/log$|^\/var\/lib\/sss\//;

export interface UnixSockets {
  /** Describes a listener of a node. */
  readonly server: string | undefined;
  /** Describes a socket through which two nodes meet. */
  readonly bypass: string | undefined;
  /** Describes a socket that the namespaces hide from the others, or a connection that leaves the run. */
  readonly difference: string | undefined;
}

export interface UnixSocket {
  readonly node: NodeName;
  readonly path: string;
  readonly listens: boolean;
}

/** The kernel lists an accepted connection, with its path, in the namespace of the client. */
export const readUnixSockets = (namespaces: readonly NodeNamespace[]): UnixSocket[] =>
  namespaces.flatMap(({ node, pid }) =>
    Array.from(
      textOf(`/proc/${pid}/net/unix`).matchAll(/^\S+: \S+ \S+ (\S+) 000[15] \S+ +\d+ (.+)$/gm),
      ([, flags, path = '']) => ({ node, path, listens: flags === listening }),
    ),
  );

/** `formerServers` are from earlier samples. A server that shuts down closes its listener before its connections. */
export function describeUnixSockets(rows: readonly UnixSocket[], formerServers: Iterable<UnixSocket>): UnixSockets {
  const servers = rows.filter(({ listens }) => listens);
  const former = [...formerServers];
  const calls = rows
    .filter(({ node, path }) => !servers.some((one) => one.node === node && one.path === path))
    .map((row) => {
      const server = [...servers, ...former].find(({ path }) => path === row.path);
      return { ...row, to: server?.node };
    })
    .filter(({ node, to }) => to !== node);
  const between = calls.find(({ to }) => to !== undefined);
  const outside = calls.find(({ to, path }) => to === undefined && path.startsWith('/') && !systemSocket.test(path));
  const shared = servers.find(
    ({ node, path }) => path.startsWith('/') && servers.some((one) => one.path === path && one.node !== node),
  );
  // A socket that is only bound may serve as a lock.
  const abstract = rows.find(({ path }) => path.startsWith('@') && !automaticName.test(path));
  return {
    server: servers[0] && `${servers[0].node} listens on the Unix socket ${servers[0].path}`,
    bypass:
      (between && `${between.node} connects to the Unix socket ${between.path} of ${between.to}`) ??
      (shared && `${shared.node} and another node listen on the same Unix socket, ${shared.path}`),
    difference:
      (abstract && `${abstract.node} has the abstract Unix socket ${abstract.path}`) ??
      (outside && `${outside.node} connects to the Unix socket ${outside.path}, outside the run`),
  };
}
