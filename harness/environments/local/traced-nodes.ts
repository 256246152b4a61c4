/** Starts the tracers of a run's nodes, and offers the faults that they make possible. */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Clocks, Cluster, HitObserver, NodeName } from '../../../nemesis/cluster.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { observeClockReads } from '../../cluster/misses.ts';
import type { NodeProcess } from '../../processes/node-process.ts';
import type { UserIds } from '../../processes/os-user.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { setting } from '../../support/settings.ts';
import type { Time } from '../../support/time.ts';
import { describeDistortion, TracedClock, tracedClockNote } from '../../tracer/traced-clock.ts';
import { type Interceptor, type Screen, Tracer } from '../../tracer/tracer.ts';
import { CrashPoints } from './crash-points.ts';
import { TracedDisks } from './traced-disks.ts';
import { TracedNetwork, type TracedNetworkOptions } from './traced-network.ts';
import { traceableNodes } from './tracer-choice.ts';

export interface TracedNodesOptions {
  readonly program: string;
  readonly plan: ClusterPlan;
  readonly time: Time;
  /** Has a directory for each node. */
  readonly dataDirectory: string;
  readonly network: TracedNetworkOptions;
  processOf(node: NodeName): NodeProcess;
}

export class TracedNodes {
  readonly disks: TracedDisks | undefined;
  readonly network: TracedNetwork | undefined;
  readonly crashPoints: CrashPoints | undefined;
  readonly #program: string;
  readonly #nodes: readonly NodeName[];
  readonly #directoryOf: (node: NodeName) => string;
  readonly #clocks: ReadonlyMap<NodeName, TracedClock>;
  /** Of the latest incarnations. */
  readonly #tracers = new Map<NodeName, Tracer>();
  /** The first one, of any incarnation. */
  #stall: string | undefined;

  constructor({ program, plan, time, dataDirectory, network, processOf }: TracedNodesOptions) {
    const root = realpathSync(dataDirectory);
    this.#program = program;
    this.#nodes = plan.nodes;
    this.#directoryOf = (node) => join(root, node);
    this.#clocks = new Map(
      plan.traced!.clock
        ? traceableNodes(plan).map((node) => [node, new TracedClock(time, plan.traced!.slowestRate)])
        : [],
    );
    this.network = plan.traced!.network ? new TracedNetwork(plan, traceableNodes(plan), network) : undefined;
    this.disks = plan.traced!.storage ? new TracedDisks(plan, this.#directoryOf, processOf) : undefined;
    this.crashPoints = plan.crash && new CrashPoints({ plan, time, disks: this.disks!, processOf });
  }

  /** Resolves to the launcher of the node's next process. */
  async start(
    node: NodeName,
    user: UserIds | undefined,
    further: readonly Interceptor[],
    screen: Screen | undefined,
  ): Promise<string[]> {
    await this.end(node);
    if (this.failure !== undefined) throw new EnvironmentError(this.failure);
    const interceptors = [
      this.#clocks.get(node),
      this.disks?.of(node),
      this.disks?.bootOf(node),
      this.network?.of(node),
      ...further,
    ].filter((one) => one !== undefined);
    if (interceptors.length === 0 && screen === undefined) return [];
    const tracer = new Tracer(this.#program, this.#directoryOf(node), interceptors, screen);
    this.#tracers.set(node, tracer);
    return tracer.launcher(user);
  }

  async end(node: NodeName): Promise<void> {
    const tracer = this.#tracers.get(node);
    await tracer?.end();
    if (tracer?.stalledBy !== undefined)
      this.#stall ??= `the tracer held up the writes of ${node} for over 1 s, because it runs one change of files at a time and a call of ${tracer.stalledBy} did not return; operations may have timed out for that reason`;
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#tracers.keys(), (node) => this.end(node)));
    this.disks?.close();
  }

  get obstacle(): string | undefined {
    const [node, tracer] = [...this.#tracers].find(([, { problem }]) => problem !== undefined) ?? [];
    return tracer && `tracing ${node} failed: ${tracer.problem}`;
  }

  get denied(): string[] {
    return this.disks?.denied ?? [];
  }

  get failure(): string | undefined {
    if (this.obstacle !== undefined)
      return `${this.obstacle}; use ${setting('environment', 'docker')}, or choose other faults`;
    return this.disks?.failure;
  }

  get distortion(): string | undefined {
    for (const [node, { distortion }] of this.#clocks)
      if (distortion !== undefined) return describeDistortion(node, distortion);
    return this.disks?.distortion;
  }

  get notes(): string[] {
    const spared = this.#nodes.filter((node) => !this.#clocks.has(node));
    const ofSpared = spared.length > 0 ? [`clock faults left out mocks and containers: ${spared.join(', ')}`] : [];
    const ofClocks = this.#clocks.size > 0 ? [tracedClockNote, ...ofSpared] : [];
    const ofStall = this.#stall === undefined ? [] : [this.#stall];
    return [...ofStall, ...ofClocks, ...(this.disks?.notes ?? []), ...(this.crashPoints?.notes ?? [])];
  }

  get capabilities(): Partial<Cluster> {
    const clockOf = (node: NodeName): TracedClock => {
      const clock = this.#clocks.get(node);
      if (clock === undefined) throw new Error(`the clock of ${node} cannot be set: it is a mock or a container`);
      return clock;
    };
    const clocks: Clocks = {
      canSet: (node) => this.#clocks.has(node),
      jump: (node, byMs) => clockOf(node).jump(byMs),
      setRate: (node, rate) => clockOf(node).setRate(rate),
      // The final heal resets every node.
      reset: async (node) => this.#clocks.get(node)?.reset(),
      read: async (node) => clockOf(node).read(),
    };
    return { ...(this.#clocks.size > 0 && { clocks }), ...this.disks?.capabilities };
  }

  get hits(): HitObserver {
    const clock = observeClockReads((node) => this.#clocks.get(node)?.wasRead());
    return { ...(this.#clocks.size > 0 && { clock }), ...this.disks?.hits };
  }
}
