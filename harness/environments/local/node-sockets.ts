/** A snapshot of this host's sockets, with the nodes that hold them. Linux only. */
import { readFile } from 'node:fs/promises';
import { execa } from 'execa';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { SessionLeader } from '../../support/process-scan.ts';
import { socketsOf } from '../network/socket-owners.ts';
import { readSocketTable, type SocketRow, tcpListeners } from '../network/socket-table.ts';

export interface OwnedSocket extends SocketRow {
  readonly node: NodeName | undefined;
}

export interface UnixListener {
  readonly node: NodeName;
  readonly path: string;
  /** The nodes that are connected to it. */
  readonly callers: readonly NodeName[];
}

export interface NodeSockets {
  readonly tcp: readonly OwnedSocket[];
  readonly udp: readonly OwnedSocket[];
  readonly unix: readonly UnixListener[];
  /** The nodes in which several processes have TCP sockets, such as a gateway and its server. */
  readonly multiProcess: ReadonlySet<NodeName>;
}

/** `processes` are all processes of all nodes. Other TCP sockets count only if they use a listening or assigned port of one. */
export async function readNodeSockets(
  processes: readonly SessionLeader[],
  assignedPorts: readonly number[],
): Promise<NodeSockets> {
  const owners = new Map(processes.flatMap((owner) => socketsOf(owner.pid).map((inode) => [inode, owner] as const)));
  const listening = tcpListeners().filter(({ inode }) => owners.has(inode));
  const ports = new Set([...assignedPorts, ...listening.map(({ local }) => local.port)]);
  const tcp = readSocketTable(
    'tcp',
    (row) => owners.has(row.inode) || ports.has(row.localPort) || ports.has(row.remotePort),
  );
  const udp = readSocketTable('udp', ({ inode }) => owners.has(inode));
  const withNode = (row: SocketRow): OwnedSocket => ({ ...row, node: owners.get(row.inode)?.name });
  const withTcp = [...new Set(tcp.flatMap(({ inode }) => owners.get(inode) ?? []))].map(({ name }) => name);
  return {
    tcp: tcp.map(withNode),
    udp: udp.map(withNode),
    unix: await readUnixListeners((inode) => owners.get(inode)?.name),
    multiProcess: new Set(withTcp.filter((name, at) => withTcp.indexOf(name) !== at)),
  };
}

/** The name that the kernel gives to a client's socket, such as one for the system log (unix(7), Autobind). */
const autobound = /^@[0-9a-f]{5}$/;

/** A listener, or a connection that it has accepted: /proc/net/unix ends their lines with the inode and the path. */
export async function readNamedUnixSockets(): Promise<{ readonly inode: string; readonly path: string }[]> {
  const table = await readFile('/proc/net/unix', 'utf8');
  return [...table.matchAll(/^(?:\S+ +){6}(\d+) (.+)$/gm)]
    .map(([, inode, path]) => ({ inode: inode!, path: path! }))
    .filter(({ path }) => !autobound.test(path));
}

/** Only ss(8) shows the other end of a connection. */
async function readUnixListeners(nodeOf: (inode: string) => NodeName | undefined): Promise<UnixListener[]> {
  const named = (await readNamedUnixSockets()).filter(({ inode }) => nodeOf(inode) !== undefined);
  if (named.length === 0) return [];
  const { stdout = '' } = await execa('ss', ['--unix', '--numeric', '--no-header'], { reject: false });
  const pairs = [...stdout.matchAll(/ (\d+) +\S+ +(\d+) *$/gm)];
  return Array.from(
    Map.groupBy(named, ({ path }) => path),
    ([path, sockets]) => ({
      node: nodeOf(sockets[0]!.inode)!,
      path,
      callers: pairs
        .filter(([, , peer]) => sockets.some(({ inode }) => inode === peer))
        .flatMap(([, own]) => nodeOf(own!) ?? []),
    }),
  );
}
