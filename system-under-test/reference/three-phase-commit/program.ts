import { fileURLToPath } from 'node:url';
import { CommitNode } from '../../kit/atomic-commit/node.ts';
import { requireData, serviceOf } from '../../kit/atomic-commit/service.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { bugs, plant } from './bugs.ts';
import { milestones } from './milestones.ts';
import { parseOptions } from './options.ts';
import { ThreePhaseProtocol, type ThreePhaseRequest } from './protocol.ts';

/** A three-phase-commit node, with the requested planted bugs. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions: parseOptions,
  async start(hosting) {
    requireData(hosting);
    const { id, members, fatal, reached } = hosting;
    const options = parseOptions(hosting.options);
    const rules = plant(hosting.bugs);
    const node = await CommitNode.start<ThreePhaseRequest>({
      id,
      members,
      options,
      rules,
      fatal,
      reached,
      world: partsOfWorld(hosting.world)('transactions'),
      remembersDecisions: true,
      protocol: (surroundings) => ThreePhaseProtocol.start({ ...surroundings, mode: options.mode, rules, reached }),
    });
    return serviceOf(node, hosting);
  },
};
