/** Finds the Unix sockets through which nodes bypass their links. The namespaces share files, and so those sockets. */
import type { NodeName } from '../../../../nemesis/cluster.ts';
import { textOf } from '../../../support/process-scan.ts';

export interface NodeNamespace {
  readonly node: NodeName;
  readonly pid: number;
}

/** __SO_ACCEPTCON in the column `Flags` of /proc/net/unix. */
const listening = '00010000';

export interface UnixSockets {
  /** Describes a listener of a node. */
  readonly server: string | undefined;
  /** Describes a socket through which two nodes meet. */
  readonly bypass: string | undefined;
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
  const shared = servers.find(
    ({ node, path }) => path.startsWith('/') && servers.some((one) => one.path === path && one.node !== node),
  );
  return {
    server: servers[0] && `${servers[0].node} listens on the Unix socket ${servers[0].path}`,
    bypass:
      (between && `${between.node} connects to the Unix socket ${between.path} of ${between.to}`) ??
      (shared && `${shared.node} and another node listen on the same Unix socket, ${shared.path}`),
  };
}
