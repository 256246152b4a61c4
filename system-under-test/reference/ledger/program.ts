import { fileURLToPath } from 'node:url';
import { viewstamped } from '../../kit/consensus/vr/protocol.ts';
import { once } from '../../kit/node/once.ts';
import { plant } from '../../kit/node/plant.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { startReplicated } from '../../kit/service/replicated.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { Archive } from './archive.ts';
import { bugs } from './bugs.ts';
import { genesisBlock } from './chain/build.ts';
import { LedgerMachine } from './machine.ts';
import { allMilestones } from './milestones.ts';
import type { LedgerOperation } from './operation.ts';
import { parseOptions } from './options.ts';
import { requestsTo } from './requests.ts';
import { rules as correctRules } from './rules.ts';
import { Sealer } from './sealer.ts';

const accounts = 5;

/** A ledger node: consensus orders the log, the state machine turns it into blocks, and the archive stores them. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones: allMilestones,
  checkOptions: parseOptions,
  async start(hosting) {
    const { id, cluster, members, world, reached } = hosting;
    const rules = plant(hosting.bugs, { rules: correctRules, bugs });
    const options = parseOptions(hosting.options);
    const partOf = partsOfWorld(world);
    const first = genesisBlock(accounts, options.balance, rules);
    const fatal = once(hosting.fatal);
    const archive = await Archive.start({ ...partOf('chain'), id, cluster, members, rules, first, fatal, reached });
    let machine!: LedgerMachine;
    let sealer!: Sealer;
    const log = await startReplicated<object, LedgerOperation, string>(
      {
        rules: {},
        bugs: [],
        protocol: (core) => viewstamped(core, rules.consensus),
        application(_, surroundings) {
          const { answered, clock } = surroundings;
          machine = new LedgerMachine({
            first,
            rules,
            clock,
            answered,
            reached,
            onBlock: archive.addBlock.bind(archive),
            whenCertified: archive.whenCertified.bind(archive),
          });
          sealer = new Sealer(surroundings, machine, id, options.blockMs);
          return { machine, overseer: sealer };
        },
      },
      { ...hosting, fatal, bugs: [], world: partOf('consensus') },
    );
    archive.catchUp(() => machine.height);
    return {
      perform: requestsTo({ log, archive, sealer, rules }),
      status: () => ({ ...log.status(), height: archive.height, isWhole: archive.isWhole }),
      get term() {
        return log.term;
      },
      incarnation: log.incarnation,
      stop() {
        archive.stop();
        log.stop();
      },
    };
  },
};
