import { crc32 } from 'node:zlib';
import type { Hosting } from '../../../contract/simulation.ts';
import { viewstamped } from '../../../kit/consensus/vr/protocol.ts';
import { rules as consensusRules } from '../../../kit/consensus/vr/rules.ts';
import { Heartbeats } from '../../../kit/node/heartbeats.ts';
import { once } from '../../../kit/node/once.ts';
import { PeerCalls } from '../../../kit/node/peer-calls.ts';
import type { NodeService } from '../../../kit/node/program.ts';
import type { ApplicationContext } from '../../../kit/service/application.ts';
import { startReplicated } from '../../../kit/service/replicated.ts';
import { partsOfWorld } from '../../../kit/world/parts.ts';
import { replicaCountsFor } from '../chunks/volumes.ts';
import type { ChunkRules } from '../rules.ts';
import { Appointments } from './appointments.ts';
import { Copies } from './copies.ts';
import { Handovers, type ReplicationRequest } from './handovers.ts';
import { Lease } from './lease.ts';
import { LeaseMachine } from './machine.ts';
import type { LeaseOperation } from './operation.ts';
import { Primary } from './primary.ts';
import { requestsTo } from './requests.ts';

const retryMs = 200;

/** Starts a node whose chunks are mutated in place, under a primary's lease. */
export async function startLeased(hosting: Hosting, rules: ChunkRules, leaseMs: number): Promise<NodeService> {
  const { id, members, generation, world, reached } = hosting;
  const { clock, random } = world;
  const fatal = once(hosting.fatal);
  const partOf = partsOfWorld(world);

  const copiesWorld = partOf('copies');
  const copies = await Copies.start({
    disk: rules.chunkDisk(copiesWorld.disk, clock),
    chunks: members.length,
    isLost: generation > 1,
    fatal,
    reached,
  });
  const serve = async (request: ReplicationRequest): Promise<boolean> => {
    if (!('files' in request)) return copies.change(request);
    await copies.replace(request);
    return true;
  };
  const calls = new PeerCalls({ id, clock, random, network: copiesWorld.network, retryMs, serve });
  const heartbeats = new Heartbeats({ id, members, clock, network: partOf('heartbeats').network, about: () => true });

  let machine!: LeaseMachine;
  let handovers: Handovers | undefined;
  const metadataWorld = partOf('metadata');
  const metadata = await startReplicated<object, LeaseOperation, never>(
    {
      rules: {},
      bugs: [],
      protocol: (options) => viewstamped(options, consensusRules),
      application(_, surroundings: ApplicationContext<LeaseOperation>) {
        machine = new LeaseMachine({
          members,
          answered: surroundings.answered,
          reached,
          heard: (node, isLeased) => appointments.recordReport(node, isLeased),
          changed: () => handovers?.reconcile(),
        });
        const appointments = new Appointments({ ...surroundings, members, machine, rules, leaseMs });
        return { machine, overseer: appointments };
      },
    },
    { ...hosting, bugs: [], fatal, world: { ...metadataWorld, disk: rules.metadataDisk(metadataWorld.disk, clock) } },
  );
  handovers = new Handovers({ id, clock, metadata, machine, copies, calls });
  handovers.reconcile();
  const hears = () => members.filter((node) => heartbeats.about(node) !== undefined);
  const lease = new Lease({ id, clock, metadata, machine, copies, hears, leaseMs });
  const chunkOf = (file: string): number => crc32(file) % members.length;
  const primary = new Primary({
    id,
    incarnation: metadata.incarnation,
    clock,
    machine,
    copies,
    lease,
    calls,
    chunkOf,
    reached,
  });

  const { made } = replicaCountsFor(members.length);
  const unfinished = (): number =>
    machine.chunks.filter(({ inForce, next }) => next !== null || inForce.nodes.length < made).length;
  return {
    perform: requestsTo({ clock, members, metadata, machine, primary, chunkOf }),
    status: () => ({
      ...metadata.status(),
      missing: lease.isMetadataFresh ? unfinished() + lease.lacks.length : null,
      isWhole: lease.isWhole,
    }),
    get term() {
      return metadata.term;
    },
    incarnation: metadata.incarnation,
    stop() {
      heartbeats.stop();
      lease.stop();
      handovers.stop();
      calls.stop();
      metadata.stop();
    },
  };
}
