/**
 * The situations that the steps of a walk reached. Each describes the elections, the service or a log event, with the
 * faults that were active: "one election, of a restarted node, under kill+partition". One signature of all three would
 * have too many values to saturate. They guide a search, and no verdict depends on them.
 */
import { type History, OK, UNKNOWN } from '../../../checkers/history/history.ts';
import type { Action } from '../../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { slowDown } from '../../../nemesis/walk/episodes.ts';
import type { NodeSighting, Observations, StatusSample } from '../../store/observations.ts';
import { leaderChangesIn } from '../availability/measure.ts';
import type { Interval } from '../availability/periods.ts';

export interface WalkRecord {
  readonly history: History;
  readonly actions: readonly (Action & Interval)[];
  readonly observations: Pick<Observations, 'leaders' | 'processes' | 'statuses' | 'inspected' | 'logs'>;
  readonly loadEndNs: number;
}

/** From the first action of a step until that of the next, so the last step of an episode includes the recovery. */
interface StepSpan extends Interval {
  readonly name: string;
  /** When the previous step began. What has happened to a node since then may still matter. */
  readonly recentNs: number;
}

/** Faults that last for whole episodes, or have their own schedule, would multiply the situations by chance alone. */
const faultClasses: Readonly<Record<string, string>> = {
  partition: 'partition',
  kill: 'kill',
  power: 'kill',
  'graceful-restart': 'graceful-restart',
  pause: 'pause',
  disk: 'disk',
  'data-loss': 'disk',
  membership: 'membership',
  admin: 'admin',
};

/** In applied entries. A smaller lag is usual in a healthy cluster. */
const minLag = 20;
const farLag = 200;

/** By the name of the step. */
export function situationsByStep(record: WalkRecord): Map<string, Set<string>> {
  const { history, actions, observations } = record;
  const lags = lagsIn(observations.inspected ?? observations.statuses);
  const situations = new Map<string, Set<string>>();
  for (const span of spansOf(record)) {
    const faults = faultsIn(span, actions);
    if (span.name === slowDown || faults.length === 0) continue;
    const elections = electionsIn(span, observations, lags);
    const service = [
      ...serviceIn(span, history),
      ...lagIn(span, lags),
      ...(elections.length > 0 ? ['a new leader'] : []),
    ];
    const seen = [elections, service, ...logEventsIn(span, observations).map((event) => [event])];
    const own = situations.get(span.name) ?? new Set();
    for (const parts of seen) if (parts.length > 0) own.add([...parts, `under ${faults.join('+')}`].join(', '));
    situations.set(span.name, own);
  }
  return situations;
}

const isIn = ({ fromNs, toNs }: Interval, atNs: number): boolean => atNs >= fromNs && atNs < toNs;

function spansOf({ actions, loadEndNs }: WalkRecord): StepSpan[] {
  const starts = new Map<number, { readonly name: string; readonly fromNs: number }>();
  for (const { step, fromNs } of actions.toSorted((a, b) => a.fromNs - b.fromNs))
    if (step !== undefined && !starts.has(step.number)) starts.set(step.number, { name: step.name, fromNs });
  return [...starts.values()].map((start, at, all) => ({
    ...start,
    toNs: all[at + 1]?.fromNs ?? loadEndNs,
    recentNs: (all[at - 1] ?? start).fromNs,
  }));
}

function faultsIn({ fromNs, toNs }: Interval, actions: WalkRecord['actions']): string[] {
  const active = actions.filter((one) => one.step !== undefined && one.fromNs < toNs && one.toNs >= fromNs);
  return [...new Set(active.flatMap((action) => faultClasses[basicFaultOf(action)] ?? []))].sort();
}

function electionsIn(
  span: StepSpan,
  { leaders, processes }: WalkRecord['observations'],
  lags: readonly Lag[],
): string[] {
  const elected = leaderChangesIn(leaders).filter(({ atNs }) => isIn(span, atNs));
  if (elected.length === 0) return [];
  const hadLed = ({ node, group }: NodeSighting): boolean =>
    leaders.findLast((one) => one.group === group && one.atNs < span.fromNs)?.node === node;
  const follows = (events: readonly Pick<NodeSighting, 'node' | 'atNs'>[]): boolean =>
    elected.some(({ node, atNs: toNs }) =>
      events.some((event) => event.node === node && isIn({ fromNs: span.recentNs, toNs }, event.atNs)),
    );
  return [
    elected.length === 1 ? 'one election' : 'several elections',
    ...(elected.some(hadLed) ? ['of the old leader'] : []),
    ...(follows(processes.filter(({ event }) => event === 'start')) ? ['of a restarted node'] : []),
    ...(follows(lags) ? ['of a lagging node'] : []),
  ];
}

interface Lag {
  readonly node: string;
  readonly atNs: number;
  readonly entries: number;
}

/** Compares each status, when it was last seen, with the highest index that its group had reported by then. */
function lagsIn(statuses: readonly StatusSample[]): Lag[] {
  const reports = statuses
    .flatMap(({ node, group, applied, fromNs, toNs }) =>
      applied === undefined ? [] : [fromNs, toNs].map((atNs) => ({ node, group, applied, atNs })),
    )
    .sort((a, b) => a.atNs - b.atNs);
  const highest = new Map<string | undefined, number>();
  return reports.flatMap(({ node, group, applied, atNs }) => {
    const entries = (highest.get(group) ?? 0) - applied;
    if (entries < 0) highest.set(group, applied);
    return entries < minLag ? [] : { node, atNs, entries };
  });
}

function lagIn(span: Interval, lags: readonly Lag[]): string[] {
  const own = lags.filter(({ atNs }) => isIn(span, atNs));
  if (own.length === 0) return [];
  return [own.some(({ entries }) => entries >= farLag) ? 'a replica far behind' : 'a replica behind'];
}

function serviceIn({ fromNs, toNs }: Interval, history: History): string[] {
  const first = firstInvokedFrom(fromNs, history);
  const end = firstInvokedFrom(toNs, history);
  if (first === end) return [];
  const outcomes = history.outcome.subarray(first, end);
  const served = history.completedNs.subarray(first, end).filter((ns, at) => outcomes[at] === OK && ns < toNs);
  return [
    served.length < outcomes.length / 2 ? 'an outage' : 'service',
    ...(outcomes.includes(UNKNOWN) ? ['unknown outcomes'] : []),
  ];
}

function firstInvokedFrom(ns: number, { invokedNs, length }: History): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((invokedNs[middle] ?? Infinity) < ns) low = middle + 1;
    else high = middle;
  }
  return low;
}

const logEventsIn = (span: Interval, { logs }: WalkRecord['observations']): string[] =>
  Object.entries(logs?.eventsNs ?? {})
    .filter(([, times]) => times.some((atNs) => isIn(span, atNs)))
    .map(([name]) => name);
