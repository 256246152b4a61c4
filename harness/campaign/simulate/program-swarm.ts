/** The choices of a swarm for a system whose nodes are Node programs. */
import { faultKindNamed, faultKinds } from '../../../nemesis/faults/catalogue.ts';
import type { Features } from '../../../nemesis/faults/kind.ts';
import { drawMixture } from '../../../nemesis/mixture.ts';
import { pickWeighted } from '../../../nemesis/random.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { managedNodes, routesOf } from '../../../system-under-test/contract/topology.ts';
import type { RunRequest } from '../../run/plan.ts';
import { defined } from '../../support/defined.ts';
import { UsageError } from '../../support/errors.ts';
import { pick, type Random } from '../../support/random.ts';
import { knownWorkloads, operationNames, workloads, workloadsFor } from '../../workloads/catalogue.ts';

/** For each fault that `drawMixture` does not know. */
const extraFaultProbability = 0.35;
/** Seeds depend on this order. */
const extraFaults = ['topology', 'plugged-in'].flatMap((group) => faultKinds.filter(({ inAll }) => inAll === group));

const linksBetween = (ends: number): Features => ({ partitioning: ends >= 2, linkQualities: ends >= 2 });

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
  const faults = drawMixture(random, nodes, { processes: true, ...linksBetween(nodes) }).split(',');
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
  const features: Features = {
    processes: true,
    durability: true,
    power: true,
    clocks: true,
    disks: true,
    space: true,
    connections: true,
    ...linksBetween(linkEnds),
    leader: health.hasLeader === true && health.roles?.leader !== undefined && Math.min(nodes, linkEnds) >= 3,
  };
  const mixed = drawMixture(random, linkEnds, features)
    .split(',')
    .filter((fault) => fault !== 'none')
    .map((fault) => {
      const [name = '', drawn] = fault.split(':');
      const { variantForProgram } = defined(faultKindNamed(name), 'a swarm draws only known faults');
      const variant = variantForProgram ? variantForProgram(drawn, topology !== undefined) : drawn;
      if (variant === undefined || (variant === 'minority' && nodes < 3)) return name;
      return variant.startsWith('leader') && health.hasLeader !== true ? name : `${name}:${variant}`;
    });
  const extra = extraFaults.filter(({ needs }) => features[needs] && random() < extraFaultProbability);
  return [...mixed, ...extra.map(({ name }) => name)].join(',') || 'none';
}
