/** The companions' part in the phases of a run. The main workload alone controls the cluster, the faults and the time limit. */
import type { Incident } from '../../store/observations.ts';
import { stagger, until } from '../../workloads/generator/combinators.ts';
import type { VariedLoad } from '../drivers/varied-load.ts';
import { commandOf } from '../plan.ts';
import { type RunHistory, RunState } from '../run-state.ts';
import { companionPlans } from './plans.ts';

const discarded: RunHistory = { append: () => undefined, close: () => undefined, readBack: () => new Uint8Array() };

/** Creates their states, for a cluster that is ready. */
export function addCompanions(main: RunState): void {
  const { onEvent: _, ...options } = main.options;
  for (const plan of companionPlans(options.plan)) {
    const history = options.companionHistories?.get(plan.workload.name) ?? discarded;
    // The request of a companion has another main workload, so it would not repeat this run.
    const origin = { ...options.origin, command: options.origin.command ?? commandOf(options.plan) };
    const own = { plan, history, origin, observers: [], onPhase: () => undefined };
    main.companions.push(new RunState({ ...options, ...own }, main));
  }
  shareClusterState(main);
}

/** Those that are not only background load. */
export const checkedCompanions = ({ options, companions }: RunState): readonly RunState[] =>
  options.companionHistories === undefined ? [] : companions;

/** Each workload has its own incidents of these kinds. All others concern the cluster. */
const ofWorkload: readonly Incident['kind'][] = [
  'stayed-down',
  'final-timeout',
  'final-stall',
  'unread-keys',
  'stalled-operation',
  'unconverged',
];

/** Copies to the companions what the main state has learned about the cluster so far. */
export function shareClusterState(main: RunState): void {
  const { cluster, system, faults, recording, recoveryTimeout, plannedFaults, nemesis, observations } = main;
  const { statuses, hasCrashed, tested, network, changedFiles } = main;
  const { host, hasLoadSamples, inspected, recoveredNs } = observations;
  for (const companion of main.companions) {
    Object.assign(companion, { cluster, system, faults, recording, recoveryTimeout, plannedFaults, nemesis });
    Object.assign(companion, { statuses, hasCrashed, tested, network, changedFiles });
    const { incidents, notes } = Object.assign(companion.observations, {
      host,
      hasLoadSamples,
      inspected,
      recoveredNs,
    });
    incidents.push(
      ...observations.incidents.filter((one) => !ofWorkload.includes(one.kind) && !incidents.includes(one)),
    );
    notes.push(...observations.notes.filter((one) => !notes.includes(one)));
  }
}

/** Starts their loads, which follow the bursts, the idle periods and the throttle of the main one. */
export function companionLoads(
  main: RunState,
  endNs: number,
  varied: VariedLoad | undefined,
  stop: AbortSignal,
): Promise<void>[] {
  return main.companions.map(({ options: { plan }, activeClients: clients }) => {
    const load = plan.workload.load(undefined, clients.nodes);
    const paced = until(endNs, varied?.pace(plan.rate, load) ?? stagger(plan.rate, load));
    return clients.work('load', main.throttle?.limit(paced, plan.rate / main.options.plan.rate) ?? paced, stop);
  });
}
