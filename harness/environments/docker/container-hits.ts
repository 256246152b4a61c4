/** Confirms that faults hit a user's program in containers, which share nothing but their network. */
import type { HitCheck, Link, LinkEffect, NodeName } from '../../../nemesis/cluster.ts';
import { joinsSameNodes, noFailedWrite, unlessUsed, untilCountRises } from '../misses.ts';
import { unshapedDatagrams } from '../network/direct-traffic.ts';
import { usedLinksOf } from '../network/proxy-control.ts';
import type { Host } from './host.ts';

export class ContainerHits {
  /** On the hosts' clock. The files that a node wrote before, such as its configuration, hold no data of clients. */
  loadStartMs: number | undefined;
  readonly notes: string[] = [];
  readonly #hostOf: (node: NodeName) => Host;
  /** A power loss may remove the files that show this. */
  readonly #usesDisk = new Set<NodeName>();

  constructor(hostOf: (node: NodeName) => Host) {
    this.#hostOf = hostOf;
  }

  readonly links = async (links: readonly Link[], effect: LinkEffect): Promise<HitCheck> => {
    const hosts = [...new Set(links.flatMap(({ from, to }) => [from, to]))].map(this.#hostOf);
    return async () => {
      const proxied = await usedLinksOf(hosts.map((host) => (request) => host.control(request)));
      const direct = (await Promise.all(hosts.map((host) => host.directTraffic()))).flat();
      if (effect === 'cut') return unlessUsed(links, [...proxied, ...direct]);
      const unproxied = direct.find((link) => link.protocol === 'tcp' && joinsSameNodes(links, link));
      if (unproxied !== undefined)
        return {
          kind: 'bypassed',
          what: `${unproxied.from} and ${unproxied.to} connect through a port that has no proxy`,
          remedy: 'declare each port that peers use in start.ports, or use partition, which cuts all ports',
        };
      return effect === 'shape' ? (unshapedDatagrams(links, direct) ?? unlessUsed(links, proxied)) : undefined;
    };
  };

  readonly fullDisk = (nodes: readonly NodeName[]): Promise<HitCheck> =>
    untilCountRises(nodes, (node) => this.#hostOf(node).failedWrites(), noFailedWrite(nodes));

  readonly power = async (nodes: readonly NodeName[]): Promise<HitCheck> => {
    const unknown = nodes.filter((node) => !this.#usesDisk.has(node));
    const [elsewhere] = (await Promise.all(unknown.map((node) => this.#findFiles(node)))).filter(Boolean);
    return async () => {
      if (nodes.some((node) => this.#usesDisk.has(node))) return undefined;
      return {
        kind: elsewhere === undefined ? 'inapplicable' : 'unconfirmed',
        what: `${nodes.join(', ')} wrote no file in the data directory during the load${elsewhere ? `, but ${elsewhere}` : ''}`,
        remedy: 'keep the data in {{directory}}, the only disk that loses power',
      };
    };
  };

  /** Resolves to a file that the node has written outside its disk, if there is one. */
  async #findFiles(node: NodeName): Promise<string | null> {
    const { onDisk, elsewhere } = await this.#hostOf(node).writtenFiles(this.loadStartMs ?? 0);
    if (onDisk !== null) this.#usesDisk.add(node);
    if (elsewhere !== null && this.notes.length === 0)
      this.notes.push(`${node} wrote ${elsewhere}, which is outside {{directory}}, so no power loss affected it`);
    return elsewhere;
  }
}
