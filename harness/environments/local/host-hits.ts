/** Confirms that faults hit nodes in network namespaces. All their packets cross the links, but they share files. */
import type { HitCheck, Link, LinkEffect, Miss, NodeName, ProcessState } from '../../../nemesis/cluster.ts';
import { describePairs, joinsSameNodes, noTraffic, survivingServer } from '../cluster/misses.ts';
import { allPortsOf, type Ports } from '../cluster/ports.ts';
import { usedSince } from '../network/proxy-control.ts';
import { socketsOf } from '../network/socket-owners.ts';
import { tcpListeners } from '../network/socket-table.ts';
import type { HostLinks } from './parts/host-links.ts';

export interface HostHitsOptions {
  readonly hosts: Pick<HostLinks, 'used' | 'call' | 'sighting' | 'quality' | 'pidOf'>;
  portsOf(node: NodeName): Ports;
  state(node: NodeName): ProcessState;
  pidsOf(node: NodeName): readonly number[];
}

export class HostHits {
  readonly #options: HostHitsOptions;
  #hasObservedLinks = false;

  constructor(options: HostHitsOptions) {
    this.#options = options;
  }

  /** What the injected faults may have missed, where that is not certain. */
  get notes(): string[] {
    const { hosts } = this.#options;
    const doubt = this.#hasObservedLinks && !hosts.sighting('bypass') ? hosts.sighting('possible bypass') : undefined;
    return doubt === undefined ? [] : [`${doubt}; if other nodes send to it, network faults missed that traffic`];
  }

  readonly links = async (links: readonly Link[], effect: LinkEffect): Promise<HitCheck> => {
    const { hosts } = this.#options;
    this.#hasObservedLinks = true;
    const before = await hosts.used();
    const datagrams = effect === 'shape' ? await hosts.call('datagramsOn', links) : 0;
    return async () => {
      const bypass = hosts.sighting('bypass');
      if (bypass !== undefined)
        return {
          kind: 'bypassed',
          what: `${bypass}, so they bypass the links`,
          remedy: 'make the nodes use TCP or UDP, or give each its own socket if they share it by accident',
        };
      // The evidence of a disruption already consists of the nodes' own connections.
      if (effect === 'disrupt') return undefined;
      if (!usedSince(before, await hosts.used()).some((link) => joinsSameNodes(links, link)))
        return noTraffic(links, 'check that the nodes form a cluster, or target links that they use');
      const { duplication, reordering } = hosts.quality;
      if (effect === 'cut' || (duplication ?? reordering) === undefined) return undefined;
      return (await hosts.call('datagramsOn', links)) > datagrams ? undefined : noDatagrams(links);
    };
  };

  /** Asked twice, because another fault may start or kill a node during one reading. */
  readonly stop =
    async (nodes: readonly NodeName[]): Promise<HitCheck> =>
    async () =>
      this.#survivor(nodes) && this.#survivor(nodes);

  /** Finds a killed or paused node whose port is served by a process that did not get the signal. */
  #survivor(nodes: readonly NodeName[]): Miss | undefined {
    const { hosts, portsOf, state, pidsOf } = this.#options;
    for (const node of nodes) {
      const was = state(node);
      if (was === 'running') continue;
      // The processes of a node that is gone may still be exiting.
      const own = pidsOf(node).flatMap(socketsOf);
      const listener = tcpListeners(hosts.pidOf(node)).find(
        ({ local, inode }) => allPortsOf(portsOf(node)).includes(local.port) && !own.includes(inode),
      );
      if (listener !== undefined && state(node) === was) return survivingServer(node, listener.local.port);
    }
    return undefined;
  }
}

const noDatagrams = (links: readonly Link[]): Miss => ({
  kind: 'inapplicable',
  what: `${describePairs(links)} sent no datagram, and TCP hides duplicates and reordering`,
  remedy: 'use link:delay, link:jitter, link:loss or link:bandwidth',
});
