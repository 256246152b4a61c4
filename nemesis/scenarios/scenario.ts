/**
 * A scenario is a scripted path to a failure that random faults rarely reach. It behaves like any other fault:
 * injecting it runs the steps, with different targets and timings each time, and its hold gives clients time to observe
 * the result. It uses only cluster capabilities, so it works in every environment that has them.
 */

import type { CapabilityName } from '../actions/definition.ts';
import type { NodeName } from '../cluster.ts';
import {
  type Fault,
  type Json,
  observeAll,
  proven,
  type Stage,
  type TargetingContext,
  type Timing,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { linksIn } from '../faults/link-scope.ts';
import { healAll } from '../heal-all.ts';
import { intBetween, shuffled, stream } from '../random.ts';
import { ScenarioContext, ScenarioMissed } from './context.ts';

export interface Scenario {
  readonly name: string;
  /** One line that describes the resulting state. */
  readonly summary: string;
  /** The supported cluster sizes. */
  readonly sizes: readonly number[];
  readonly needs: readonly CapabilityName[];
  /** See `FaultKind.combines`. Only a scenario that a search runs outside a walk needs it. */
  readonly combines?: readonly string[];
  /** Requires duplicated or reordered messages, which byte streams cannot produce. */
  readonly needsReordering?: true;
  /** Its only membership commands are leadership transfers, which a user's system can also receive. */
  readonly onlyTransfers?: true;
  /** For leaderless systems: any node may take the first role. */
  readonly leaderless?: true;
  /** The failover for which its times were written, if that is not the usual one. A walk scales them from it. */
  readonly failoverMs?: number;
  /** The typical duration of the steps. */
  readonly stepsMs: number;
  /** How long clients keep running in the resulting state. */
  readonly observeMs: number;
  /**
   * Resolves to a description of the state reached. Throws `ScenarioMissed` if the cluster did not follow the script.
   */
  steps(context: ScenarioContext): Promise<string>;
}

export type ScenarioTarget = {
  /** The nodes in the order of their roles in the scenario. The first is the initial leader, if there is one. */
  readonly cast: readonly NodeName[];
  /** Seeds the timings. */
  readonly seed: number;
};

/** The steps of a scenario allow for a failover of this length. */
const slowFailoverMs = 2500;

/** `failoverMs` is that of the system, if it is known. */
export const faultOf = (scenario: Scenario, failoverMs = 0): Fault<ScenarioTarget> => ({
  name: scenario.name,
  summary: scenario.summary,
  timing: timingOf(scenario),

  possible(cluster) {
    const lacking = scenario.needs.filter((capability) => cluster[capability] === undefined);
    if (lacking.length > 0) return `the environment lacks: ${lacking.join(', ')}`;
    const obstacle = cluster.killObstacle ?? cluster.pauseObstacle;
    if (obstacle !== undefined && scenario.needs.includes('processes')) return obstacle;
    if (scenario.needsReordering && cluster.linkQualities?.volley === undefined)
      return 'the links of this environment are byte streams, which never reorder messages; simulated links do';
    const { handOver, order, remove } = cluster.membership ?? {};
    if (scenario.onlyTransfers && handOver === undefined)
      return "it transfers leadership, which this system does not support; your own system needs 'members.transfer'";
    const canOrder = order !== undefined && (scenario.onlyTransfers || remove !== undefined);
    if (scenario.needs.includes('membership') && !canOrder)
      return 'it sends membership commands to specific nodes, which this system does not support';
    const { length } = cluster.nodes;
    return scenario.sizes.includes(length) || `it needs ${scenario.sizes.join(' or ')} nodes, but there are ${length}`;
  },

  aim({ cluster, leader, random }: TargetingContext) {
    if (leader === undefined && !scenario.leaderless) return undefined;
    const others = shuffled(
      random,
      cluster.nodes.filter((node) => node !== leader),
    );
    return { cast: leader === undefined ? others : [leader, ...others], seed: intBetween(random, 0, 2 ** 31) };
  },

  observe: (cluster) =>
    observeAll([
      scenario.needs.includes('partitioning') ? cluster.hits?.links?.(linksIn(cluster), 'cut') : undefined,
      scenario.needs.includes('linkQualities') ? cluster.hits?.links?.(linksIn(cluster), 'shape') : undefined,
      scenario.needs.includes('processes') ? cluster.hits?.stop?.(cluster.nodes) : undefined,
    ]),

  async inject(stage: Stage, { cast, seed }) {
    const adaptation = { timeScale: Math.max(1, failoverMs / slowFailoverMs), cutsPower: false };
    const context = new ScenarioContext(stage, cast, stream(seed, scenario.name), adaptation);
    try {
      const reached = await scenario.steps(context);
      return proven(reached, { steps: context.stepLog });
    } catch (error) {
      if (!(error instanceof ScenarioMissed)) throw error;
      return unmeasurable(`not reached this time: ${error.message}`, { steps: context.stepLog });
    }
  },

  /** A scenario has the cluster to itself, so it can heal everything. */
  async heal({ cluster }: Stage) {
    const { healed, errors } = await healAll(cluster);
    const measured: Record<string, Json> = { errors };
    return healed ? proven('all nodes are running and connected', measured) : unproven(errors.join('; '), measured);
  },
});

/** The steps use up the gap between two injections. */
const timingOf = ({ stepsMs, observeMs }: Scenario): Timing => ({
  holdMs: [observeMs, 1.5 * observeMs],
  gapMs: [stepsMs, 1.2 * stepsMs],
});
