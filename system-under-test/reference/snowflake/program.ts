import { fileURLToPath } from 'node:url';
import { notAnOperation } from '../../contract/client-errors.ts';
import type { Hosting } from '../../contract/simulation.ts';
import { raft } from '../../kit/consensus/raft/core.ts';
import { milestones as raftMilestones } from '../../kit/consensus/raft/milestones.ts';
import { rules as raftRules } from '../../kit/consensus/raft/rules.ts';
import { requireKnown } from '../../kit/node/options.ts';
import { plant } from '../../kit/node/plant.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { raftOptions } from '../../kit/service/raft-options.ts';
import { parseOrReject, startReplicated } from '../../kit/service/replicated.ts';
import { bugs } from './bugs.ts';
import { Generator } from './generator.ts';
import { MarkMachine, type MarkOperation } from './marks.ts';
import { milestones } from './milestones.ts';
import { optionDeclarations, parseOptions } from './options.ts';
import { rules } from './rules.ts';

/** A snowflake node. It issues IDs locally, and uses Raft to agree on which node owns which range. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions(given) {
    requireKnown(given, optionDeclarations);
    parseOptions(given);
  },
  start,
};

async function start(hosting: Hosting) {
  const { id, world, reached } = hosting;
  const options = parseOptions(hosting.options);
  const activeRules = plant(hosting.bugs, { rules, bugs });
  const node = await startReplicated<typeof rules, MarkOperation, never>(
    {
      rules,
      bugs,
      protocol: (core) => raft(raftRules, raftOptions(core, {})),
      application: (_, surroundings) => ({ machine: new MarkMachine(activeRules, options.workers, surroundings) }),
    },
    { ...hosting, reached: (milestone) => (Object.hasOwn(raftMilestones, milestone) ? undefined : reached(milestone)) },
  );
  const generator = new Generator({
    node: id,
    clock: world.clock,
    rules: activeRules,
    options,
    reached,
    propose: (operation, respond) => node.update(operation, undefined, respond),
  });
  return {
    perform(operation: string, body: unknown, respond: Parameters<Generator['generate']>[0]) {
      if (operation !== 'generate') {
        respond(notAnOperation(`unknown operation "${operation}"; expected generate`));
      } else if (parseOrReject(operation, () => true, body, respond)) generator.generate(respond);
    },
    status: () => node.status(),
    get term() {
      return node.term;
    },
    incarnation: node.incarnation,
    stop: () => node.stop(),
  };
}
