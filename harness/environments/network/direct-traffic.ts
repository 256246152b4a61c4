import type { Link, Miss } from '../../../nemesis/cluster.ts';
import { joinsSameNodes } from '../cluster/misses.ts';
import type { PacketCount } from './chains.ts';
import type { UsedLink } from './proxy-control.ts';

/** The packets that a node in a container has sent to another without a proxy. A firewall can cut but not slow them. */
export interface DirectTraffic extends UsedLink, Pick<PacketCount, 'protocol'> {}

export function unshapedDatagrams(links: readonly Link[], direct: readonly DirectTraffic[]): Miss | undefined {
  const found = direct.find((link) => link.protocol === 'udp' && joinsSameNodes(links, link));
  return found && unshapedUdp(`${found.from} sends UDP to ${found.to}`);
}

export function unshapedUdp(route: string): Miss {
  return {
    kind: 'inapplicable',
    what: `${route}, which cannot be slowed down`,
    remedy: 'use partition, which also cuts UDP, or make the nodes use TCP',
  };
}
