/** The faults that signal or restart the processes of nodes. */
import type { Cluster, NodeName, Processes } from '../../../../nemesis/cluster.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import type { NodeControl } from '../../control/node-control.ts';
import { upgradesOf } from '../../control/upgrades.ts';
import type { LocalNodes } from './nodes.ts';

export interface ProcessFaultsOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'upgraded'>;
  readonly time: Time;
  readonly nodes: Pick<LocalNodes, 'of' | 'state'>;
  readonly control: Pick<NodeControl, 'status' | 'membership'>;
  /** See `NodeCommands.upgraded`. */
  readonly upgraded: Set<NodeName>;
  isReady(node: NodeName): Promise<boolean>;
  /** Starts the node, unless another fault keeps it down. */
  start(node: NodeName): Promise<void>;
}

export function processCapabilities(
  options: ProcessFaultsOptions,
): Pick<Cluster, 'processes' | 'membership' | 'upgrades'> {
  const { plan, nodes, control, start } = options;
  const { membership } = control;
  const processes: Processes = {
    kill: (node) => nodes.of(node).kill(),
    start,
    pause: (node) => nodes.of(node).pause(),
    resume: (node) => nodes.of(node).resume(),
    state: async (node) => nodes.state(node),
    ...(plan.system.simulation === undefined && {
      stop: (node, graceMs) => nodes.of(node).stop(graceMs),
      isReady: options.isReady,
    }),
  };
  return { processes, ...(membership && { membership }), ...upgradeCapability(options) };
}

function upgradeCapability({ plan, time, nodes, control, upgraded }: ProcessFaultsOptions): Pick<Cluster, 'upgrades'> {
  if (plan.upgraded === undefined) return {};
  const upgrades = upgradesOf({
    time,
    system: plan.system,
    upgraded,
    state: (node) => nodes.state(node),
    status: (node, timeoutMs) => control.status(node, timeoutMs),
    restart: (node) => nodes.of(node).restart(),
  });
  return { upgrades };
}
