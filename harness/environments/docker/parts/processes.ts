/** Starts, kills, pauses, upgrades and throttles the nodes. */
import type Docker from 'dockerode';
import type { Cluster, HitObserver, NodeName, Processors, ProcessState } from '../../../../nemesis/cluster.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { observeUpgrades, upgradesOf } from '../../control/upgrades.ts';
import { limitCpu, throttledMs } from '../containers.ts';
import type { ProcessCalls } from '../host.ts';
import type { NodeCommands } from './commands.ts';

const readyCheckTimeoutMs = 2000;

export interface NodeProcessesOptions {
  readonly plan: Pick<ClusterPlan, 'system' | 'upgraded'>;
  readonly time: Time;
  readonly commands: NodeCommands;
  readonly supportsCpuLimit: boolean;
  hostOf(node: NodeName): ProcessCalls;
  containerOf(node: NodeName): Docker.Container;
  stateOf(node: NodeName): ProcessState;
  /** Undefined unless the node is serving. */
  status(node: NodeName, timeoutMs: number): Promise<unknown>;
  /** Whether a membership change has removed the node. */
  isRemoved(node: NodeName): boolean;
  /** Called after every start of a node but the first. */
  onStarted(node: NodeName): void;
}

export class NodeProcesses {
  readonly #options: NodeProcessesOptions;

  constructor(options: NodeProcessesOptions) {
    this.#options = options;
  }

  async startMember(node: NodeName): Promise<void> {
    const { hostOf, stateOf, isRemoved, onStarted } = this.#options;
    if (isRemoved(node)) return;
    // Healing also starts the nodes that are running.
    const wasDown = stateOf(node) === 'gone';
    await hostOf(node).start();
    if (wasDown) onStarted(node);
  }

  async restartWithoutData(node: NodeName): Promise<void> {
    const { hostOf, onStarted } = this.#options;
    await hostOf(node).restartWithoutData();
    onStarted(node);
  }

  async join(node: NodeName, members: readonly NodeName[]): Promise<void> {
    const { hostOf, commands, stateOf, onStarted } = this.#options;
    const wasDown = stateOf(node) === 'gone';
    await hostOf(node).join(await commands.rejoin(node, members));
    if (wasDown) onStarted(node);
  }

  /** `damaged` takes over the starts in a run that damages files. */
  capabilities(
    damaged: { start(node: NodeName): Promise<void> } | undefined,
  ): Pick<Cluster, 'processes' | 'upgrades' | 'processors'> {
    const { plan, hostOf, containerOf, status, supportsCpuLimit } = this.#options;
    const processors: Processors = {
      limit: (node, share) => limitCpu(containerOf(node), share),
      withheldMs: (node) => throttledMs(containerOf(node)),
    };
    return {
      processes: {
        kill: (node) => hostOf(node).kill(),
        start: (node) => damaged?.start(node) ?? this.startMember(node),
        pause: (node) => hostOf(node).pause(),
        resume: (node) => hostOf(node).resume(),
        state: (node) => hostOf(node).state(),
        ...(plan.system.simulation === undefined && {
          stop: (node, graceMs) => hostOf(node).stop(graceMs),
          isReady: async (node) => (await status(node, readyCheckTimeoutMs)) !== undefined,
        }),
      },
      ...this.#upgrades(),
      ...(supportsCpuLimit ? { processors } : {}),
    };
  }

  get hits(): HitObserver {
    const { plan, commands } = this.#options;
    return observeUpgrades(plan.system, (node) => commands.latestOf(node));
  }

  #upgrades(): Pick<Cluster, 'upgrades'> {
    const { plan, time, commands, hostOf, stateOf, status, onStarted } = this.#options;
    if (plan.upgraded === undefined) return {};
    const upgrades = upgradesOf({
      time,
      system: plan.system,
      upgraded: commands.upgraded,
      state: stateOf,
      status,
      async restart(node) {
        const { program } = await commands.programOf(node);
        await hostOf(node).restart(commands.versionOf(node).options, program?.command);
        onStarted(node);
      },
    });
    return { upgrades };
  }
}
