import type { Cluster, NodeName } from '../../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../../cluster/environment.ts';
import { observeUpgrades } from '../../control/upgrades.ts';
import { host, type LocalAddresses } from '../local-addresses.ts';
import { LocalHits } from '../local-hits.ts';
import type { OutsideServers } from '../outside-servers.ts';
import type { TracedNodes } from '../traced-nodes.ts';
import type { LocalNodes } from './nodes.ts';
import type { ProcessTrees } from './process-trees.ts';
import type { RunSupervisor } from './supervisor.ts';

export interface HitObserversOptions {
  readonly plan: ClusterPlan;
  readonly nodes: Pick<LocalNodes, 'isProcess' | 'processOf' | 'state'>;
  readonly trees: Pick<ProcessTrees, 'processesOf'>;
  readonly addresses: Pick<LocalAddresses, 'ports'>;
  readonly supervisor: Pick<RunSupervisor, 'handle'>;
  readonly outside: OutsideServers;
  readonly traced: Pick<TracedNodes, 'hits' | 'network'> | undefined;
}

/** Combines the observers that confirm that faults hit the system. */
export class HitObservers {
  readonly #options: HitObserversOptions;
  #hits: LocalHits | undefined;

  constructor(options: HitObserversOptions) {
    this.#options = options;
  }

  /** Call it once, after the nodes have started. */
  observe(): Pick<Cluster, 'hits'> {
    const { plan, nodes, trees, addresses, supervisor, outside, traced } = this.#options;
    // Reference systems are single processes that know only the addresses of the proxies.
    if (addresses.ports.size === 0) return traced === undefined ? {} : { hits: traced.hits };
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
    const { links, stop, urgent } = this.#hits;
    const commandOf = (node: NodeName) => (nodes.isProcess(node) ? nodes.processOf(node).command : undefined);
    return { hits: { links, stop, urgent, ...traced?.hits, ...observeUpgrades(plan.system, commandOf) } };
  }

  get notes(): readonly string[] {
    return this.#hits?.notes ?? [];
  }

  get unreachedServer(): string | undefined {
    return this.#hits?.unreachedServer;
  }

  close(): void {
    this.#hits?.close();
  }
}
