import { fileURLToPath } from 'node:url';
import type { Hosting } from '../../contract/simulation.ts';
import { viewstamped } from '../../kit/consensus/vr/protocol.ts';
import { rules as consensusRules } from '../../kit/consensus/vr/rules.ts';
import { Heartbeats } from '../../kit/node/heartbeats.ts';
import { once } from '../../kit/node/once.ts';
import { PeerCalls } from '../../kit/node/peer-calls.ts';
import { plant } from '../../kit/node/plant.ts';
import type { NodeProgram } from '../../kit/node/program.ts';
import { startReplicated } from '../../kit/service/replicated.ts';
import { partsOfWorld } from '../../kit/world/parts.ts';
import { bugs } from './bugs.ts';
import { Coordinator, type CoordinatorParts } from './coordinator.ts';
import { type JobOperation, Jobs } from './jobs.ts';
import { milestones } from './milestones.ts';
import { parseOptions } from './options.ts';
import { Outputs } from './outputs.ts';
import { requestsTo } from './requests.ts';
import { rules as correctRules } from './rules.ts';
import { type OutputRequest, type OutputResponse, Worker } from './worker.ts';

/** Each node is a worker and a replica of the coordinator's state. */
export const program: NodeProgram = {
  main: fileURLToPath(new URL('./main.ts', import.meta.url)),
  bugs: bugs.map(({ description }) => description.name),
  milestones,
  checkOptions: parseOptions,
  async start(hosting) {
    const { id, members, generation, world } = hosting;
    const { clock, random } = world;
    const { reduces, workMs, leaseMs } = parseOptions(hosting.options);
    const rules = plant(hosting.bugs, { rules: correctRules, bugs });
    const fatal = once(hosting.fatal);
    const partOf = partsOfWorld(world);
    const outputsPart = partOf('outputs');
    const logPart = partOf('jobs');

    const life = Math.floor(random.next() * 2 ** 32);
    const about = () => ({ life, generation });
    const heartbeats = new Heartbeats({ id, members, clock, network: partOf('heartbeats').network, about });
    const outputs = await Outputs.open(rules.outputDisk(outputsPart.disk, clock), fatal);
    const serve = async ({ part, ...name }: OutputRequest): Promise<OutputResponse> => outputs.read(name, part) ?? null;
    const calls = new PeerCalls({ id, clock, random, network: outputsPart.network, retryMs, serve });
    const { node, worker } = await startJobs(
      { ...hosting, fatal, world: { ...logPart, disk: rules.logDisk(logPart.disk, clock) } },
      { id, life, rules, clock, heartbeats, members, outputs, calls, workMs, leaseMs },
    );
    return {
      perform: requestsTo(node, reduces),
      status: () => node.status(),
      get term() {
        return node.term;
      },
      incarnation: node.incarnation,
      stop() {
        worker.stop();
        calls.stop();
        heartbeats.stop();
        node.stop();
      },
    };
  },
};

const retryMs = 50;

type JobsHosting = Omit<Hosting, 'world'> & Pick<Parameters<typeof startReplicated>[1], 'world'>;
type WorkerParts = ConstructorParameters<typeof Worker>[0];

async function startJobs(
  hosting: JobsHosting,
  parts: Omit<CoordinatorParts & WorkerParts, 'jobs' | 'propose'>,
): Promise<{ node: Awaited<ReturnType<typeof startReplicated<object, JobOperation, string>>>; worker: Worker }> {
  let worker!: Worker;
  const node = await startReplicated<object, JobOperation, string>(
    {
      rules: {},
      bugs: [],
      protocol: (options) => viewstamped(options, consensusRules),
      application(_, { answered, propose }) {
        const { rules } = parts;
        const assigned: ConstructorParameters<typeof Jobs>[0]['assigned'] = (attempt) => worker.execute(attempt);
        const jobs = new Jobs({ rules, answered, assigned, reached: hosting.reached });
        worker = new Worker({
          ...parts,
          jobs,
          propose: (operation, respond) => node.update(operation, undefined, ({ ok }) => respond(ok)),
        });
        return { machine: jobs, overseer: new Coordinator({ ...parts, jobs, propose }) };
      },
    },
    { ...hosting, bugs: [] },
  );
  return { node, worker };
}
