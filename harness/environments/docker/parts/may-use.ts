import type { CapabilityName } from '../../../../nemesis/actions/definition.ts';
import type { ClusterPlan } from '../../../cluster/environment.ts';

/** A plan that does not list its capabilities may use any. */
export const mayUse = (plan: Pick<ClusterPlan, 'usedCapabilities'>, capability: CapabilityName): boolean =>
  plan.usedCapabilities?.includes(capability) ?? true;
