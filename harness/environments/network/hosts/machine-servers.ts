/** The servers on the machine's own network, which the hosts of a run cannot reach. */
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { textOf } from '../../../support/process-scan.ts';
import { readSocketTable, tcpListeners } from '../socket-table.ts';
import { accepts, type HostListener } from './host-sockets.ts';
import { isEphemeral, unknownHost } from './layout.ts';
import type { Protocol } from './scripts.ts';

export class MachineServers {
  readonly #pid: number;
  readonly #addresses: ReadonlySet<string | undefined>;
  /** The machine's listeners at these ports are the run's own relays, which briefly outlive their nodes. */
  readonly #portsOfNodes = new Set<string>();

  /** `pid` is a process in the machine's own namespace. */
  constructor(pid: number) {
    this.#pid = pid;
    const localRoutes = textOf(`/proc/${pid}/net/fib_trie`).matchAll(/([\d.]+)\n(?: +\/.*\n)*? +\/32 host LOCAL/g);
    this.#addresses = new Set(Array.from(localRoutes, ([, address]) => address));
  }

  exclude(listenersOfNodes: readonly HostListener[]): void {
    for (const { protocol, port } of listenersOfNodes) this.#portsOfNodes.add(`${protocol} ${port}`);
  }

  listensAt(protocol: Protocol, address: Endpoint): boolean {
    const isLocal = address.host.startsWith('127.') || this.#addresses.has(address.host);
    return isLocal && this.#listeners(protocol).some((listener) => accepts(listener, address));
  }

  /** A packet to one of these must be routed to the switch, although its port is in a host's range. */
  inEphemeralRange(): HostListener[] {
    return [...this.#listeners('tcp'), ...this.#listeners('udp')].filter(({ port }) => isEphemeral(port));
  }

  #listeners(protocol: Protocol): HostListener[] {
    const sockets =
      protocol === 'tcp'
        ? tcpListeners(this.#pid)
        : readSocketTable('udp', undefined, this.#pid).filter(({ remote }) => remote.port === 0);
    return sockets
      .filter(({ local }) => !this.#portsOfNodes.has(`${protocol} ${local.port}`))
      .map(({ local }) => ({ ...local, protocol, owner: unknownHost }));
  }
}
