/**
 * Clock faults: a wall-clock jump, a drift of all adjustable clocks, a wall clock that jumps back and forth (strobe),
 * or one that keeps stepping back, as under two competing time daemons (rewind).
 *
 * Evidence: clock readings before and after. A jump must show in the wall-clock offset. A drift must show in the
 * advance of the monotonic clock, or of the wall clock if no other is readable. Both must exceed the uncertainty of the
 * readings.
 */

import { capabilityOf } from '../capability.ts';
import type { ClockReading, Clocks, NodeName } from '../cluster.ts';
import {
  defaultTiming,
  type Evidence,
  type Fault,
  proven,
  type Stage,
  type TargetingContext,
  unmeasurable,
  unproven,
} from '../fault.ts';
import { between, logBetween, type RandomSource } from '../random.ts';
import { type FaultKind, perNode } from './kind.ts';
import { processStateOf, queryNode } from './query-node.ts';
import { chooseTargets, type TargetSet } from './targets.ts';

const clockChanges = ['jump', 'drift', 'strobe', 'rewind'] as const;
export type ClockChange =
  | { readonly kind: 'jump'; readonly byMs: number }
  | { readonly kind: 'drift'; readonly rate: number }
  | { readonly kind: 'strobe' | 'rewind'; readonly byMs: number; readonly periodMs: number };
export type ClockTarget = {
  readonly targetSet: TargetSet;
  readonly nodes: readonly NodeName[];
  readonly change: ClockChange;
};

/** Guarantees that assume at most 10% clock drift must hold under every drift. */
export const maxDrift = 0.08;
/** A smaller drift would take seconds to distinguish from the uncertainty of a reading. */
const minDrift = 0.03;
/** A drift is measured in steps of this interval until the result is conclusive or the maximum is reached. */
const driftIntervalMs = 500;
const maxDriftIntervalMs = 2500;
/** Some node and harness clocks have a resolution of one millisecond. */
const resolutionMs = 2;
/** After a heal, a wall clock within this offset counts as correct. */
const healedToleranceMs = 25;

/** Clock faults matter on the lease holder, and leadership moves, so `all` has double weight. */
const choices: readonly TargetSet[] = ['one', 'minority', 'majority', 'leader', 'all', 'all'];

export const clock = (only?: ClockChange['kind']): Fault<ClockTarget> => ({
  name: 'clock',
  summary: `skews clocks: ${clockChanges.join(', ')}`,
  timing: defaultTiming,
  possible: (cluster) => cluster.clocks !== undefined || 'the clocks of these nodes cannot be set',

  aim(context: TargetingContext) {
    const candidates = context.running.filter((node) => context.cluster.clocks?.canSet?.(node) ?? true);
    const target = chooseTargets(context, candidates, undefined, choices);
    return target.nodes.length > 0
      ? { ...target, change: drawChange(only ?? context.draw(clockChanges), context.random) }
      : undefined;
  },

  observe: ({ hits }, { nodes }) => hits?.clock?.(nodes),

  inject: (stage: Stage, target) => onEach(target.nodes, (node) => skew(stage, node, target.change)),

  async hold({ cluster, time, signal }: Stage, { nodes, change }) {
    if (change.kind !== 'strobe' && change.kind !== 'rewind') return;
    for (let leap = 1; !signal.aborted; leap++) {
      await time.sleep(change.periodMs, signal);
      if (signal.aborted) return;
      const direction = change.kind === 'strobe' && leap % 2 === 1 ? -1 : 1;
      // A node that another fault has taken down misses this jump. The heal resets all nodes that are up.
      await Promise.allSettled(
        nodes.map((node) => capabilityOf(cluster, 'clocks').jump(node, direction * change.byMs)),
      );
    }
  },

  heal: (stage: Stage, target) => onEach(target.nodes, (node) => resetAndVerify(stage, node)),
});

function drawChange(kind: ClockChange['kind'], random: RandomSource): ClockChange {
  const sign = random() < 0.5 ? -1 : 1;
  switch (kind) {
    case 'jump':
      return { kind, byMs: sign * Math.round(logBetween(random, 200, 180_000)) };
    case 'drift':
      return { kind, rate: Math.round((1 + sign * between(random, minDrift, maxDrift)) * 1000) / 1000 };
    case 'strobe':
      return {
        kind,
        byMs: sign * Math.round(logBetween(random, 200, 20_000)),
        periodMs: Math.round(logBetween(random, 40, 400)),
      };
    case 'rewind': {
      const periodMs = Math.round(between(random, 50, 120));
      return { kind, byMs: -Math.round(periodMs * between(random, 2, 6)), periodMs };
    }
    default:
      return kind satisfies never;
  }
}

async function skew(stage: Stage, node: NodeName, change: ClockChange): Promise<Evidence> {
  const capability = capabilityOf(stage.cluster, 'clocks');
  const before = await queryNode(stage, node, () => capability.read(node)).catch(String);
  if (typeof before === 'string') return unmeasurable(`its clock could not be read: ${before}`, {});
  const done = before && (await queryNode(stage, node, () => applyChange(capability, node, change)));
  if (before === undefined || done === undefined) return nodeUnavailable;
  if (change.kind === 'drift') return verifyDrift(stage, node, change.rate);
  const after = await read(stage, node);
  return after === undefined ? nodeUnavailable : verifyJump(before.value, after.value, change.byMs);
}

/** Also undefined if the node is running but does not respond, since another fault may have starved it of CPU. */
const read = (stage: Stage, node: NodeName): Promise<{ value: ClockReading } | undefined> =>
  queryNode(stage, node, () => capabilityOf(stage.cluster, 'clocks').read(node)).catch(() => undefined);

const applyChange = (capability: Clocks, node: NodeName, change: ClockChange): Promise<void> =>
  change.kind === 'drift' ? capability.setRate(node, change.rate) : capability.jump(node, change.byMs);

const nodeUnavailable: Evidence = unmeasurable('another fault stopped the node, or it did not respond', {});

function verifyJump(before: ClockReading, after: ClockReading, byMs: number): Evidence {
  const movedMs = after.wallOffsetMs - before.wallOffsetMs;
  const uncertaintyMs = before.uncertaintyMs + after.uncertaintyMs + resolutionMs;
  const measured = { movedMs: round(movedMs), uncertaintyMs: round(uncertaintyMs) };
  const what = `wall clock moved by ${round(movedMs)} ± ${round(uncertaintyMs)} ms, requested ${byMs}`;
  const isAccurate = Math.abs(movedMs - byMs) <= uncertaintyMs;
  return isAccurate && Math.abs(movedMs) > uncertaintyMs ? proven(what, measured) : unproven(what, measured);
}

async function verifyDrift(stage: Stage, node: NodeName, rate: number): Promise<Evidence> {
  const { time, signal } = stage;
  const from = await read(stage, node);
  for (;;) {
    await time.sleep(driftIntervalMs, signal);
    const to = await read(stage, node);
    if (from === undefined || to === undefined) return nodeUnavailable;
    const overMs = to.value.atMs - from.value.atMs;
    const { clock, measuredRate, uncertainty } = rateBetween(from.value, to.value);
    const measured = { rate: round(measuredRate, 4), uncertainty: round(uncertainty, 4), overMs: round(overMs) };
    const what = `${clock} clock runs at ${measured.rate} ± ${measured.uncertainty}, requested ${rate}`;
    if (Math.abs(measuredRate - rate) > uncertainty) return unproven(what, measured);
    if (Math.abs(measuredRate - 1) > uncertainty) return proven(what, measured);
    if (signal.aborted || overMs >= maxDriftIntervalMs) return unmeasurable(what, measured);
  }
}

function rateBetween(from: ClockReading, to: ClockReading) {
  const overMs = Math.max(1, to.atMs - from.atMs);
  const uncertainty = (from.uncertaintyMs + to.uncertaintyMs + resolutionMs) / overMs;
  if (from.monotonicMs === undefined || to.monotonicMs === undefined)
    return { clock: 'wall', measuredRate: 1 + (to.wallOffsetMs - from.wallOffsetMs) / overMs, uncertainty };
  return { clock: 'monotonic', measuredRate: (to.monotonicMs - from.monotonicMs) / overMs, uncertainty };
}

/** A new process starts with correct clocks, so a node that is down needs no healing. */
async function resetAndVerify({ cluster, time, signal }: Stage, node: NodeName): Promise<Evidence> {
  const state = await processStateOf(cluster, node);
  if (state === 'gone') return proven('the process is dead, and a new one has correct clocks', { state });
  if (state === 'stopped') return unproven('paused: its clocks cannot be corrected now', { state });
  const capability = capabilityOf(cluster, 'clocks');
  await capability.reset(node);
  const from = await capability.read(node);
  await time.sleep(driftIntervalMs, signal);
  const to = await capability.read(node);
  const { measuredRate, uncertainty } = rateBetween(from, to);
  const measured = {
    wallOffsetMs: round(to.wallOffsetMs),
    uncertaintyMs: round(to.uncertaintyMs),
    rate: round(measuredRate, 4),
  };
  const what = `wall clock off by ${measured.wallOffsetMs} ± ${measured.uncertaintyMs} ms, rate ${measured.rate}`;
  const isAccurate =
    Math.abs(to.wallOffsetMs) <= healedToleranceMs + to.uncertaintyMs &&
    Math.abs(measuredRate - 1) <= uncertainty + 0.01;
  return isAccurate ? proven(what, measured) : unproven(what, measured);
}

/** Combines the evidence of several nodes. It is proven if it is proven on every node that could be measured. */
async function onEach(nodes: readonly NodeName[], one: (node: NodeName) => Promise<Evidence>): Promise<Evidence> {
  const results = await Promise.all(nodes.map(async (node) => [node, await one(node).catch(failed)] as const));
  const what = results.map(([node, evidence]) => `${node}: ${evidence.what}`).join('; ');
  const measured = Object.fromEntries(results.map(([node, evidence]) => [node, evidence.measured]));
  const counted = results.filter(([, evidence]) => evidence.unmeasurable === undefined);
  if (counted.length === 0) return unmeasurable(what, measured);
  return counted.every(([, evidence]) => evidence.proven) ? proven(what, measured) : unproven(what, measured);
}

const failed = (error: unknown): Evidence => unproven(`failed: ${String(error)}`, {});

const round = (value: number, digits = 1): number => Number(value.toFixed(digits));

export const clockKind: FaultKind<ClockTarget, ClockChange['kind']> = {
  name: 'clock',
  traces: 'clock',
  variants: clockChanges,
  make: clock,
  needs: 'clocks',
  remedy: (setting) => `use ${setting('environment', 'local')} or docker`,
  actions: ['step-clock', 'bend-clocks'],
  actionsOf: ({ nodes, change }) =>
    perNode(nodes, (node) =>
      'rate' in change
        ? { kind: 'bend-clocks', node, rate: change.rate }
        : { kind: 'step-clock', node, byMs: change.byMs },
    ),
};
