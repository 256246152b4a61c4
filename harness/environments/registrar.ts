/**
 * What an operator does to the membership of a cluster whose leader keeps a list, as a file that plugs a system in tells
 * it. Nodes cannot wait outside of such a cluster, nor return on their old data: who was taken out has neither process nor
 * data until it joins as a new member.
 */
import type { Membership, NodeName } from '../../nemesis/cluster.ts';
import type { NodeStatus } from '../../system-under-test/contract/health.ts';
import type { Json } from '../../system-under-test/contract/json.ts';
import type { Candidate, Members } from '../../system-under-test/contract/members.ts';
import type { NodeContext } from '../../system-under-test/contract/operation.ts';
import { connected, type OrderWorld, untilCarriedOut } from './orders.ts';

/** What an environment must be able to do for nodes to come and go. */
export interface Hosts {
  /** Where its peers reach each node. */
  peers(): Readonly<Record<NodeName, string>>;
  /** Ends the node's process, if it runs, and removes its data. */
  empty(node: NodeName): Promise<void>;
  /** Starts the node, unless it runs, as one that joins a cluster of these members, itself among them. */
  join(node: NodeName, members: readonly NodeName[]): Promise<void>;
}

export interface RegistrarWorld extends OrderWorld {
  readonly members: Members;
  readonly hosts: Hosts;
  status(node: NodeName): Promise<NodeStatus | undefined>;
}

export class Registrar {
  readonly #world: RegistrarWorld;
  /** Who was told to leave and is not back. The data of those who are `leaving` may still count. */
  readonly #away = new Map<NodeName, 'leaving' | 'gone'>();

  constructor(world: RegistrarWorld) {
    this.#world = world;
  }

  /** Such a node may end by itself, and nobody but the registrar starts it. */
  isAway(node: NodeName): boolean {
    return this.#away.has(node);
  }

  get membership(): Membership {
    const { members } = this.#world;
    return {
      voters: () => this.#voters(),
      replace: (node) => this.#takeOut(node),
      add: (node) => this.#add(node),
      ...(members.transfer === undefined ? {} : { handOver: (node) => this.#handOver(node) }),
    };
  }

  async #voters(): Promise<readonly NodeName[] | undefined> {
    const leader = await this.#world.leaderStatus();
    if (leader === undefined) return undefined;
    return connected(this.#world, async (to) => [...(await this.#seats(leader, to(leader.id))).keys()]);
  }

  /** One at a time: two that are away may both still have a vote, and then nobody can lead to bring them back. */
  async #takeOut(node: NodeName): Promise<void> {
    for (const other of [...this.#away.keys()]) if (other !== node) await this.#add(other);
    await this.#replace(node);
  }

  async #replace(node: NodeName): Promise<void> {
    if (this.#away.get(node) === 'gone') return;
    await untilCarriedOut(this.#world, `remove ${node}`, async (leader, to) => {
      const member = (await this.#seats(leader, to(leader.id))).get(node);
      // A list without it proves nothing before anybody was told to remove it: this leader may have been deposed.
      if (member === undefined) return this.#away.has(node) ? undefined : `${leader.id} does not know ${node}`;
      this.#away.set(node, 'leaving');
      await this.#world.members.remove(to(leader.id), this.#about(node, member));
      return `${leader.id} still lists ${node}`;
    });
    await this.#world.hosts.empty(node);
    this.#away.set(node, 'gone');
  }

  async #add(node: NodeName): Promise<void> {
    if (!this.#away.has(node)) return;
    // An order that nobody seemed to carry out may be on its way: only a new member is sure to stay.
    await this.#replace(node);
    let invited = false;
    const join = untilCarriedOut(this.#world, `add ${node}`, async (leader, to) => {
      const members = [...(await this.#seats(leader, to(leader.id))).keys()];
      if (!members.includes(node)) {
        invited = true;
        await this.#world.members.add(to(leader.id), this.#about(node));
        return `${leader.id} does not list ${node} yet`;
      }
      // By an old list it would be the member that it was, and vote without what that had promised.
      if (!invited) return `${leader.id} has not heard that ${node} was removed`;
      await this.#world.hosts.join(node, members);
      return (await this.#world.status(node)) === undefined ? `${node} is not ready` : undefined;
    });
    await join.catch((error: unknown) => {
      this.#away.set(node, 'leaving'); // whatever it is by now, the next time it comes as another
      throw error;
    });
    this.#away.delete(node);
  }

  #handOver(node: NodeName): Promise<void> {
    return untilCarriedOut(this.#world, `hand over to ${node}`, async (leader, to) => {
      if (leader.id === node) return undefined;
      const member = (await this.#seats(leader, to(leader.id))).get(node);
      if (member === undefined) return `${leader.id} does not list ${node}`;
      await this.#world.members.transfer!(to(leader.id), this.#about(node, member));
      return `${leader.id} still leads`;
    });
  }

  /** Who has a vote, with the name that orders call it by. */
  async #seats(leader: NodeStatus, to: NodeContext): Promise<ReadonlyMap<NodeName, Json>> {
    const members = await this.#world.members.list(to, leader, this.#world.hosts.peers());
    return new Map(members.filter(({ votes }) => votes).map(({ node, name }) => [node, name]));
  }

  #about(node: NodeName, name: Json = null): Candidate {
    return { node, peer: this.#world.hosts.peers()[node]!, name };
  }
}
