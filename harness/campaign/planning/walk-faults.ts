/** Chooses the faults of a search's walk. */
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { type FaultSpec, walkBaseFaults } from '../../../nemesis/fault-list.ts';
import { mixedKinds } from '../../../nemesis/faults/catalogue.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { optInFaults } from '../../../system-under-test/contract/known-limit.ts';
import { allowsFault } from '../../workloads/exclusions.ts';
import { manyKeys } from './clients.ts';
import { contextOf, type RunSetup } from './drawn-run.ts';
import { faultWeight } from './fault-weights.ts';
import type { LeastTried } from './least-tried.ts';

/** The odds that a walk has each of these. None is in all walks, since one fault can undo what another prepares. */
const drivenFaults: Readonly<Record<string, number>> = {
  power: 2,
  link: 3,
  'slow-disk': 2,
  clock: 2,
  admin: 3,
  'graceful-restart': 2,
  'lost-reply': 1,
  membership: 0.5,
  'client-pause': 1,
};

/** Damage has its own rule. Most runs lack the containers or the second version for the others. */
const notSideFaults = ['data-loss', 'slow-cpu', 'upgrade'];
/** Every other fault that needs no run of its own. These follow their own timing beside the walk, so it has at most one. */
const sideFaults = mixedKinds({})
  .map(({ name }) => name)
  .filter((name) => ![...walkBaseFaults, ...Object.keys(drivenFaults), ...notSideFaults].includes(name));

/** The faults that a search of any length could combine with each workload. */
export const walkFaults = [...walkBaseFaults, ...Object.keys(drivenFaults), ...sideFaults];

const ofScenarios = [...walkBaseFaults, 'power', 'link', 'slow-disk', 'membership', 'admin', 'data-loss'];

/** The scenarios need all of theirs. */
export function scenarioFaults(setup: RunSetup): FaultSpec[] {
  const { includedFaults = [] } = setup.system;
  return allowed(
    setup,
    ofScenarios.filter((fault) => !includedFaults.some((one) => one === fault)),
  );
}

export function pickFaults(tried: LeastTried, setup: RunSetup): FaultSpec[] {
  const { system, workload, nodes } = setup;
  const context = contextOf(setup);
  const isAllowed = (fault: string): boolean => allowsFault(fault, context);
  const weightOf = (fault: string): number => faultWeight(system, workload, fault);
  const beside = [workload, `${nodes} nodes`];
  const has = (subject: string, odds: number): boolean =>
    tried.pick({ subject, choices: [true, false], weightOf: (isIn) => (isIn ? odds : 1), beside });
  const driven = Object.entries(drivenFaults)
    .filter(([fault, odds]) => isAllowed(fault) && has(fault, odds * weightOf(fault)))
    .map(([fault]) => fault);

  const damaging = optInFaults.filter(isAllowed);
  // Damage shows best in data that is not written again.
  if (damaging.length > 0 && has('damage', workload === manyKeys ? Infinity : 0.5)) {
    // A change of members also deletes data, so together they could take it from a majority.
    const others = driven.filter((fault) => fault !== 'membership' || system.simulation !== undefined);
    const damage = tried.pick({ subject: 'kind of damage', choices: damaging });
    return allowed(setup, [...walkBaseFaults, damage, ...others]);
  }
  const choices = [...sideFaults.filter(isAllowed), 'none'];
  const side = tried.pick({ subject: 'side fault', choices, weightOf, beside });
  return allowed(setup, [...walkBaseFaults, ...driven, ...(side === 'none' ? [] : [side])]);
}

function allowed(setup: RunSetup, faults: readonly string[]): FaultSpec[] {
  const context = contextOf(setup);
  return faults
    .filter((fault) => !isOwnFault(faultNameIn(fault)) && allowsFault(fault, context))
    .map((fault) => {
      const [name = fault, variant] = fault.split(':');
      return { name, variant };
    });
}
