import { join } from 'node:path';
import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { Command } from '../../../../system-under-test/contract/nodes.ts';
import { dependencyAddresses } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import { environmentMarkerOf } from '../../../support/process-scan.ts';
import { type ClusterPlan, firstMembersOf } from '../../cluster/environment.ts';
import { nodeSeed } from '../../cluster/node-seed.ts';
import type { LocalAssertions } from '../assertions/local-assertions.ts';
import { host, type LocalAddresses } from '../local-addresses.ts';
import type { DataDirectories } from './data-directories.ts';

export interface NodeCommandsOptions {
  readonly plan: ClusterPlan;
  readonly clusterId: string;
  readonly addresses: Pick<LocalAddresses, 'hostOf' | 'assignedTo' | 'peersOf' | 'furtherAddresses' | 'privateAddress'>;
  readonly data: Pick<DataDirectories, 'of'>;
  readonly assertions: Pick<LocalAssertions, 'environmentFor'>;
}

/** Builds the command of a node's next process. */
export class NodeCommands {
  /** The nodes that start in the upgraded version. */
  readonly upgraded = new Set<NodeName>();
  /** The member list at the time a node rejoined the cluster. */
  readonly members = new Map<NodeName, readonly NodeName[]>();
  readonly #options: NodeCommandsOptions;

  constructor(options: NodeCommandsOptions) {
    this.#options = options;
  }

  /** `index` is the node's position among all nodes. See `NodeProcessOptions.command` for the counters. */
  async of(name: NodeName, index: number, incarnation: number, generation: number): Promise<Command> {
    const { plan, clusterId, addresses, data, assertions } = this.#options;
    const { system, nodes, seed, bugs, basePort } = plan;
    const version = this.upgraded.has(name) ? defined(plan.upgraded, 'a run that upgrades has a second version') : plan;
    const { options, npmPackage } = version;
    const dependencies = dependencyAddresses(system.topology, name, (to) =>
      addresses.privateAddress({ from: name, to }),
    );
    const command = await defined(version.system.processes, 'a system that runs locally has processes').command({
      id: name,
      // A spare node joins at its first start.
      generation: this.members.has(name) ? Math.max(2, generation) : generation,
      members: this.members.get(name) ?? firstMembersOf(plan),
      // A role with `once` has no port.
      peers: { ...addresses.peersOf(name), ...(!nodes.includes(name) && { [name]: `${host}:0` }) },
      host: addresses.hostOf(name),
      clientPort: basePort === undefined ? 0 : basePort + index,
      peerPort: 0,
      ports: {},
      ...addresses.assignedTo(name),
      addresses: addresses.furtherAddresses(),
      dependencies,
      dataDirectory: data.of(name),
      ...(npmPackage === undefined ? {} : { packageFolder: join(npmPackage.home, npmPackage.path) }),
      cluster: clusterId,
      seed: nodeSeed(seed, index, incarnation),
      options,
      bugs,
      testHooks: system.disks !== undefined || system.clocks?.hooks !== undefined,
    });
    const environment = { ...command.environment, ...(await assertions.environmentFor(name, command)) };
    return { ...command, environment: { ...environment, ...environmentMarkerOf(clusterId, name) } };
  }
}
