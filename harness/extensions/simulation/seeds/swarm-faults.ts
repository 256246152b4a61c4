/** Draws the faults of one run of a swarm. */
import type { FaultSpec } from '../../../../nemesis/fault-list.ts';
import { faultKindNamed, mixedKinds } from '../../../../nemesis/faults/catalogue.ts';
import { drawMixture } from '../../../../nemesis/mixture.ts';
import type { PlannedContext } from '../../../campaign/planning/drawn-run.ts';
import { defined } from '../../../support/defined.ts';
import type { Random } from '../../../support/random.ts';
import { exclusionOf } from '../../../workloads/exclusions.ts';

/** Includes faults that the system does not promise to survive, because that may depend on options that are drawn later. */
export function drawFaults(random: Random, context: PlannedContext): FaultSpec[] {
  const pluggedIn = context.system.simulation === undefined;
  const possible = mixedKinds({ pluggedIn }).filter(({ name }) => {
    const exclusion = exclusionOf({ kind: 'fault', name }, context);
    return exclusion === undefined || exclusion.kind === 'not-promised';
  });
  const mixed = drawMixture(random, context.cluster.linkEnds, possible);
  return pluggedIn ? mixed.map((fault) => fittedToProgram(fault, context)) : mixed;
}

function fittedToProgram({ name, variant: drawn }: FaultSpec, { system, cluster }: PlannedContext): FaultSpec {
  const { topology, health, stdio } = system;
  const { variantForProgram } = defined(faultKindNamed(name), 'a swarm draws only known faults');
  const variant = variantForProgram && !stdio ? variantForProgram(drawn, topology !== undefined) : drawn;
  const lacksTarget = variant === 'minority' ? cluster.size < 3 : variant?.startsWith('leader') && !health.hasLeader;
  return lacksTarget ? { name } : { name, variant };
}
