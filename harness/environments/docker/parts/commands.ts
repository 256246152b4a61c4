/** The start commands of a user's program, which change when a node is upgraded or rejoins the cluster. */

import type { NodeName } from '../../../../nemesis/cluster.ts';
import { configDirectoryOf, tlsPathsIn } from '../../../../system-under-test/contract/config-files.ts';
import type { Command, NodeLaunch } from '../../../../system-under-test/contract/nodes.ts';
import { probesEcho } from '../../../../system-under-test/contract/system.ts';
import { dependencyAddresses, roleOf } from '../../../../system-under-test/contract/topology.ts';
import type { NodeStart } from '../../../store/violation-record.ts';
import { defined } from '../../../support/defined.ts';
import { type ClusterPlan, firstMembersOf, type UpgradePlan } from '../../cluster/environment.ts';
import { dataDirectoryOf, type NodeAssignment, packageHome, upgradeHome } from '../host.ts';
import { commandIn, type UserImage } from '../user-image.ts';
import type { NodeAddresses } from './addresses.ts';

type Addresses = Pick<NodeAddresses, 'ports' | 'peers' | 'named'>;
type JoinState = Pick<NodeLaunch, 'generation' | 'members'>;

export class NodeCommands {
  /** The nodes that run the upgraded version. */
  readonly upgraded = new Set<NodeName>();
  readonly #plan: ClusterPlan;
  readonly #clusterId: string;
  readonly #image: UserImage | undefined;
  readonly #addresses: Addresses;
  /** Generation and member list of each node that has rejoined the cluster. */
  readonly #joinStates = new Map<NodeName, JoinState>();
  readonly #latest = new Map<NodeName, Command>();

  constructor(plan: ClusterPlan, clusterId: string, addresses: Addresses, image?: UserImage) {
    this.#image = image;
    this.#plan = plan;
    this.#clusterId = clusterId;
    this.#addresses = addresses;
  }

  /** Empty for a reference system, whose host computes the command. */
  async programOf(node: NodeName): Promise<Pick<NodeAssignment, 'program'>> {
    const { system } = this.#plan;
    if (system.processes?.fixedPorts === undefined) return {};
    const command = await this.#commandOf(node);
    this.#latest.set(node, command);
    return {
      program: {
        command,
        ports: this.#addresses.ports,
        supportsFakedClock: system.clocks !== undefined && this.#image === undefined,
        listens: roleOf(system.topology, node)?.listens ?? true,
        probesEcho: probesEcho(system),
      },
    };
  }

  /** The command that `programOf` returned last. */
  latestOf(node: NodeName): Command | undefined {
    return this.#latest.get(node);
  }

  /** With the entrypoint and the variables of the user's image, which the system does not know. Undefined without one. */
  get starts(): NodeStart[] | undefined {
    const image = this.#image?.name;
    if (image === undefined) return undefined;
    const generated = Object.values(tlsPathsIn(configDirectoryOf(dataDirectoryOf(this.#plan.system))));
    return Array.from(this.#latest, ([node, { program = '', arguments: args, environment = {}, files = {} }]) => ({
      node,
      image,
      words: [program, ...args],
      environment,
      files: Object.fromEntries(Object.entries(files).filter(([path]) => !generated.includes(path))),
    }));
  }

  /** Records that the node rejoins these members, and returns its new command. */
  rejoin(node: NodeName, members: JoinState['members']): Promise<Command> {
    this.#joinStates.set(node, { generation: 2, members });
    return this.#commandOf(node);
  }

  versionOf(node: NodeName): UpgradePlan {
    return this.upgraded.has(node)
      ? defined(this.#plan.upgraded, 'only a plan with an upgrade has upgraded nodes')
      : this.#plan;
  }

  async #commandOf(id: NodeName): Promise<Command> {
    const { seed, bugs } = this.#plan;
    const { system, options, npmPackage } = this.versionOf(id);
    const { ports, peers, named } = this.#addresses;
    const home = this.upgraded.has(id) ? upgradeHome : packageHome;
    const joinState = this.#joinStates.get(id) ?? { generation: 1, members: firstMembersOf(this.#plan) };
    const processes = defined(system.processes, 'a system in containers has processes');
    const command = await processes.command({
      ...(npmPackage === undefined ? {} : { packageFolder: `${home}/${npmPackage.path}` }),
      id,
      ...joinState,
      peers,
      host: '0.0.0.0',
      ...ports,
      dataDirectory: dataDirectoryOf(system),
      addresses: named,
      dependencies: dependencyAddresses(system.topology, id, (to) => peers[to]!),
      cluster: this.#clusterId,
      seed,
      options,
      bugs,
      testHooks: false,
    });
    return this.#image && processes.image ? commandIn(this.#image, processes.image, command) : command;
  }
}
