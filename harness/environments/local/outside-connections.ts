/** Finds the open connections of nodes to servers outside the run, in the kernel's tables. Linux only. */
import { existsSync, realpathSync } from 'node:fs';
import { isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { basename, dirname } from 'node:path';
import { execaSync } from 'execa';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import { socketsOf } from '../../network/socket-owners.ts';
import { isLoopback, isWildcard, readSocketTable, type SocketRow, tcpListeners } from '../../network/socket-table.ts';
import { allPids, type SessionLeader, textOf } from '../../support/process-scan.ts';
import { databaseAtPort, databaseNamed, type KnownDatabase } from './known-databases.ts';

export interface OutsideConnection {
  readonly node: NodeName;
  /** `host:port`, or a path. */
  readonly address: string;
  /** Absent for a Unix socket. */
  readonly endpoint?: Endpoint;
  readonly program: string | undefined;
  readonly database: KnownDatabase | undefined;
}

export interface RunProcesses {
  readonly nodes: readonly SessionLeader[];
  /** Whether the process belongs to a node or to the harness. */
  includes(pid: number): boolean;
  /** Whether the harness has chosen this port, for a node or a proxy. */
  hasPort(port: number): boolean;
}

const resolved = Number.POSITIVE_INFINITY;

export const addressOf = ({ host, port }: Endpoint): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

export class OutsideConnections {
  /** Only ss(8) shows the other end of a Unix socket. */
  lacksSs = false;
  /** The ports on which nodes have listened. Connections to one outlast a kill of its node. */
  readonly nodePorts = new Set<number>();
  /** By inode: the number of scans that have seen the socket, or `resolved`. */
  readonly #ages = new Map<string, number>();
  /** The process of each listener, by inode. */
  readonly #holders = new Map<string, number | undefined>();

  /** The connections that were opened since the last scan. */
  scan(run: RunProcesses): OutsideConnection[] {
    const open = new Map(run.nodes.flatMap(({ name, pid }) => socketsOf(pid).map((inode) => [inode, name] as const)));
    for (const inode of this.#ages.keys()) if (!open.has(inode)) this.#ages.delete(inode);
    for (const inode of open.keys()) this.#ages.set(inode, (this.#ages.get(inode) ?? 0) + 1);
    // Reading the tables takes milliseconds. A socket is in none before it connects, so it is retried with a backoff.
    const isNew = (inode: string): boolean => Number.isInteger(Math.log2(this.#ages.get(inode) ?? resolved));
    if (![...open.keys()].some(isNew)) return [];
    const found: OutsideConnection[] = [];
    const table = readSocketTable('tcp', ({ inode }) => open.has(inode) && this.#ages.get(inode) !== resolved);
    const listeners = tcpListeners();
    for (const { inode, local } of listeners) if (open.has(inode)) this.nodePorts.add(local.port);
    for (const row of table) {
      this.#ages.set(row.inode, resolved);
      const isIncoming = run.hasPort(row.local.port) || listeners.some(({ local }) => local.port === row.local.port);
      const server = isIncoming ? undefined : this.#tcpServer(row.remote, listeners, run);
      if (server !== undefined) found.push({ node: open.get(row.inode)!, ...server });
    }
    const others = [...open.keys()].filter(isNew);
    for (const { path, inode, peer } of this.#unixServers(others)) {
      this.#ages.set(peer, resolved);
      if (path === '*' || open.has(inode)) continue;
      const pid = holderOf(inode);
      if (pid !== undefined && run.includes(pid)) continue;
      const program = programOf(pid);
      const database = databaseNamed(program) ?? databaseNamed(basename(path, '.sock'));
      // The others are mostly services of the host, such as its log.
      if (database !== undefined) found.push({ node: open.get(peer)!, address: path, program, database });
    }
    return found;
  }

  #tcpServer(
    endpoint: Endpoint,
    listeners: readonly SocketRow[],
    run: RunProcesses,
  ): Omit<OutsideConnection, 'node'> | undefined {
    const { host, port } = endpoint;
    const server = { address: addressOf(endpoint), endpoint, program: undefined, database: databaseAtPort(port) };
    if (!isThisHost(host)) return server;
    if (run.hasPort(port) || this.nodePorts.has(port)) return undefined;
    const listener = listeners.find(({ local }) => local.port === port && (local.host === host || isWildcard(local)));
    // The listener has closed, or the kernel forwards the port to a container.
    if (listener === undefined) return server.database && server;
    if (!this.#holders.has(listener.inode)) this.#holders.set(listener.inode, holderOf(listener.inode));
    const pid = this.#holders.get(listener.inode);
    if (pid !== undefined && run.includes(pid)) return undefined;
    const program = programOf(pid);
    const database = databaseNamed(program ?? userNameOf(listener.uid)) ?? server.database ?? publishedAt(port);
    return { ...server, program, database };
  }

  /** The other ends of these sockets, once they are accepted. The path of a pipe is `*`. */
  #unixServers(inodes: readonly string[]): { path: string; inode: string; peer: string }[] {
    if (inodes.length === 0 || this.lacksSs) return [];
    const table = textOf('/proc/net/unix');
    if (!inodes.some((inode) => table.includes(` ${inode}\n`))) return [];
    const { stdout, code } = execaSync('ss', ['--unix', '--numeric', '--no-header'], { reject: false, timeout: 5000 });
    this.lacksSs = code === 'ENOENT';
    return [...(stdout ?? '').matchAll(/^\S+ +\S+ +\d+ +\d+ +(\S.*?) ([1-9]\d*) +\* (\d+) *$/gm)]
      .map(([, path, inode, peer]) => ({ path: path!, inode: inode!, peer: peer! }))
      .filter(({ peer }) => inodes.includes(peer));
  }
}

export const isThisHost = (host: string): boolean =>
  isLoopback(host) || Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === host));

/** The servers of this host, by port. Each is recognized by its program, its user, or its container's port. */
export function listeningDatabases(): Map<number, KnownDatabase | undefined> {
  const holders = new Map(allPids().flatMap((pid) => socketsOf(pid).map((inode) => [inode, pid] as const)));
  const listeners = tcpListeners();
  return new Map(
    listeners.map(({ local: { port }, inode, uid }) => [
      port,
      databaseNamed(programOf(holders.get(inode)) ?? userNameOf(uid)) ?? publishedAt(port),
    ]),
  );
}

export interface LocalServer {
  /** Undefined if the process belongs to another user. */
  readonly pid: number | undefined;
  readonly database: KnownDatabase | undefined;
}

/** The server of this host that would accept the connection, if any. */
export function serverAt(to: Endpoint): LocalServer | undefined {
  const accepts = (local: Endpoint): boolean =>
    local.host === to.host || isWildcard(to) || local.host === '::' || (isWildcard(local) && isIPv4(to.host));
  const listener = tcpListeners().find(({ local }) => local.port === to.port && accepts(local));
  if (listener === undefined) return undefined;
  const pid = holderOf(listener.inode);
  return { pid, database: databaseNamed(programOf(pid) ?? userNameOf(listener.uid)) ?? publishedAt(to.port) };
}

/** The server of a Unix socket. Its name identifies a database whose process is hidden or not running. */
export function serverAtPath(path: string): LocalServer {
  const listeners = textOf('/proc/net/unix').matchAll(/^\S+ \S+ \S+ 00010000 \S+ \S+ +(\d+) (.+)$/gm);
  const real = (one: string): string => (existsSync(one) ? realpathSync(one) : one);
  const inode = [...listeners].find(([, , bound]) => real(bound!) === real(path))?.[1];
  const pid = inode === undefined ? undefined : holderOf(inode);
  const names = [programOf(pid), basename(path, '.sock'), basename(dirname(path))];
  return { pid, database: names.map((name) => databaseNamed(name)).find((database) => database !== undefined) };
}

/** Undefined if the process belongs to another user. */
const holderOf = (inode: string): number | undefined => allPids().find((pid) => socketsOf(pid).includes(inode));

const programOf = (pid: number | undefined): string | undefined =>
  pid === undefined ? undefined : textOf(`/proc/${pid}/comm`).trim();

const userNameOf = (uid: number): string | undefined =>
  new RegExp(`^([^:\\n]+):[^:]*:${uid}:`, 'm').exec(textOf('/etc/passwd'))?.[1];

/** The command line of docker-proxy has the container's own port. */
function publishedAt(port: number): KnownDatabase | undefined {
  const commands = allPids().map((pid) => textOf(`/proc/${pid}/cmdline`).split('\0'));
  const words = commands.find((all) => all[all.indexOf('-host-port') + 1] === String(port));
  return words && databaseAtPort(Number(words[words.indexOf('-container-port') + 1]));
}
