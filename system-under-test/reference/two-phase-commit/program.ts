import { fileURLToPath } from 'node:url';
import type { Hosting } from '../../contract/simulation.ts';
import type { World } from '../../contract/world.ts';
import {
  CommitNode,
  type NodeProtocol,
  type ProtocolContext,
  type ProtocolRequest,
} from '../../kit/atomic-commit/node.ts';
import { requireData, serviceOf } from '../../kit/atomic-commit/service.ts';
import type { Transaction } from '../../kit/atomic-commit/transaction.ts';
import { raft } from '../../kit/consensus/raft/core.ts';
import { rules as raftRules } from '../../kit/consensus/raft/rules.ts';
import { once } from '../../kit/node/once.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { raftOptions } from '../../kit/service/raft-options.ts';
import { startReplicated } from '../../kit/service/replicated.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { bugs, plant } from './bugs.ts';
import { DecisionGroup, type DecisionOperation } from './decision-group.ts';
import { LocalDecisions } from './local-decisions.ts';
import { milestones } from './milestones.ts';
import { parseOptions } from './options.ts';
import { ReplicatedDecisions } from './replicated-decisions.ts';

/** A two-phase-commit node, with the requested planted bugs. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions: parseOptions,
  async start(hosting) {
    requireData(hosting);
    const { id, members, world, reached } = hosting;
    const options = parseOptions(hosting.options);
    const rules = plant(hosting.bugs);
    const fatal = once(hosting.fatal);
    const partOf = partsOfWorld(world);
    const group =
      options.coordinator === 'replicated' ? await startGroup({ ...hosting, fatal }, partOf('decisions')) : undefined;
    const node = await CommitNode.start<ProtocolRequest>({
      id,
      members,
      options,
      rules,
      fatal,
      reached,
      world: partOf('transactions'),
      protocol: async (surroundings): Promise<NodeProtocol<ProtocolRequest>> =>
        group === undefined
          ? await LocalDecisions.start({ ...(surroundings as ProtocolContext<never>), rules, reached })
          : new ReplicatedDecisions({ ...surroundings, group, reached }),
    });
    const service = serviceOf(node, hosting);
    if (group === undefined) return service;
    return {
      ...service,
      status: () => ({ ...service.status(), decisions: group.status() }),
      stop() {
        service.stop();
        group.stop();
      },
    };
  },
};

/** Starts this node's member of the decision group. */
const startGroup = (hosting: Hosting, world: World) =>
  startReplicated<object, DecisionOperation, Transaction>(
    {
      rules: {},
      bugs: [],
      protocol: (core) => raft(raftRules, raftOptions(core, {})),
      application: (_, { answered }) => ({ machine: new DecisionGroup(answered) }),
    },
    { ...hosting, bugs: [], world, log: (text) => hosting.log(`decisions: ${text}`), reached: () => undefined },
  );
