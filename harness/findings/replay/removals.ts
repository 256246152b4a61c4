/** The ways to make a failing run smaller on real processes: windows of time, kinds of fault, steps, nodes and load. */
import type { Span } from '../../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { simultaneousMs } from '../../diagnosis/fault-intervals.ts';
import { hasNumberedNodes } from './cluster-size.ts';
import { type KeptAction, minNodes, type Part, type Removed, type RunParts, sliceMs } from './parts.ts';

export interface Removal {
  readonly parts: readonly Part[];
  /** A rough probability that the run still fails. It only orders the replays. */
  readonly chance: number;
  /** It saves no time, so it is tried only on a run that fails at least at this rate. */
  readonly minRate?: number;
}

/** What is left of a run, and when its violation showed. All times are those of the whole run. */
export interface Rest {
  readonly run: RunParts;
  readonly removed: Removed;
  readonly momentsMs: readonly number[];
}

/** The time before and after the violation. It is longer in a system with a slower failover than `usualFailoverMs`. */
const margins = [
  { beforeMs: 2000, afterMs: 1000, chance: 0.5 },
  { beforeMs: 5000, afterMs: 2500, chance: 0.7 },
  { beforeMs: 12_000, afterMs: 6000, chance: 0.85 },
  { beforeMs: Infinity, afterMs: 6000, chance: 0.95 },
];
const usualFailoverMs = 1000;
/** Clients need some time to write data before the first fault. */
const leadMs = 500;
/** Operations this far apart may each have a cause of their own. */
const maxSpanMs = 4000;

/** The seconds around the violation, with all of their faults. */
export function windowsOf(rest: Rest, failoverMs = 0): Removal[] {
  const { momentsMs } = rest;
  if (momentsMs.length === 0) return [];
  const scale = Math.max(1, failoverMs / usualFailoverMs);
  const firstMs = Math.min(...momentsMs);
  const lastMs = Math.max(...momentsMs);
  const lateMs = Math.min(...momentsMs.filter((ms) => lastMs - ms <= scale * maxSpanMs));
  const spans = [
    { fromMs: firstMs, untilMs: lastMs, weight: 1 },
    ...(lateMs === firstMs
      ? []
      : [
          { fromMs: lateMs, untilMs: lastMs, weight: 0.7 },
          { fromMs: firstMs, untilMs: firstMs, weight: 0.4 },
        ]),
  ];
  return spans.flatMap(({ fromMs, untilMs, weight }) =>
    margins.map(({ beforeMs, afterMs, chance }) => {
      const startMs = startOfStepAt(fromMs - scale * beforeMs, rest);
      return { parts: outside([[startMs, untilMs + scale * afterMs]], rest), chance: weight * chance };
    }),
  );
}

/** The time before and after each cause. */
const causeMarginMs = 2000;

/** Everything but the seconds around each moment and each of these faults, however far apart they are. */
export function aroundCauses(rest: Rest, faults: readonly Span[], failoverMs = 0): Part[] {
  const marginMs = causeMarginMs * Math.max(1, failoverMs / usualFailoverMs);
  const spans = [...rest.momentsMs.map((ms) => ({ atMs: ms, untilMs: ms })), ...faults];
  const ranges = spans.map(({ atMs, untilMs }): Range => [startOfStepAt(atMs - marginMs, rest), untilMs + marginMs]);
  return outside(ranges, rest);
}

/** The later actions of a step rely on its earlier ones. */
function startOfStepAt(ms: number, { run, removed }: Rest): number {
  const actions = run.actions(removed).map(({ action }) => action);
  const number = actions.find(({ atMs }) => atMs >= ms)?.step?.number;
  const first = number === undefined ? undefined : actions.find(({ step }) => step?.number === number);
  return Math.min(ms, (first?.atMs ?? Infinity) - leadMs);
}

type Range = readonly [fromMs: number, untilMs: number];

/** The time outside these ranges, and the actions that lie wholly in that time. */
function outside(ranges: readonly Range[], { run, removed }: Rest): Part[] {
  const overlaps = (slice: number, [fromMs, untilMs]: Range): boolean =>
    slice * sliceMs <= untilMs && (slice + 1) * sliceMs > fromMs;
  const slices = run.slices(removed);
  const kept = new Set(slices.filter((slice) => ranges.some((range) => overlaps(slice, range))));
  if (kept.size === 0) return [];
  const isGone = ({ action }: KeptAction): boolean =>
    ![...kept].some((slice) => overlaps(slice, [action.atMs, action.untilMs]));
  return [
    ...slices.filter((slice) => !kept.has(slice)).map((slice): Part => `slice ${slice}`),
    ...partsOf(run.actions(removed).filter(isGone)),
  ];
}

const partsOf = (actions: readonly KeptAction[]): Part[] => actions.map(({ part }) => part);

export const reductionsOf = (rest: Rest): Removal[] => [
  ...faultRemovals(rest),
  ...timeRemovals(rest),
  ...clusterRemovals(rest),
];

/** These only widen the windows that other faults must hit. */
const conditions = ['link', 'slow-disk', 'slow-cpu', 'clock'];

function faultRemovals({ run, removed }: Rest): Removal[] {
  const all = run.actions(removed);
  // Power losses and graceful stops are reduced to kills by parts of their own.
  const kindOf = ({ action }: KeptAction): string => (action.kind === 'kill' ? 'kill' : basicFaultOf(action));
  const groupedBy = (keyOf: (one: KeptAction) => unknown): KeptAction[][] => [...Map.groupBy(all, keyOf).values()];
  const kinds = groupedBy(kindOf);
  // Outside a walk, the actions that start together take the place of a step.
  const moments = groupedBy((one) => all.find((other) => isSimultaneous(one, other)));
  const steps = groupedBy((one) => one.action.step?.number ?? all.find((other) => isSimultaneous(one, other)));
  const without = (some: readonly KeptAction[], chance: number): Removal => ({ parts: partsOf(some), chance });
  const only = (some: readonly KeptAction[], chance: number): Removal =>
    without(
      all.filter((one) => !some.includes(one)),
      chance,
    );
  const disruptive = kinds.filter((kind) => !kind.some((one) => conditions.includes(kindOf(one))));
  const half = Math.ceil(steps.length / 2);
  const hasKill = (field: 'power' | 'graceMs'): boolean => all.some(({ action }) => field in action);
  return [
    without(all, 0.15),
    without(
      all.filter((one) => conditions.includes(kindOf(one))),
      0.8,
    ),
    ...kinds.map((kind) => only(kind, disruptive.includes(kind) ? 0.5 / disruptive.length : 0.03)),
    ...kinds.map((kind) => without(kind, 0.6)),
    without(steps.slice(0, half).flat(), 0.45),
    without(steps.slice(half).flat(), 0.35),
    ...steps.map((step) => only(step, 0.6 / steps.length)),
    ...steps.map((step) => without(step, 0.6)),
    ...moments.map((moment) => only(moment, 0.4 / moments.length)),
    ...moments.map((moment) => without(moment, 0.55)),
    // One step may repeat an action many times.
    ...quartersOf(all).map((quarter) => without(quarter, 0.5)),
    ...all.map((one) => without([one], 0.5)),
    ...(hasKill('power') ? [{ parts: ['power' as const], chance: 0.6 }] : []),
    ...(hasKill('graceMs') ? [{ parts: ['grace' as const], chance: 0.6 }] : []),
  ];
}

const quartersOf = (all: readonly KeptAction[]): KeptAction[][] => [
  ...Map.groupBy(all, (_, at) => Math.floor((4 * at) / all.length)).values(),
];

const isSimultaneous = ({ action: a }: KeptAction, { action: b }: KeptAction): boolean =>
  a.kind === b.kind && Math.abs(a.atMs - b.atMs) <= simultaneousMs;

/** The time in which no fault is active, and then parts of the rest. */
function timeRemovals(rest: Rest): Removal[] {
  const { run, removed, momentsMs } = rest;
  const events = [
    ...run.actions(removed).map(({ action }): Range => [action.atMs, action.untilMs]),
    ...momentsMs.map((ms): Range => [ms, ms]),
  ];
  const around = (marginMs: number): Range[] =>
    events.map(([fromMs, untilMs]) => [fromMs - marginMs, untilMs + marginMs]);
  const slices = run.slices(removed);
  const quarters = [0, 1, 2, 3].map((quarter): Range[] => {
    const startOf = (share: number): number => (slices[Math.floor(share * slices.length)] ?? Infinity) * sliceMs;
    return [
      [-Infinity, startOf(quarter / 4) - 1],
      [startOf((quarter + 1) / 4), Infinity],
    ];
  });
  return [
    ...[leadMs, 3 * leadMs].map((marginMs) => ({ parts: outside(around(marginMs), rest), chance: 0.7 })),
    ...(slices.length * sliceMs > maxSpanMs ? quarters : []).map((kept) => ({
      parts: outside(kept, rest),
      chance: 0.4,
    })),
  ];
}

const reliableRate = 0.75;

function clusterRemovals({ run, removed }: Rest): Removal[] {
  const clients = run.clients(removed);
  const clientsFrom = (first: number): Part[] =>
    Array.from({ length: clients - first }, (_, at): Part => `client ${first + at}`);
  const canRemoveNodes =
    run.whole.request.nodes > minNodes && run.firstRemovedNode(removed) === undefined && hasNumberedNodes(run.whole);
  const nodes = Array.from({ length: canRemoveNodes ? minNodes + 1 : 0 }, (_, at): Part => `nodes ${at}`);
  return [
    ...nodes.map((part) => ({ parts: [part], chance: 0.4 })),
    { parts: clientsFrom(Math.ceil(clients / 2)), chance: 0.5, minRate: reliableRate },
    { parts: clientsFrom(Math.ceil(clients / 8)), chance: 0.15, minRate: reliableRate },
  ];
}
