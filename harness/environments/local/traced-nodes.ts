/** Starts the tracers of a run's nodes, with the interceptors of the clocks, disks and links that get faults. */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { HitObserver, NodeName } from '../../../nemesis/cluster.ts';
import { mockRoles } from '../../../system-under-test/contract/topology.ts';
import { defined } from '../../support/defined.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { compileCache } from '../../support/installation.ts';
import type { UserIds } from '../../support/os-user.ts';
import { setting } from '../../support/settings.ts';
import type { Time } from '../../support/time.ts';
import type { ClusterPlan } from '../cluster/environment.ts';
import type { NodeProcess } from '../processes/node-process.ts';
import { FileUses } from '../tracer/file-uses.ts';
import { type FileView, isOnNoDisk } from '../tracer/file-view.ts';
import { TracedDisks } from '../tracer/traced-disks.ts';
import { type Interceptor, type Screen, Tracer } from '../tracer/tracer.ts';
import type { DiskOperator, OperatedPlan } from './disk-operator.ts';
import { TracedClocks } from './parts/clocks.ts';
import { TracedNetwork, type TracedNetworkOptions } from './traced-network.ts';
import { traceableNodes } from './tracer-choice.ts';

export interface TracedNodesOptions {
  readonly program: string;
  readonly plan: ClusterPlan & OperatedPlan;
  readonly time: Time;
  /** Has a directory for each node. */
  readonly dataDirectory: string;
  readonly view: FileView;
  readonly network: TracedNetworkOptions;
  processOf(node: NodeName): NodeProcess;
}

export class TracedNodes {
  readonly clocks: TracedClocks;
  readonly disks: TracedDisks | undefined;
  readonly network: TracedNetwork | undefined;
  readonly uses: FileUses | undefined;
  readonly operator: DiskOperator | undefined;
  readonly #program: string;
  readonly #traceable: readonly NodeName[];
  readonly #directoryOf: (node: NodeName) => string;
  /** Of the latest incarnations. */
  readonly #tracers = new Map<NodeName, Tracer>();
  /** The first one, of any incarnation. */
  #stall: string | undefined;

  constructor({ program, plan, time, dataDirectory, view, network, processOf }: TracedNodesOptions) {
    const traced = defined(plan.traced, 'nodes are traced only if the plan says so');
    const root = realpathSync(dataDirectory);
    this.#program = program;
    this.#directoryOf = (node) => join(root, node);
    this.clocks = new TracedClocks(plan, time);
    this.#traceable = traceableNodes(plan);
    this.network = traced.network ? new TracedNetwork(plan, this.#traceable, network) : undefined;
    const ownPaths = [realpathSync(plan.runDirectory), compileCache, this.#directoryOf('.assertions')];
    // A disk operator traces the disks without a fault that asks for it.
    if (traced.fileUses || (traced.storage && plan.system.processes?.fixedPorts !== undefined))
      this.uses = new FileUses({
        directories: [root, ...plan.nodes.map(this.#directoryOf)],
        usesInotify: !traced.storage || plan.nodes.length === 1,
        isIgnored: (path) => isOnNoDisk(path) || ownPaths.some((own) => path.startsWith(own)),
      });
    const { uses } = this;
    // The journal of a mock is the record of what an outside service has done.
    const mocks = mockRoles(plan.system.topology).flatMap(({ nodes }) => nodes);
    if (traced.storage)
      this.disks = new TracedDisks({
        nodes: plan.nodes.filter((node) => !mocks.includes(node)),
        seed: plan.seed,
        tracesReads: traced.reads,
        ownPaths,
        elsewhere: uses && { view, uses },
        mayHoldData: async (path) => {
          await uses?.flush();
          return uses?.wasRead(path) ?? true;
        },
        directoryOf: this.#directoryOf,
        processOf,
      });
    this.operator = this.disks && plan.diskOperator?.attach({ plan, time, disks: this.disks, processOf });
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
      this.clocks.of(node),
      this.disks?.of(node),
      this.disks?.bootOf(node),
      this.network?.of(node),
      this.#traceable.includes(node) ? this.uses?.interceptorOf(node) : undefined,
      ...further,
    ].filter((one) => one !== undefined);
    if (interceptors.length === 0 && screen === undefined) return [];
    const tracer = new Tracer(this.#program, this.#directoryOf(node), interceptors, screen, this.#directoryOf('.'));
    this.#tracers.set(node, tracer);
    return tracer.launcher(user);
  }

  async beginLoad(): Promise<void> {
    await Promise.all([this.uses?.beginLoad(), this.disks?.beginLoad()]);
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

  get inaccuracy(): string | undefined {
    return this.clocks.inaccuracy ?? this.disks?.inaccuracy;
  }

  get notes(): string[] {
    const ofStall = this.#stall === undefined ? [] : [this.#stall];
    return [...ofStall, ...this.clocks.notes, ...(this.disks?.notes ?? []), ...(this.operator?.notes ?? [])];
  }

  get hits(): HitObserver {
    return { ...this.clocks.hits, ...this.disks?.hits };
  }
}
