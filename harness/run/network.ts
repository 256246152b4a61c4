/** The network that a run asks for, and what it stores about the one that it got. */
import { definitionOf } from '../../nemesis/actions/action.ts';
import type { NetworkRequest } from '../cluster/network-choice.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { RunOptions, RunState } from './run-state.ts';

const networkCapabilities: readonly string[] = ['partitioning', 'linkQualities', 'connections'];

/** A replay keeps its network. A schedule that names none is from proxies, or from another environment. */
export function networkRequestOf({ plan, schedule, namespaceTrial }: RunOptions): NetworkRequest {
  const name = plan.request.network;
  if (schedule === undefined) return { name, trial: namespaceTrial };
  const hasNetworkFaults = schedule.actions.some(({ kind }) =>
    networkCapabilities.includes(definitionOf(kind).capability),
  );
  return { name, isOptional: !hasNetworkFaults };
}

export function withNetwork(schedule: Schedule, { network }: RunState): Schedule {
  if (network === undefined || (network.name === 'proxies' && schedule.request.network === undefined)) return schedule;
  return { ...schedule, request: { ...schedule.request, network: network.name } };
}

export function networkNotes({ options: { namespaceTrial } }: RunState): string[] {
  const obstacle = namespaceTrial?.obstacle;
  return obstacle === undefined ? [] : [`the run was started again on proxies, because ${obstacle}`];
}
