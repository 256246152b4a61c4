import { drawMixture } from '../../../nemesis/mixture.ts';
import { logBetween, pickWeighted } from '../../../nemesis/random.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { simulatedSecret, systemNamed } from '../../config/systems.ts';
import type { RunRequest } from '../../run/plan.ts';
import { isolationWhereChecked } from '../../run/plan.ts';
import { integer, pick, type Random, randomFrom } from '../../support/random.ts';
import { workloadNamed, workloadsFor } from '../../workloads/catalogue.ts';
import { withinLimits } from '../../workloads/known-limits.ts';
import { drawForProgram } from './program-swarm.ts';

/** The settings that the user fixed for all seeds. Each seed chooses the rest. */
export type SwarmSettings = Partial<RunRequest> & Pick<RunRequest, 'system'>;

/**
 * Builds one run of a swarm. The seed chooses the cluster size, clients, faults and system options, so many seeds reach
 * states that repeating one configuration would not. The returned request is complete and can be replayed without the
 * swarm.
 */
export function swarmRequest(settings: SwarmSettings, seed: number): RunRequest {
  const random = randomFrom(seed, 'swarm');
  const system = systemNamed(settings.system, simulatedSecret);
  const draw = system.simulation === undefined ? drawForProgram : drawForReference;
  const { workload, nodes, nemesis } = draw(random, system, settings);
  // Draw every setting, even fixed ones, so that fixing one setting does not change the others.
  const drawn = {
    nemesis,
    concurrency: String(integer(random, 2, 3 * nodes + 1)),
    rate: Math.round(logBetween(random, 15, 150)),
    timeLimit: `${integer(random, 8, 31)}s`,
    options: drawOptions(random, system),
  };
  const { isolation, ...fixed } = settings;
  const request: RunRequest = {
    bugs: [],
    environment: 'simulated',
    ...drawn,
    ...fixed,
    ...(settings.workload === undefined ? isolationWhereChecked(workload, isolation) : isolation && { isolation }),
    workload,
    nodes,
    seed,
    options: { ...drawn.options, ...settings.options },
  };
  const within = withinLimits(system, request);
  const lacksLeader = within.nemesis.includes(':leader') && system.health.roles?.leader === undefined;
  const mayBeInapplicable = draw === drawForProgram || lacksLeader;
  return {
    ...within,
    nemesis: settings.nemesis ?? within.nemesis,
    ...(settings.nemesis === undefined && mayBeInapplicable && { hasDrawnFaults: true }),
    options: { ...within.options, ...settings.options },
  };
}

/** For a system that brings its own simulation, as the reference systems do. */
function drawForReference(
  random: Random,
  system: System,
  fixed: SwarmSettings,
): Pick<RunRequest, 'workload' | 'nodes' | 'nemesis'> {
  const workload = fixed.workload ?? pick(random, workloadsFor(system)).name;
  const nodes = fixed.nodes ?? Number(pickWeighted(random, { 3: 8, 5: 8, 4: 1, 7: 2 }));
  const nemesis = drawMixture(random, nodes, {
    // Without `power`, because a kill already is a power loss.
    processes: true,
    durability: true,
    clocks: true,
    disks: true,
    space: true,
    partitioning: true,
    linkQualities: true,
    clientProcesses: workloadNamed(workload).clients === 'processes',
    membership: system.members !== undefined,
    administration: system.admin !== undefined,
    dataLoss: system.hasRecovered !== undefined,
  });
  return { workload, nodes, nemesis };
}

function drawOptions(random: Random, system: System): Record<string, string> {
  const options = Object.entries(system.options);
  return Object.fromEntries(
    options
      .map(
        ([name, { worthTrying = [], default: defaultValue }]) =>
          [name, defaultValue, pick(random, [defaultValue, ...worthTrying])] as const,
      )
      .filter(([, defaultValue, value]) => value !== defaultValue)
      .map(([name, , value]) => [name, value]),
  );
}
