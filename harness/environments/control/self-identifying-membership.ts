/** Membership changes for systems whose nodes report their own member id, such as raft-kv. */
import type { MemberOrder, Membership, NodeName } from '../../../nemesis/cluster.ts';
import type { NodeStatus } from '../../../system-under-test/contract/health.ts';
import type { Json } from '../../../system-under-test/contract/json.ts';
import type { Candidate, Member, Members } from '../../../system-under-test/contract/members.ts';
import type { NodeContext } from '../../../system-under-test/contract/operation.ts';
import { type CommandContext, retryOnLeader, withConnections } from './leader-commands.ts';

export interface SelfIdentifyingMembershipContext extends CommandContext {
  readonly members: Members;
  status(node: NodeName): Promise<NodeStatus | undefined>;
  /** Kills the node's process, if it is running, and restarts it without its data. */
  restartWithoutData(node: NodeName): Promise<void>;
}

type MemberCommand = (leader: NodeContext) => Promise<void>;

export function selfIdentifyingMembership(context: SelfIdentifyingMembershipContext): Membership {
  const { members } = context;
  /** The members, past and current, that the leader lists for this node. */
  const membersOn = async (leader: NodeStatus, to: NodeContext, node: NodeName): Promise<readonly Member[]> =>
    (await members.list(to, leader, {})).filter((member) => member.node === node);
  const nameOf = async (node: NodeName): Promise<Json> => {
    const status = await context.status(node);
    const name = status && members.nameOf!(status);
    if (name === undefined) throw new Error(`${node} does not report its member id`);
    return name;
  };
  const remove = (node: NodeName): Promise<void> =>
    runOnLeader(context, `remove ${node}`, async (leader, to) => {
      const names = (await membersOn(leader, to, node)).map(({ name }) => name);
      // Send the command even if there is nothing to remove: this leader may be deposed, and its list stale.
      return (names.length === 0 ? [node] : names).map((name) => removeCommand(members, node, name));
    });

  return {
    async voters() {
      const leader = await context.leaderStatus();
      if (leader === undefined) return undefined;
      const all = await withConnections(context, (to) => members.list(to(leader.id), leader, {}));
      return all.filter(({ votes }) => votes).map(({ node }) => node);
    },
    remove,
    async replace(node) {
      await remove(node);
      await context.restartWithoutData(node);
    },
    add: (node) =>
      runOnLeader(context, `add ${node}`, async (leader, to) => {
        const name = await nameOf(node);
        const former = (await membersOn(leader, to, node)).filter((member) => member.name !== name);
        const candidate = candidateOf(node, name);
        return [
          ...former.map((member) => removeCommand(members, node, member.name)),
          (target: NodeContext) => members.add(target, candidate),
        ];
      }),
    handOver: (node) =>
      runOnLeader(context, `hand over to ${node}`, async (leader, to) =>
        (await membersOn(leader, to, node))
          .filter(({ votes }) => votes)
          .map(
            ({ name }) =>
              (target: NodeContext) =>
                members.transfer!(target, candidateOf(node, name)),
          ),
      ),
    async order(to, order, node) {
      const candidate = candidateOf(node, await nameOf(node));
      // The node may refuse: the outcome of concurrent commands is unpredictable.
      await withConnections(context, (connect) =>
        orders[order](members)(connect(to), candidate).catch(() => undefined),
      );
    },
  };
}

const candidateOf = (node: NodeName, name: Json): Candidate => ({ node, peer: node, name });

const removeCommand =
  (members: Members, node: NodeName, name: Json): MemberCommand =>
  (leader) =>
    members.remove(leader, candidateOf(node, name));

const orders: { readonly [Name in MemberOrder]: (members: Members) => Members['add'] } = {
  add: ({ add }) => add,
  remove: ({ remove }) => remove,
  'hand-over': ({ transfer }) => transfer!,
};

/** Sends the commands to the leader sequentially. */
const runOnLeader = (
  context: SelfIdentifyingMembershipContext,
  description: string,
  commandsFor: (leader: NodeStatus, to: NodeContext) => Promise<readonly MemberCommand[]>,
): Promise<void> =>
  retryOnLeader(context, description, async (leader, to) => {
    const commands = await commandsFor(leader, to(leader.id));
    for (const order of commands) await order(to(leader.id));
    return commands.length === 0 ? 'no such member' : undefined;
  });
