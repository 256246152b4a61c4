/** Upgrades and downgrades nodes. Shared by the local and docker environments. */

import type { HitObserver, NodeName, ProcessState, Restart, Upgrades } from '../../../nemesis/cluster.ts';
import type { Command } from '../../../system-under-test/contract/nodes.ts';
import type { System } from '../../../system-under-test/contract/system.ts';
import { roleOf } from '../../../system-under-test/contract/topology.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { defaultReadyTimeoutMs } from '../cluster/environment.ts';

const pollIntervalMs = 50;
const statusTimeoutMs = 1000;

export interface UpgradeContext {
  readonly time: Time;
  readonly system: System;
  /** The upgraded nodes. The environment consults this set when it starts a node. */
  readonly upgraded: Set<NodeName>;
  state(node: NodeName): ProcessState;
  /** Undefined unless the node is serving. */
  status(node: NodeName, timeoutMs: number): Promise<unknown>;
  /** Restarts the node in the version that `upgraded` implies. A node that is down stays down. */
  restart(node: NodeName): Promise<void>;
}

export function upgradesOf({ time, system, upgraded, state, status, restart }: UpgradeContext): Upgrades {
  async function untilServing(node: NodeName): Promise<Restart> {
    if (state(node) === 'running' && (roleOf(system.topology, node) ?? system).repair !== undefined) return 'started';
    const deadlineNs = time.nowNs() + (system.processes?.readyWithinMs ?? defaultReadyTimeoutMs) * nsPerMs;
    while ((await status(node, statusTimeoutMs)) === undefined) {
      if (state(node) !== 'running') return 'away';
      if (time.nowNs() >= deadlineNs) return 'silent';
      await sleep(time, pollIntervalMs);
    }
    return 'serves';
  }
  return {
    async upgrade(node) {
      if (!upgraded.has(node)) {
        upgraded.add(node);
        await restart(node);
      }
      return untilServing(node);
    },
    async downgrade(node) {
      if (!upgraded.delete(node)) return 'unchanged';
      await restart(node);
      return untilServing(node);
    },
  };
}

/**
 * An option that only clients use upgrades nothing. `commandOf` returns a node's latest start command. A start function
 * in TypeScript may also pass options in a file that it writes, so only the commands of YAML files are compared.
 */
export function observeUpgrades(
  { connections }: System,
  commandOf: (node: NodeName) => Command | undefined,
): Pick<HitObserver, 'upgrade'> {
  if (connections !== undefined) return {};
  return {
    async upgrade(nodes) {
      const commands = (): string => JSON.stringify(nodes.map(commandOf));
      const before = commands();
      return async () => {
        if (commands() !== before) return undefined;
        return {
          kind: 'unconfirmed',
          what: `the new options did not change the start command of ${nodes.join(', ')}`,
          remedy: "use the option in the nodes' command, environment or npm package",
        };
      };
    },
  };
}
