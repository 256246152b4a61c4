/**
 * CPU starvation: a node gets a small share of one CPU, as next to noisy neighbours on a shared host. Its timers fire
 * late and in bursts while its clocks stay correct. Evidence: the time for which the kernel throttled it.
 */

import { capabilityOf } from '../capability.ts';
import type { NodeName, Processors } from '../cluster.ts';
import {
  defaultTiming,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { logBetween } from '../random.ts';
import { byTargetSet, type FaultKind, perNode } from './kind.ts';
import { chooseTargets, type TargetSet } from './targets.ts';

export type SlowCpuTarget = {
  readonly targetSet: TargetSet;
  readonly nodes: readonly NodeName[];
  readonly share: number;
};

/** Less than a lightly loaded node uses, and no less than the kernel's minimum quota. */
const shares = [0.01, 0.06] as const;
/** How long to wait for a node to be throttled. */
const timeoutMs = 1500;
const pollIntervalMs = 150;

export const slowCpu = (only?: TargetSet): Fault<SlowCpuTarget> => ({
  name: 'slow-cpu',
  summary: 'throttles nodes to a small share of a CPU',
  timing: defaultTiming,
  possible: (cluster) => cluster.processors !== undefined || 'the CPUs of these nodes cannot be limited',

  aim(context: TargetingContext) {
    const target = chooseTargets(context, context.running, only);
    const share = Math.round(logBetween(context.random, ...shares) * 1000) / 1000;
    return target.nodes.length > 0 ? { ...target, share } : undefined;
  },

  async inject(stage: Stage, { nodes, share }) {
    const capability = capabilityOf(stage.cluster, 'processors');
    const { time, signal } = stage;
    const before = await throttledTimes(capability, nodes);
    await Promise.all(nodes.map((node) => capability.limit(node, share)));
    const deadlineMs = time.nowMs() + timeoutMs;
    for (;;) {
      await time.sleep(pollIntervalMs, signal);
      const throttled = await throttledSince(capability, before);
      const withheldMs = throttled.map(({ ms }) => ms);
      const starved = throttled.filter(({ ms }) => ms > 0).map(({ node }) => node);
      if (starved.length > 0) return proven(`throttled: ${starved.join(', ')}`, { share, withheldMs });
      if (signal.aborted || time.nowMs() >= deadlineMs)
        return unmeasurable('no node needed more than its share', { share, withheldMs });
    }
  },

  async heal(stage: Stage, { nodes }) {
    const capability = capabilityOf(stage.cluster, 'processors');
    await Promise.all(nodes.map((node) => capability.limit(node, undefined)));
    const before = await throttledTimes(capability, nodes);
    await stage.time.sleep(pollIntervalMs, stage.signal);
    const withheldMs = (await throttledSince(capability, before)).map(({ ms }) => ms);
    return withheldMs.every((ms) => ms === 0)
      ? proven(`no longer throttled: ${nodes.join(', ')}`, { withheldMs })
      : unproven('still throttled', { withheldMs });
  },
});

interface ThrottledTime {
  readonly node: NodeName;
  readonly ms: number;
}

const throttledTimes = (capability: Processors, nodes: readonly NodeName[]): Promise<ThrottledTime[]> =>
  Promise.all(nodes.map(async (node) => ({ node, ms: await capability.withheldMs(node) })));

const throttledSince = (capability: Processors, before: readonly ThrottledTime[]): Promise<ThrottledTime[]> =>
  Promise.all(before.map(async ({ node, ms }) => ({ node, ms: (await capability.withheldMs(node)) - ms })));

export const slowCpuKind: FaultKind<SlowCpuTarget, TargetSet> = {
  name: 'slow-cpu',
  ...byTargetSet(slowCpu),
  needs: 'processors',
  remedy: (setting) => `use ${setting('environment', 'docker')}`,
  actions: ['starve-cpu'],
  actionsOf: ({ nodes, share }) => perNode(nodes, (node) => ({ kind: 'starve-cpu', node, share })),
};
