import { logBetween, pickWeighted } from '../../../../nemesis/random.ts';
import { clusterSizes, requestedSize } from '../../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { managedNodes } from '../../../../system-under-test/contract/topology.ts';
import { contextOf, nemesisOf, type RunSetup } from '../../../campaign/planning/drawn-run.ts';
import { simulatedSecret, systemNamed } from '../../../config/systems.ts';
import type { RunRequest } from '../../../run/plan.ts';
import { isolationWhereChecked } from '../../../run/planning/checks.ts';
import { UsageError } from '../../../support/errors.ts';
import { integer, pick, type Random, randomFrom } from '../../../support/random.ts';
import { knownWorkloads, operationNames, supportedWorkloads, workloads } from '../../../workloads/catalogue.ts';
import { allowedOptions, allowsFault, exclusionOf } from '../../../workloads/exclusions.ts';
import type { Workload } from '../../../workloads/workload.ts';
import { drawFaults } from './swarm-faults.ts';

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
  const workload = settings.workload ?? pick(random, swarmWorkloads(system, settings));
  const { isolation, ...fixed } = settings;
  const setup: RunSetup = {
    system,
    environment: 'simulated',
    isolation,
    workload,
    nodes: drawSize(random, system, settings.nodes),
    options: settings.options ?? {},
    canSkipFaults: system.simulation === undefined,
  };
  const context = contextOf(setup);
  // Draw every setting, even fixed ones, so that fixing one setting does not change the others.
  const drawnFaults = drawFaults(random, context);
  const load = {
    concurrency: String(integer(random, 2, 3 * setup.nodes + 1)),
    rate: Math.round(logBetween(random, 15, 150)),
    timeLimit: `${integer(random, 8, 31)}s`,
  };
  const options = allowedOptions(drawOptions(random, system), context);
  const faults = drawnFaults.filter(({ name }) => allowsFault(name, { ...context, options }));
  const lacksLeader = !system.health.roles?.leader && faults.some(({ variant }) => variant?.startsWith('leader'));
  return {
    bugs: [],
    environment: 'simulated',
    nemesis: nemesisOf({ ...setup, options, faults }),
    ...load,
    ...fixed,
    ...(settings.workload === undefined ? isolationWhereChecked(workload, isolation) : isolation && { isolation }),
    workload,
    nodes: setup.nodes,
    seed,
    options,
    ...(settings.nemesis === undefined && (setup.canSkipFaults || lacksLeader) && { hasDrawnFaults: true }),
  };
}

/** A user's program also gets the workloads of the user's config. @throws UsageError if there is none */
function swarmWorkloads(system: System, { options, isolation }: SwarmSettings): string[] {
  if (system.stdio !== undefined) throw new UsageError(`--swarm: a ${system.stdio.protocol} node needs --workload`);
  const builtIn = supportedWorkloads(system);
  const isSupported = (workload: Workload): boolean =>
    workloads.includes(workload)
      ? builtIn.includes(workload)
      : !workload.onRequest && operationNames(workload).every((name) => Object.hasOwn(system.operations, name));
  const supported = system.simulation === undefined ? knownWorkloads().filter(isSupported) : builtIn;
  const exclusions = supported.map((workload) =>
    exclusionOf({ kind: 'workload', workload }, { system, options, isolation }),
  );
  const allowed = supported.filter((_, at) => exclusions[at] === undefined);
  if (allowed.length > 0) return allowed.map(({ name }) => name);
  const why = exclusions[0]?.reason ?? `system '${system.name}' has the operations of no known workload`;
  throw new UsageError(`--swarm: ${why}; set --workload`);
}

const sizeWeights = {
  reference: { 3: 8, 5: 8, 4: 1, 7: 2 },
  stdio: { 2: 2, 3: 8, 5: 8, 7: 2 },
  program: { 3: 12, 5: 6, 4: 1 },
};

function drawSize(random: Random, system: System, fixed: number | undefined): number {
  const { simulation, stdio, topology, processes } = system;
  const usual = sizeWeights[simulation ? 'reference' : stdio ? 'stdio' : 'program'];
  const sizes = clusterSizes(processes);
  const weights = sizes === undefined ? usual : Object.fromEntries(sizes.map((size) => [size, 1]));
  const wanted = fixed ?? Number(pickWeighted<string>(random, weights));
  // With roles, the number in the request has no effect.
  return topology ? Math.min(managedNodes(topology).length, wanted) : requestedSize(processes, wanted);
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
