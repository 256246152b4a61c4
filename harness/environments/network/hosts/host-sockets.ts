/** The sockets in the namespaces of the nodes, as the kernel lists them. */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { isWildcard, readSocketTable, type SocketRow, tcpListeners } from '../socket-table.ts';
import { type HostLayout, mayBeDrawn, nodeHostsOf } from './layout.ts';
import type { HostPair, Protocol } from './scripts.ts';

/** A TCP listener, or a UDP socket that is not connected. */
export interface HostListener extends Endpoint {
  readonly protocol: Protocol;
  readonly owner: number;
}

export const accepts = (listener: Endpoint, { host, port }: Endpoint): boolean =>
  listener.port === port && (isWildcard(listener) || listener.host === host);

export class HostSockets {
  readonly #layout: HostLayout;
  readonly #pidOf: (host: number) => number;
  readonly #listeners = new Map<number, readonly HostListener[]>();
  /** A node has had a UDP socket. */
  hasDatagrams = false;

  constructor(layout: HostLayout, pidOf: (host: number) => number) {
    this.#layout = layout;
    this.#pidOf = pidOf;
  }

  /** As of the latest scans. */
  get listeners(): HostListener[] {
    return nodeHostsOf(this.#layout.nodes).flatMap((host) => this.#listeners.get(host) ?? []);
  }

  scan(owner: number): void {
    const pid = this.#pidOf(owner);
    const udp = readSocketTable('udp', undefined, pid);
    this.hasDatagrams ||= udp.length > 0;
    // The others only send, and get their replies by their range.
    const isServer = ({ local, remote }: SocketRow): boolean =>
      remote.port === 0 && !mayBeDrawn(this.#layout, owner, local.port);
    this.#listeners.set(owner, [
      ...tcpListeners(pid).map(({ local }) => ({ ...local, protocol: 'tcp' as const, owner })),
      ...udp.filter(isServer).map(({ local }) => ({ ...local, protocol: 'udp' as const, owner })),
    ]);
  }

  listensAt(host: number, port: number): boolean {
    return this.#listeners.get(host)?.some((one) => one.protocol === 'tcp' && one.port === port) ?? false;
  }

  /** The open TCP connections of one host to the listeners of another. */
  connectionsBetween([from, to]: HostPair): SocketRow[] {
    const { subnet, sharesLoopback } = this.#layout;
    this.scan(to);
    const leadsTo = ({ host, port }: Endpoint): boolean =>
      host.startsWith(`${subnet}.`) ? host === `${subnet}.${to}` : sharesLoopback && !this.listensAt(from, port);
    return readSocketTable('tcp', ({ remotePort }) => this.listensAt(to, remotePort), this.#pidOf(from)).filter(
      ({ remote, inode }) => inode !== '0' && leadsTo(remote),
    );
  }

  /** The first of these hosts that has any socket at this address now. */
  ownerAmong(hosts: readonly number[], protocol: Protocol, address: Endpoint): number | undefined {
    return hosts.find((host) =>
      readSocketTable(protocol, ({ localPort }) => localPort === address.port, this.#pidOf(host)).some(
        ({ local, state }) => state !== 'closed' && accepts(local, address),
      ),
    );
  }
}
