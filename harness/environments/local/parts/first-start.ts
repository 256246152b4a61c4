/** Starts each node for the first time, in the order of its role, and explains a node that does not listen. */

import type { NodeName } from '../../../../nemesis/cluster.ts';
import type { Endpoint } from '../../../../system-under-test/contract/topology.ts';
import { defined } from '../../../support/defined.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { type StepRunner, startInOrder } from '../../cluster/start-order.ts';
import { peerAddressOf } from '../../cluster/topology-links.ts';
import { listenersOf } from '../../network/socket-owners.ts';
import { acceptsConnections } from '../../processes/node-process.ts';
import { runOnceRole } from '../../processes/once-role.ts';
import type { DiskOperator } from '../disk-operator.ts';
import type { LocalAddresses } from '../local-addresses.ts';
import { PortCheck } from '../port-check.ts';
import type { NodeExits } from './exits.ts';
import type { ClusterLinks } from './links.ts';
import type { LocalNodes } from './nodes.ts';
import type { ProcessTrees } from './process-trees.ts';

export interface FirstStartOptions {
  readonly plan: ClusterPlan;
  readonly time: Time;
  readonly nodes: Pick<LocalNodes, 'of' | 'processOf' | 'state'>;
  readonly trees: Pick<ProcessTrees, 'pidsOf'>;
  readonly addresses: Pick<LocalAddresses, 'hostOf' | 'portsOf' | 'peersOf' | 'furtherAddresses'>;
  readonly links: Pick<ClusterLinks, 'portOf'>;
  readonly exits: Pick<NodeExits, 'crashes'>;
  readonly steps: StepRunner;
  readonly operator: DiskOperator | undefined;
  /** Aborted when the cluster is stopped. */
  readonly signal: AbortSignal;
  isReady(node: NodeName): Promise<boolean>;
  /** Called after each role with `once`. It may throw to end the start. */
  afterOnceRole(): void;
  notify(line: string): void;
}

export async function startNodes(options: FirstStartOptions): Promise<void> {
  const { plan, time, nodes, addresses, links, steps, operator, signal, isReady, notify } = options;
  const portCheck = portCheckOf(options);
  const startExplained = (node: NodeName): Promise<void> =>
    nodes
      .of(node)
      .start()
      .catch((error: Error) => {
        error.message = portCheck.explainExit(node, error.message);
        throw error;
      });
  const tolerate: DiskOperator['tolerate'] = (work, part) => operator?.tolerate(work, part) ?? work;
  const starting = startInOrder({
    steps,
    plan,
    time,
    start: (group) => Promise.all(group.map((node) => tolerate(startExplained(node), 'node'))),
    untilListening: (group) => portCheck.untilListening(group),
    runOnce: async (role) => {
      const node = nodes.processOf(defined(role.nodes[0], "a role with 'once' has one node"));
      await runOnceRole(role, node, { plan, time, notify, signal });
      options.afterOnceRole();
    },
    state: (node) => (operator?.isRestarting ? 'running' : nodes.state(node)),
    isReady,
    describe: (name) => ({
      name,
      host: addresses.hostOf(name),
      port: links.portOf(name),
      addresses: addresses.furtherAddresses()[name],
      address: peerAddressOf(plan.system, name, {
        peers: addresses.peersOf(name),
        addresses: addresses.furtherAddresses(),
      }),
    }),
    signal,
  });
  await tolerate(starting, 'cluster');
}

function portCheckOf(options: FirstStartOptions): PortCheck {
  const { plan, time, nodes, trees, addresses, exits, signal, isReady, notify } = options;
  const endpointOf = (node: NodeName): Endpoint => ({
    host: addresses.hostOf(node),
    port: addresses.portsOf(node).clientPort,
  });
  return new PortCheck({
    plan,
    time,
    notify,
    signal,
    endpointOf,
    commandOf: (node) => nodes.processOf(node).command,
    firstCrash: () => exits.crashes[0],
    responds: async (node) => (await acceptsConnections(endpointOf(node))) || (await isReady(node)),
    listenersOf: (node) => listenersOf(trees.pidsOf(node)),
  });
}
