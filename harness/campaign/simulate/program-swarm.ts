/** The choices of a swarm for a system whose nodes are Node programs. */
import { drawMixture } from '../../../nemesis/mixture.ts';
import { pickWeighted } from '../../../nemesis/random.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { managedNodes, routesOf } from '../../../system-under-test/contract/topology.ts';
import type { RunRequest } from '../../run/plan.ts';
import { UsageError } from '../../support/errors.ts';
import { pick, type Random } from '../../support/random.ts';
import { knownWorkloads, operationNames, workloads, workloadsFor } from '../../workloads/catalogue.ts';

const nodeFaults = ['kill', 'power', 'pause', 'clock', 'slow-disk', 'disk'];
const linkFaults = ['partition', 'link'];
/** For each fault that `drawMixture` does not know. */
const extraFaultProbability = 0.35;

/** @throws UsageError if no workload is given and the system supports none. */
export function drawForProgram(
  random: Random,
  system: System,
  fixed: Partial<RunRequest>,
): Pick<RunRequest, 'workload' | 'nodes' | 'nemesis'> {
  if (system.maelstrom !== undefined) return drawForMaelstrom(random, fixed);
  const workload = fixed.workload ?? pick(random, supportedWorkloads(system));
  const { topology, processes } = system;
  const wanted = fixed.nodes ?? Number(pickWeighted(random, { 3: 12, 5: 6, 4: 1 }));
  const size = topology ? managedNodes(topology).length : Math.min(wanted, processes?.maxNodes ?? wanted);
  // With roles, the number in the request has no effect.
  return { workload, nodes: topology ? Math.min(size, wanted) : size, nemesis: drawFaults(random, system, size) };
}

/** Without kills, because such nodes usually keep their data in memory. */
function drawForMaelstrom(
  random: Random,
  { workload, ...fixed }: Partial<RunRequest>,
): Pick<RunRequest, 'workload' | 'nodes' | 'nemesis'> {
  if (workload === undefined) throw new UsageError('--swarm: a Maelstrom node needs --workload');
  const nodes = fixed.nodes ?? Number(pickWeighted(random, { 2: 2, 3: 8, 5: 8, 7: 2 }));
  const isPossible = (fault: string): boolean => fault === 'pause' || (nodes >= 2 && linkFaults.includes(fault));
  const faults = drawMixture(random, nodes, isPossible).split(',');
  const nemesis = faults
    .map((fault) => fault.replace(nodes < 3 ? /:(leader.*|minority)$/ : /:leader.*$/, ''))
    .join(',');
  return { workload, nodes, nemesis };
}

function supportedWorkloads(system: System): string[] {
  const builtIn = workloadsFor(system);
  const supported = knownWorkloads().filter((workload) =>
    workloads.includes(workload)
      ? builtIn.includes(workload)
      : operationNames(workload).every((name) => Object.hasOwn(system.operations, name)),
  );
  if (supported.length > 0) return supported.map(({ name }) => name);
  throw new UsageError(`--swarm: system '${system.name}' has the operations of no known workload; set --workload`);
}

function drawFaults(random: Random, { topology, health }: System, nodes: number): string {
  const linkEnds = topology ? new Set(routesOf(topology, true).flatMap(({ from, to }) => [from, to])).size : nodes;
  const isPossible = (fault: string): boolean =>
    nodeFaults.includes(fault) || (linkEnds >= 2 && linkFaults.includes(fault));
  const mixed = drawMixture(random, linkEnds, isPossible)
    .split(',')
    .filter((fault) => fault !== 'none')
    .map((fault) => {
      const [name = '', variant = ''] = fault.split(':');
      // Only a reference system has a log that the harness can tear.
      if (name === 'disk') return 'disk:full';
      // Links are byte streams, and fewer than three nodes have no minority.
      const isImpossible = ['duplicate', 'reorder'].includes(variant) || (variant === 'minority' && nodes < 3);
      if (variant.startsWith('leader') && health.hasLeader !== true) return name;
      // With roles, a particular shape may separate only nodes that never connect.
      return isImpossible || (name === 'partition' && topology !== undefined) ? name : fault;
    });
  const hasLeader = health.hasLeader === true && health.roles?.leader !== undefined && Math.min(nodes, linkEnds) >= 3;
  const extra = ['lost-reply', 'connection-reset', ...(hasLeader ? ['stale-leader'] : [])];
  return [...mixed, ...extra.filter(() => random() < extraFaultProbability)].join(',') || 'none';
}
