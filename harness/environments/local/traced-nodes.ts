/** Starts the tracers of a run's nodes, and offers the faults that they make possible. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import type { Clocks, Cluster, HitObserver, NodeName } from '../../../nemesis/cluster.ts';
import { serviceRoles } from '../../../system-under-test/contract/topology.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { noClockRead } from '../../cluster/misses.ts';
import { imageOf } from '../../databases/services/server-command.ts';
import type { NodeProcess } from '../../processes/node-process.ts';
import type { UserIds } from '../../processes/os-user.ts';
import { EnvironmentError, UsageError } from '../../support/errors.ts';
import type { Time } from '../../support/time.ts';
import { buildTracer } from '../../tracer/build.ts';
import { TracedClock } from '../../tracer/traced-clock.ts';
import { Tracer } from '../../tracer/tracer.ts';
import { TracedDisks } from './traced-disks.ts';

/** Undefined if the run needs no tracer, or can do without. @throws UsageError */
export async function tracerFor({ traced, system }: ClusterPlan): Promise<string | undefined> {
  if (!traced?.clock && !traced?.storage) return undefined;
  try {
    const contained = serviceRoles(system.topology).find(({ service }) => imageOf(service!) !== undefined);
    if (contained !== undefined) throw new EnvironmentError(`role '${contained.name}' runs in a container`);
    return await buildTracer();
  } catch (cause) {
    if (!(cause instanceof EnvironmentError)) throw cause;
    if (traced.isOptional) return undefined;
    throw new UsageError(
      `--nemesis: on local processes, this fault needs the tracer, but ${cause.message}; use --environment docker`,
      { cause },
    );
  }
}

export interface TracedNodesOptions {
  readonly program: string;
  readonly plan: ClusterPlan;
  readonly time: Time;
  /** Has a directory for each node. */
  readonly dataDirectory: string;
  processOf(node: NodeName): NodeProcess;
}

export class TracedNodes {
  readonly disks: TracedDisks | undefined;
  readonly #program: string;
  readonly #directoryOf: (node: NodeName) => string;
  readonly #clocks: ReadonlyMap<NodeName, TracedClock>;
  /** Of the latest incarnations. */
  readonly #tracers = new Map<NodeName, Tracer>();

  constructor({ program, plan, time, dataDirectory, processOf }: TracedNodesOptions) {
    const root = realpathSync(dataDirectory);
    this.#program = program;
    this.#directoryOf = (node) => join(root, node);
    this.#clocks = new Map(plan.traced!.clock ? plan.nodes.map((node) => [node, new TracedClock(time)]) : []);
    this.disks = plan.traced!.storage ? new TracedDisks(plan, this.#directoryOf, processOf) : undefined;
  }

  /** Resolves to the launcher of the node's next process. */
  async start(node: NodeName, user: UserIds | undefined): Promise<string[]> {
    await this.end(node);
    if (this.failure !== undefined) throw new EnvironmentError(this.failure);
    const interceptors = [this.#clocks.get(node), this.disks?.of(node)].filter((one) => one !== undefined);
    const tracer = new Tracer(this.#program, this.#directoryOf(node), interceptors);
    this.#tracers.set(node, tracer);
    return tracer.launcher(user);
  }

  async end(node: NodeName): Promise<void> {
    await this.#tracers.get(node)?.end();
  }

  async close(): Promise<void> {
    await Promise.all(Array.from(this.#tracers.values(), (tracer) => tracer.end()));
    this.disks?.close();
  }

  get failure(): string | undefined {
    for (const [node, { problem }] of this.#tracers)
      if (problem !== undefined)
        return `the tracer of ${node} failed: ${problem}; use --environment docker, or set FAULTLINE_TRACER=off to skip its faults`;
    return this.disks?.failure;
  }

  get notes(): string[] {
    const ofClocks =
      this.#clocks.size > 0 ? ['clock faults did not change file times or the length of relative timeouts'] : [];
    return [...ofClocks, ...(this.disks?.notes ?? [])];
  }

  get capabilities(): Partial<Cluster> {
    const clockOf = (node: NodeName): TracedClock => this.#clocks.get(node)!;
    const clocks: Clocks = {
      jump: (node, byMs) => clockOf(node).jump(byMs),
      setRate: (node, rate) => clockOf(node).setRate(rate),
      reset: (node) => clockOf(node).reset(),
      read: (node) => clockOf(node).read(),
    };
    return { ...(this.#clocks.size > 0 && { clocks }), ...this.disks?.capabilities };
  }

  get hits(): HitObserver {
    const clock: HitObserver['clock'] = async (nodes) => async () => {
      const wasRead = await Promise.all(nodes.map((node) => this.#clocks.get(node)!.wasRead()));
      return wasRead.includes(true) ? undefined : noClockRead(nodes);
    };
    return { ...(this.#clocks.size > 0 && { clock }), ...this.disks?.hits };
  }
}
