import type { CapabilityName } from '../../../../nemesis/actions/definition.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import type { Privileges } from '../host.ts';

/** A plan that does not list its capabilities may use any. */
export const mayUse = (plan: Pick<ClusterPlan, 'faults'>, capability: CapabilityName): boolean =>
  plan.faults?.usedCapabilities?.includes(capability) ?? true;

/** Engines without root refuse some privileges, so a run asks only for those that its faults need. */
export function privilegesFor(plan: Pick<ClusterPlan, 'faults' | 'system' | 'traced'>): Privileges {
  const { system, traced } = plan;
  const uses = (...names: CapabilityName[]): boolean => names.some((name) => mayUse(plan, name));
  const isReference = system.processes?.fixedPorts === undefined;
  const hasImage = system.processes?.image !== undefined;
  const watchesCalls =
    uses('stalls') || (system.disks === undefined && uses('disks')) || (!isReference && uses('space'));
  return {
    firewall: uses('partitioning') || (!isReference && uses('linkQualities', 'connections')),
    ptrace: traced?.clock === true || (hasImage ? traced?.storage === true : watchesCalls),
    loopDisk: !hasImage && uses('power', 'space'),
  };
}
