import { fileURLToPath } from 'node:url';
import type { Hosting } from '../../contract/simulation.ts';
import { viewstamped } from '../../kit/consensus/vr/protocol.ts';
import { rules as consensusRules } from '../../kit/consensus/vr/rules.ts';
import { once } from '../../kit/node/once.ts';
import { plant } from '../../kit/node/plant.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { startReplicated } from '../../kit/service/replicated.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { bugs } from './bugs.ts';
import { Deliveries } from './chunks/deliveries.ts';
import { ChunkServer } from './chunks/server.ts';
import { Upkeep } from './chunks/upkeep.ts';
import { startLeased } from './leased/node.ts';
import { MetadataMachine } from './metadata/machine.ts';
import type { MetadataOperation } from './metadata/operation.ts';
import { Reservations } from './metadata/reservations.ts';
import { milestones } from './milestones.ts';
import { parseOptions } from './options.ts';
import { requestsTo } from './requests.ts';
import { rules as correctRules } from './rules.ts';

/** Each node is a metadata replica and a chunk server. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions: parseOptions,
  async start(hosting) {
    const { id, members, world, reached } = hosting;
    const { clock, random } = world;
    const rules = plant(hosting.bugs, { rules: correctRules, bugs });
    const options = parseOptions(hosting.options);
    if (options.isLeased) return startLeased(hosting, rules, options.leaseMs);
    const fatal = once(hosting.fatal);
    const partOf = partsOfWorld(world);

    const chunksPart = partOf('chunks');
    const chunkDisk = rules.chunkDisk(chunksPart.disk, clock);
    const server = await ChunkServer.start({ ...chunksPart, disk: chunkDisk, id, members, rules, fatal, reached });
    const deliveries = new Deliveries({ id, clock, network: partOf('deliveries').network, server });

    const metadataPart = partOf('metadata');
    const metadataWorld = { ...metadataPart, disk: rules.metadataDisk(metadataPart.disk, clock) };
    const { metadata, machine } = await startMetadata(
      { ...hosting, fatal, world: metadataWorld },
      options.writeTimeoutMs,
    );
    const upkeep = new Upkeep({ server, metadata, machine, rules, clock, everyMs: options.repairIntervalMs });

    return {
      perform: requestsTo({
        id,
        members,
        metadata,
        machine,
        server,
        deliveries,
        upkeep,
        rules,
        random,
        ...options,
      }),
      status: () => ({ ...metadata.status(), missing: upkeep.missing, isWhole: upkeep.isWhole }),
      get term() {
        return metadata.term;
      },
      incarnation: metadata.incarnation,
      stop() {
        upkeep.stop();
        server.stop();
        metadata.stop();
      },
    };
  },
};

type MetadataHosting = Omit<Hosting, 'world'> & Pick<Parameters<typeof startReplicated>[1], 'world'>;

/** The metadata is replicated on all nodes, so, like the chunks, it survives disk loss on a minority. */
async function startMetadata(hosting: MetadataHosting, writeTimeoutMs: number) {
  let machine!: MetadataMachine;
  const metadata = await startReplicated<object, MetadataOperation, string>(
    {
      rules: {},
      bugs: [],
      protocol: (options) => viewstamped(options, consensusRules),
      application(_, surroundings) {
        machine = new MetadataMachine(surroundings);
        return { machine, overseer: new Reservations(surroundings, machine, writeTimeoutMs) };
      },
    },
    { ...hosting, bugs: [] },
  );
  return { metadata, machine };
}
