/** Finds the node that receives the traffic to an address of this host. Linux only. */
import { isIPv4 } from 'node:net';
import type { NodeName } from '../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../system-under-test/contract/topology.ts';
import type { SessionLeader } from '../../support/process-scan.ts';
import { socketsOf } from '../network/socket-owners.ts';
import { isWildcard, readSocketTable, type SocketRow, tcpListeners } from '../network/socket-table.ts';

/** Reading the TCP table takes too long to do for each connection. The ports of UDP sockets change too often to cache. */
const maxAgesMs = { tcp: 1000, udp: 0 };

export class PortOwners {
  readonly #protocol: 'tcp' | 'udp';
  readonly #scanProcesses: () => readonly SessionLeader[];
  /** By inode. */
  #owners = new Map<string, NodeName | undefined>();
  #processes: readonly SessionLeader[] = [];
  #sockets: readonly SocketRow[] = [];
  #readAtMs = Number.NEGATIVE_INFINITY;

  constructor(protocol: 'tcp' | 'udp', scanProcesses: () => readonly SessionLeader[]) {
    this.#protocol = protocol;
    this.#scanProcesses = scanProcesses;
  }

  /** Undefined if no socket receives there. Its `node` is undefined if it belongs to another program. */
  async at(to: Endpoint): Promise<{ readonly node: NodeName | undefined } | undefined> {
    const sinceMs = performance.now() - (this.#socketAt(to) === undefined ? 0 : maxAgesMs[this.#protocol]);
    if (this.#readAtMs < sinceMs) this.#read();
    const socket = this.#socketAt(to);
    return socket && { node: this.#ownerOf(socket.inode) };
  }

  #read(): void {
    const startMs = performance.now();
    this.#sockets = this.#protocol === 'tcp' ? tcpListeners() : readSocketTable('udp');
    const open = new Set(this.#sockets.map(({ inode }) => inode));
    this.#owners = new Map([...this.#owners].filter(([inode]) => open.has(inode)));
    this.#readAtMs = startMs;
  }

  #socketAt(to: Endpoint): SocketRow | undefined {
    const [loopback, wildcard] = isIPv4(to.host) ? ['127.0.0.1', '0.0.0.0'] : ['::1', '::'];
    const boundTo = (host: string): SocketRow | undefined =>
      this.#sockets.find(({ local }) => local.port === to.port && local.host === host);
    return boundTo(isWildcard(to) ? loopback : to.host) ?? boundTo(wildcard) ?? boundTo('::');
  }

  #ownerOf(inode: string): NodeName | undefined {
    if (this.#owners.has(inode)) return this.#owners.get(inode);
    const holds = ({ pid }: SessionLeader): boolean => socketsOf(pid).includes(inode);
    let holder = this.#processes.find(holds);
    if (holder === undefined) {
      this.#processes = this.#scanProcesses();
      holder = this.#processes.find(holds);
    }
    this.#owners.set(inode, holder?.name);
    return holder?.name;
  }
}
