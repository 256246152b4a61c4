import type { Cluster, NodeName } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { observeUpgrades } from '../../control/upgrades.ts';
import type { OutsideServers } from '../guard/outside-servers.ts';
import { HostHits } from '../host-hits.ts';
import { host, type LocalAddresses } from '../local-addresses.ts';
import { LocalHits } from '../local-hits.ts';
import { withSharedFiles } from '../shared-files.ts';
import type { TracedNodes } from '../traced-nodes.ts';
import type { HostLinks } from './host-links.ts';
import type { LocalNodes } from './nodes.ts';
import type { ProcessTrees } from './process-trees.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface HitObserversOptions {
  readonly plan: ClusterPlan;
  readonly nodes: Pick<LocalNodes, 'isProcess' | 'processOf' | 'state'>;
  readonly trees: Pick<ProcessTrees, 'processesOf' | 'pidsOf'>;
  readonly addresses: Pick<LocalAddresses, 'ports' | 'portsOf'>;
  /** Present in namespaces. */
  readonly hosts: HostLinks | undefined;
  readonly supervisor: Pick<RunSupervisor, 'handle'>;
  readonly outside: OutsideServers;
  readonly traced: Pick<TracedNodes, 'hits' | 'network' | 'uses'> | undefined;
}

type NodeHits = Pick<LocalHits, 'links' | 'stop' | 'urgent'>;

/** Combines the observers that confirm that faults hit the system. */
export class HitObservers {
  readonly #options: HitObserversOptions;
  #hits: LocalHits | undefined;
  #hostHits: HostHits | undefined;

  constructor(options: HitObserversOptions) {
    this.#options = options;
  }

  /** Call it once, after the nodes have started. */
  observe(): Pick<Cluster, 'hits'> {
    const { plan, nodes, addresses, hosts, traced } = this.#options;
    // Reference systems are single processes that use only the addresses that they are given.
    if (addresses.ports.size === 0) return traced === undefined ? {} : { hits: traced.hits };
    const ofNetwork = hosts === undefined ? this.#observeProxies() : this.#observeHosts(hosts);
    const { links, stop, urgent } = this.#withFiles(ofNetwork);
    const commandOf = (node: NodeName) => (nodes.isProcess(node) ? nodes.processOf(node).command : undefined);
    return { hits: { links, stop, urgent, ...traced?.hits, ...observeUpgrades(plan.system, commandOf) } };
  }

  #withFiles(hits: NodeHits): NodeHits {
    const uses = this.#options.traced?.uses;
    if (uses === undefined) return hits;
    const { links, stop, urgent } = hits;
    return {
      links: withSharedFiles(links, uses),
      stop,
      urgent: { ...urgent, links: withSharedFiles(urgent.links ?? links, uses) },
    };
  }

  #observeProxies(): NodeHits {
    const { plan, nodes, trees, addresses, supervisor, outside, traced } = this.#options;
    this.#hits = new LocalHits({
      plan,
      host,
      supervisor: supervisor.handle,
      outside,
      network: traced?.network,
      ports: addresses.ports,
      isProcess: (node) => nodes.isProcess(node),
      state: (node) => nodes.state(node),
      processesOf: (node) => trees.processesOf(node),
    });
    return this.#hits;
  }

  #observeHosts(hosts: HostLinks): NodeHits {
    const { nodes, trees, addresses } = this.#options;
    this.#hostHits = new HostHits({
      hosts,
      portsOf: (node) => addresses.portsOf(node),
      state: (node) => nodes.state(node),
      pidsOf: (node) => trees.pidsOf(node),
    });
    const { links, stop } = this.#hostHits;
    return { links, stop, urgent: { links, stop } };
  }

  get notes(): readonly string[] {
    return (this.#hits ?? this.#hostHits)?.notes ?? [];
  }

  get unreachedServer(): string | undefined {
    return this.#hits?.unreachedServer;
  }

  close(): void {
    this.#hits?.close();
  }
}
