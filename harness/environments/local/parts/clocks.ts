/** Clock faults: through the hooks of a reference system, or through the tracer for any other program. */
import type { Clocks, Cluster, HitObserver, NodeName } from '../../../../nemesis/cluster.ts';
import type { Time } from '../../../support/time.ts';
import type { ClusterPlan } from '../../cluster/environment.ts';
import { observeClockReads } from '../../cluster/misses.ts';
import { describeInaccuracy, TracedClock } from '../../tracer/traced-clock.ts';
import { traceableNodes } from '../tracer-choice.ts';

/** The hooks take precedence. */
export function clockCapabilities(
  hooks: Clocks | undefined,
  traced: Pick<TracedClocks, 'capability'> | undefined,
): Pick<Cluster, 'clocks'> {
  const clocks = hooks ?? traced?.capability;
  return clocks === undefined ? {} : { clocks };
}

/** Has no clock unless the run traces them. */
export class TracedClocks {
  readonly #nodes: readonly NodeName[];
  readonly #isFast: boolean;
  readonly #clocks = new Map<NodeName, TracedClock>();

  constructor(plan: ClusterPlan, time: Time) {
    this.#nodes = plan.nodes;
    this.#isFast = plan.traced?.fast !== undefined;
    if (!plan.traced?.clock) return;
    for (const node of traceableNodes(plan))
      this.#clocks.set(node, new TracedClock(time, plan.traced.slowestRate, plan.traced.fast));
  }

  of(node: NodeName): TracedClock | undefined {
    return this.#clocks.get(node);
  }

  get capability(): Clocks | undefined {
    if (this.#clocks.size === 0) return undefined;
    const clockOf = (node: NodeName): TracedClock => {
      const clock = this.of(node);
      if (clock === undefined) throw new Error(`the clock of ${node} cannot be set: it is a mock or a container`);
      return clock;
    };
    return {
      canSet: (node) => this.#clocks.has(node),
      jump: (node, byMs) => clockOf(node).jump(byMs),
      setRate: (node, rate) => clockOf(node).setRate(rate),
      // The final heal resets every node.
      reset: async (node) => this.of(node)?.reset(),
      read: async (node) => clockOf(node).read(),
    };
  }

  get hits(): Pick<HitObserver, 'clock'> {
    return this.#clocks.size === 0 ? {} : { clock: observeClockReads((node) => this.of(node)?.wasRead()) };
  }

  get inaccuracy(): string | undefined {
    for (const [node, { inaccuracy }] of this.#clocks)
      if (inaccuracy !== undefined) return describeInaccuracy(node, inaccuracy);
    return undefined;
  }

  get notes(): string[] {
    if (this.#clocks.size === 0 || this.#isFast) return [];
    const spared = this.#nodes.filter((node) => !this.#clocks.has(node));
    return spared.length > 0 ? [`clock faults left out mocks and containers: ${spared.join(', ')}`] : [];
  }
}
