/** Draws the faults of one run of a swarm. */
import type { FaultSpec } from '../../../nemesis/fault-list.ts';
import { faultKindNamed, faultKinds } from '../../../nemesis/faults/catalogue.ts';
import { drawMixture } from '../../../nemesis/mixture.ts';
import { defined } from '../../support/defined.ts';
import type { Random } from '../../support/random.ts';
import { exclusionOf } from '../../workloads/exclusions.ts';
import type { PlannedContext } from '../drawn-run.ts';

/** For each fault that `drawMixture` does not know. */
const extraFaultProbability = 0.35;
/** Seeds depend on this order. */
const extraFaults = ['topology', 'plugged-in'].flatMap((group) => faultKinds.filter(({ inAll }) => inAll === group));

/** Includes faults that the system does not promise to survive, so that excluding one changes no other draw of a seed. */
export function drawFaults(random: Random, context: PlannedContext): FaultSpec[] {
  const isPossible = (name: string): boolean => {
    const exclusion = exclusionOf({ kind: 'fault', name }, context);
    return exclusion === undefined || exclusion.kind === 'not-promised';
  };
  const mixed = drawMixture(random, context.cluster.linkEnds, isPossible);
  if (context.system.simulation !== undefined) return mixed;
  const extra = extraFaults.filter(({ name }) => isPossible(name) && random() < extraFaultProbability);
  return [...mixed.map((fault) => fittedToProgram(fault, context)), ...extra.map(({ name }) => ({ name }))];
}

function fittedToProgram({ name, variant: drawn }: FaultSpec, { system, cluster }: PlannedContext): FaultSpec {
  const { topology, health, maelstrom } = system;
  const { variantForProgram } = defined(faultKindNamed(name), 'a swarm draws only known faults');
  const variant = variantForProgram && !maelstrom ? variantForProgram(drawn, topology !== undefined) : drawn;
  const lacksTarget = variant === 'minority' ? cluster.size < 3 : variant?.startsWith('leader') && !health.hasLeader;
  return lacksTarget ? { name } : { name, variant };
}
