/** Scenarios as the steps of a walk, and the faults that a walk uses for each capability. */
import type { CapabilityName } from '../actions/definition.ts';
import { faultOf, type Scenario } from '../scenarios/scenario.ts';
import type { Walker } from './walker.ts';

export type FaultsByCapability = Readonly<Partial<Record<CapabilityName, readonly string[]>>>;

const ofAnyWalk: FaultsByCapability = {
  partitioning: ['partition'],
  processes: ['kill', 'pause'],
  power: ['power'],
  linkQualities: ['link'],
  disks: ['slow-disk'],
  administration: ['admin'],
  membership: ['membership'],
};
export const ofSteps: FaultsByCapability = {
  ...ofAnyWalk,
  processes: ['kill', 'pause', 'graceful-restart'],
  connections: ['lost-reply'],
  fileDamage: ['damage'],
};
/** Without clocks: the one scenario that uses them slows a clock by more than any lease allows. */
export const ofScenarios: FaultsByCapability = { ...ofAnyWalk, dataLoss: ['data-loss'] };

/** The unit of a system without a leader, and the failover for which the scenarios were written. */
export const usualUnitMs = 500;

/** A capability that no walk uses stands for itself, so that no list of faults has it. */
export const neededFaultsOf = ({ needs }: Scenario): string[] => needs.flatMap((need) => ofScenarios[need] ?? need);

/** Whether a walk with enough faults can run it. */
export const canBeWalked = ({ leaderless, needs }: Scenario): boolean =>
  !leaderless && needs.every((need) => need in ofScenarios);

export const applies = (scenario: Scenario, walker: Walker): boolean =>
  canBeWalked(scenario) &&
  neededFaultsOf(scenario).every((fault) => walker.has(fault)) &&
  faultOf(scenario).possible(walker.stage.cluster) === true;

export async function playScenario(scenario: Scenario, walker: Walker): Promise<void> {
  if (!applies(scenario, walker)) throw new Error('it does not apply to this cluster');
  const { failoverMs } = scenario;
  const timeScale = failoverMs === undefined ? Math.max(0.6, walker.unitMs / usualUnitMs) : walker.unitMs / failoverMs;
  const context = walker.context([walker.leader, ...walker.followers()], timeScale * walker.stretch());
  await scenario.steps(context);
  await context.sleep(scenario.observeMs);
}
