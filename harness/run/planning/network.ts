/** The network that a run asks for, and what it stores about the one that it got. */
import { definitionOf } from '../../../nemesis/actions/action.ts';
import { faultNameIn } from '../../../nemesis/fault-length.ts';
import { splitFaults } from '../../../nemesis/fault-list.ts';
import { lingeringLeader } from '../../../nemesis/scenarios/lingering-leader.ts';
import { capabilitiesUsedBy } from '../../config/fault-settings.ts';
import type { NetworkRequest } from '../../environments/cluster/network-choice.ts';
import type { Schedule } from '../../store/schedule/schedule.ts';
import { setting } from '../../support/settings.ts';
import type { RunOptions, RunState } from '../run-state.ts';

const networkCapabilities: readonly string[] = ['partitioning', 'linkQualities', 'connections'];

/**
 * A replay or a recipe keeps its network, unless the machine lacks it and no fault needs it. A schedule that names none
 * is from proxies, or from another environment.
 */
export function networkRequestOf(run: RunOptions & { readonly schedule?: Schedule | undefined }): NetworkRequest {
  const { plan, schedule, prefersNamespaces, isRepetition } = run;
  const name = plan.request.network;
  if (schedule === undefined && !isRepetition) return { name, prefersNamespaces };
  const used = schedule?.actions.map(({ kind }) => definitionOf(kind).capability) ?? capabilitiesUsedBy(plan.nemesis);
  const isOptional = used?.every((capability) => !networkCapabilities.includes(capability)) ?? false;
  return { name, isOptional, prefersNamespaces: prefersNamespaces && schedule === undefined };
}

export function withNetwork(schedule: Schedule, { network }: RunState): Schedule {
  if (network === undefined || (network.name === 'proxies' && schedule.request.network === undefined)) return schedule;
  return { ...schedule, request: { ...schedule.request, network: network.name } };
}

export function networkNotes({ network, options: { plan } }: RunState): string[] {
  const needsProxies = splitFaults(plan.nemesis).map(faultNameIn).includes(lingeringLeader.name);
  if (!needsProxies || network?.name !== 'namespaces') return [];
  return [
    `'${lingeringLeader.name}' may have delivered no message to the old leader, because in namespaces no TCP connection opens over a one-way link; use ${setting('network', 'proxies')}`,
  ];
}
