/** Finds the local process at the other end of a TCP connection. Only Linux exposes this cheaply enough. */
import { readdirSync, readlinkSync } from 'node:fs';
import { isIPv4, type Socket } from 'node:net';
import { findNodeProcesses, namesIn, type SessionLeader } from '../../support/process-scan.ts';
import { readSocketTable, tcpListenerAt, tcpListeners } from './socket-table.ts';

export const canIdentifySocketOwners = process.platform === 'linux';

/**
 * Explains why this process's sockets cannot be identified, if so. Its connections would then bypass partitions. The
 * kernel shows the file descriptors of a program with file capabilities only to root.
 */
export function whySocketsHidden(pid: number): string | undefined {
  try {
    readdirSync(`/proc/${pid}/fd`);
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EACCES'
      ? 'its executable has capabilities or elevated privileges, so only root can identify its connections'
      : undefined; // the process has exited
  }
}

/**
 * The owner of the remote socket: a process of this run (`known`), an unrelated one (`stranger`), none any more
 * (`gone`), or possibly a process of this run whose sockets are unreadable (`hidden`).
 */
export type SocketOwner =
  | { readonly kind: 'known'; readonly name: string }
  | { readonly kind: 'stranger' | 'gone' | 'hidden' };

/** A process may connect before it is registered, so an unknown socket is looked up again for this long. */
const registrationGraceMs = 200;
const rescanIntervalMs = 10;

interface PendingLookup {
  readonly socket: Socket;
  readonly sinceMs: number;
  resolve(caller: SocketOwner): void;
}

/**
 * Resolves socket owners in batches: the kernel regenerates its whole connection table on every read, which takes
 * milliseconds if there are many connections.
 */
export class SocketOwners {
  readonly #cluster: string;
  readonly #leaders: () => readonly SessionLeader[];
  /** Processes that are about to be started. */
  readonly #starting = new Set<string>();
  #waiting: readonly PendingLookup[] = [];
  #timer: NodeJS.Timeout | undefined;
  #idleUntilMs = 0;

  constructor(cluster: string, leaders: () => readonly SessionLeader[]) {
    this.#cluster = cluster;
    this.#leaders = leaders;
  }

  of(socket: Socket): Promise<SocketOwner> {
    return new Promise((resolve) => {
      this.#waiting = [...this.#waiting, { socket, sinceMs: performance.now(), resolve }];
      this.#scheduleScan(0);
    });
  }

  /** While a process is about to start, no unknown socket is classified as a stranger's. */
  setStarting(name: string, isStarting: boolean): void {
    if (isStarting) this.#starting.add(name);
    else this.#starting.delete(name);
  }

  #scheduleScan(delayMs: number): void {
    const restMs = this.#idleUntilMs - performance.now();
    this.#timer ??= setTimeout(() => this.#scan(), Math.max(delayMs, restMs));
  }

  #scan(): void {
    this.#timer = undefined;
    const startMs = performance.now();
    const table = inodesByPorts(new Set(this.#waiting.map(({ socket }) => socket.remotePort)));
    const inodes = new Map(this.#waiting.map(({ socket }) => [socket, table.get(portsOf(socket))]));
    const owners = this.#ownersOf(new Set(inodes.values()));
    this.#waiting = this.#waiting.filter(({ socket, sinceMs, resolve }) => {
      const inode = inodes.get(socket);
      const name = owners.get(inode ?? noInode);
      if (name !== undefined) resolve({ kind: 'known', name });
      else if (inode === noInode) resolve({ kind: 'gone' });
      else if (this.#starting.size > 0 || startMs - sinceMs < registrationGraceMs) return true;
      else if (inode === undefined) resolve({ kind: 'gone' });
      else resolve({ kind: this.#anySocketsHidden() ? 'hidden' : 'stranger' });
      return false;
    });
    // Leave at least half of the time for forwarding traffic.
    const endedMs = performance.now();
    this.#idleUntilMs = endedMs + (endedMs - startMs);
    if (this.#waiting.length > 0) this.#scheduleScan(rescanIntervalMs);
  }

  #anySocketsHidden(): boolean {
    return findNodeProcesses(this.#cluster, this.#leaders()).some(({ pid }) => whySocketsHidden(pid) !== undefined);
  }

  /** Maps socket inodes to process names. Searches descendants only if the group leaders do not own them all. */
  #ownersOf(inodes: ReadonlySet<string | undefined>): Map<string, string> {
    const missing = new Set(inodes);
    missing.delete(undefined);
    missing.delete(noInode);
    const owners = new Map<string, string>();
    const search = ({ pid, name }: SessionLeader): void => {
      for (const inode of missing.size === 0 ? [] : socketsOf(pid)) if (missing.delete(inode)) owners.set(inode, name);
    };
    const leaders = this.#leaders();
    leaders.forEach(search);
    if (missing.size > 0) findNodeProcesses(this.#cluster, leaders).forEach(search);
    return owners;
  }
}

export interface PortListeners {
  /** Those of the processes that listen on the port. */
  among(pids: readonly number[]): number[];
}

/** Undefined if no listener can be found. */
export function listenersAt(port: number, inNamespaceOf?: number): PortListeners | undefined {
  const inode = tcpListenerAt(port, inNamespaceOf)?.inode;
  if (inode === undefined) return undefined;
  return { among: (pids) => pids.filter((pid) => socketsOf(pid).includes(inode)) };
}

export interface Listener {
  /** Undefined unless the address is `::1` or one of IPv4. */
  readonly host: string | undefined;
  readonly port: number;
}

/** The TCP ports on which these processes listen. Empty on systems other than Linux. */
export function listenersOf(pids: readonly number[]): Listener[] {
  const inodes = new Set(pids.flatMap(socketsOf));
  // A node may have a network namespace of its own.
  return tcpListeners(pids[0])
    .filter(({ inode }) => inodes.has(inode))
    .map(({ local: { host, port } }) => ({ host: isIPv4(host) || host === '::1' ? host : undefined, port }));
}

/** The inode that the kernel reports for a socket that no process holds any more. */
const noInode = '0';

/** The inodes of the TCP sockets with these local ports, keyed by local and remote port. */
function inodesByPorts(ports: ReadonlySet<number | undefined>): ReadonlyMap<string, string> {
  const rows = readSocketTable('tcp', ({ localPort }) => ports.has(localPort));
  return new Map(rows.map(({ local, remote, inode }) => [`${local.port} ${remote.port}`, inode]));
}

/** The key of a connection's other end. */
const portsOf = ({ remotePort = 0, localPort = 0 }: Pick<Socket, 'remotePort' | 'localPort'>): string =>
  `${remotePort} ${localPort}`;

/** The inodes of a process's sockets. */
export function socketsOf(pid: number): string[] {
  const directory = `/proc/${pid}/fd`;
  return namesIn(directory).flatMap((descriptor) => {
    try {
      return /^socket:\[(\d+)\]$/.exec(readlinkSync(`${directory}/${descriptor}`))?.[1] ?? [];
    } catch {
      return []; // closed meanwhile
    }
  });
}
