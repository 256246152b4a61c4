/** Confirms that faults hit a user's program in containers, which share nothing but their network. */
import type { DiskUse, HitCheck, HitObserver, Link, LinkEffect, Miss, NodeName } from '../../../../nemesis/cluster.ts';
import {
  dataOutside,
  isDiagnosticFile,
  joinsSameNodes,
  noDataWritten,
  noFailedWrite,
  outsideFileNote,
  unlessUsed,
  untilCountRises,
} from '../../cluster/misses.ts';
import { unshapedDatagrams } from '../../network/direct-traffic.ts';
import { usedLinksOf } from '../../network/proxy-control.ts';
import type { DiskCalls, LinkCalls } from '../host.ts';

type Host = Pick<LinkCalls, 'control' | 'directTraffic'> & Pick<DiskCalls, 'failedWrites' | 'writtenFiles'>;

export class ContainerHits {
  /** On the hosts' clock. The files that a node wrote before, such as its configuration, hold no data of clients. */
  loadStartMs: number | undefined;
  readonly notes: string[] = [];
  readonly #hostOf: (node: NodeName) => Host;
  /** A power loss may remove the files that show this. */
  readonly #usesDisk = new Set<NodeName>();
  /** By node: a file outside its disk that may hold its data. */
  readonly #outside = new Map<NodeName, string>();

  constructor(hostOf: (node: NodeName) => Host) {
    this.#hostOf = hostOf;
  }

  get observer(): HitObserver {
    return { links: this.#links, power: this.#power, fullDisk: this.#fullDisk, diskUse: this.#diskUse };
  }

  readonly #links = async (links: readonly Link[], effect: LinkEffect): Promise<HitCheck> => {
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

  readonly #fullDisk = async (nodes: readonly NodeName[]): Promise<HitCheck> => {
    const outside = await this.#dataOutside(nodes);
    if (outside !== undefined) return async () => outside;
    return untilCountRises(nodes, (node) => this.#hostOf(node).failedWrites(), noFailedWrite(nodes));
  };

  readonly #power = async (nodes: readonly NodeName[]): Promise<HitCheck> => {
    const outside = await this.#dataOutside(nodes);
    const isUsed = nodes.some((node) => this.#usesDisk.has(node));
    return async () => outside ?? (isUsed ? undefined : noDataWritten(nodes));
  };

  /** Syncs are not visible here. The search for files is slow, so it is not repeated once it has found one. */
  readonly #diskUse = async (node: NodeName): Promise<DiskUse | undefined> => {
    const hasWritten = (): boolean => this.#usesDisk.has(node) || this.#outside.has(node);
    if (!hasWritten()) await this.#findFiles(node);
    return hasWritten() ? 'writes' : undefined;
  };

  async #dataOutside(nodes: readonly NodeName[]): Promise<Miss | undefined> {
    await Promise.all(nodes.map((node) => this.#findFiles(node)));
    for (const node of nodes) {
      const path = this.#outside.get(node);
      if (path !== undefined) return dataOutside(node, path);
    }
    return undefined;
  }

  async #findFiles(node: NodeName): Promise<void> {
    const { onDisk, elsewhere, logs } = await this.#hostOf(node).writtenFiles(this.loadStartMs ?? 0);
    if (onDisk.length > 0) this.#usesDisk.add(node);
    const data = elsewhere.find((path) => !isDiagnosticFile(path) && !logs.includes(path));
    if (data !== undefined) this.#outside.set(node, data);
    else if (elsewhere.length > 0 && this.notes.length === 0) this.notes.push(outsideFileNote(node, elsewhere[0]!));
  }
}
