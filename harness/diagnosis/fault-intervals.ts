/**
 * On real processes, the links of one partition or the victims of one kill are hit milliseconds apart. This module joins
 * such actions into one interval without moving any time, so that a statement about an interval is exactly true.
 */

import { type Action, type ActionOf, type DirectedLink, linkName } from '../../nemesis/actions/action.ts';
import { defined } from '../support/defined.ts';

/** Actions of one kind that started and ended together. Times are milliseconds of the schedule. */
export interface FaultInterval {
  readonly actions: readonly Action[];
  /** When the first action started. */
  readonly firstMs: number;
  /** All of them were in effect from `fromMs` to `toMs`. */
  readonly fromMs: number;
  readonly toMs: number;
  /** When the last action ended. */
  readonly lastMs: number;
}

/** Actions this close count as simultaneous. Slower ones are reported step by step, which is longer but still true. */
export const simultaneousMs = 50;

/** Joins actions other than cuts. All must be of one fault. */
export function intervalsOf(actions: readonly Action[]): FaultInterval[] {
  return [...Map.groupBy(actions, settingsOf).values()].flatMap((alike) => {
    const groups: Action[][] = [];
    for (const action of alike.toSorted((a, b) => a.atMs - b.atMs)) {
      const group = groups.findLast((group) => group.every((other) => belongTogether(other, action)));
      if (group === undefined) groups.push([action]);
      else group.push(action);
    }
    return groups.map(intervalOf);
  });
}

/** The fields that a sentence about several victims takes from the first action. */
function settingsOf(action: Action): string {
  const ignored = ['atMs', 'untilMs', 'node', 'client', 'links', 'byMs', ...(isInstant(action) ? ['share'] : [])];
  return JSON.stringify([isInstant(action), Object.entries(action).filter(([name]) => !ignored.includes(name))]);
}

export const isInstant = ({ atMs, untilMs }: Action): boolean => atMs === untilMs;

/** `earlier` must not start after `later`. */
function belongTogether(earlier: Action, later: Action): boolean {
  if (Math.abs(earlier.untilMs - later.untilMs) > simultaneousMs) return false;
  if (isInstant(later)) return true;
  // One clock fault steps a clock repeatedly.
  return later.atMs < earlier.untilMs && (later.kind === 'step-clock' || later.atMs - earlier.atMs <= simultaneousMs);
}

function intervalOf(actions: readonly Action[]): FaultInterval {
  const firstOfEach = actions.filter(
    (action, at) => action.kind !== 'step-clock' || actions.findIndex((other) => isSameNode(other, action)) === at,
  );
  const ends = actions.map(({ untilMs }) => untilMs);
  const fromMs = defined(firstOfEach.at(-1), 'an interval has an action').atMs;
  return {
    actions,
    firstMs: defined(actions[0], 'an interval has an action').atMs,
    fromMs,
    toMs: Math.max(fromMs, Math.min(...ends)),
    lastMs: Math.max(...ends),
  };
}

const isSameNode = (a: Action, b: Action): boolean => 'node' in a && 'node' in b && a.node === b.node;

type Cut = ActionOf<'cut'>;

/** One interval for each set of links that were cut at a time. The brief steps towards a set and away from it belong to it. */
export function intervalsOfCuts(cuts: readonly Cut[]): FaultInterval[] {
  const periods = periodsOf(cuts);
  const isStep = (at: number, towards: number): boolean => {
    const step = periods[at];
    const other = periods[towards];
    if (step === undefined || other === undefined || step.untilMs - step.atMs > simultaneousMs) return false;
    const isAdjacent = step.untilMs === other.atMs || step.atMs === other.untilMs;
    const links = new Set(other.links.map(linkName));
    return isAdjacent && step.links.length < links.size && step.links.every((link) => links.has(linkName(link)));
  };
  return periods.flatMap((period, at) => {
    if (isStep(at, at - 1) || isStep(at, at + 1)) return [];
    let first = at;
    let last = at;
    while (isStep(first - 1, first) && !isStep(first - 1, first - 2)) first--;
    while (isStep(last + 1, last)) last++;
    const { atMs: fromMs, untilMs: toMs } = period;
    return [
      {
        actions: [period],
        firstMs: defined(periods[first], 'the period exists').atMs,
        fromMs,
        toMs,
        lastMs: defined(periods[last], 'the period exists').untilMs,
      },
    ];
  });
}

function periodsOf(cuts: readonly Cut[]): Cut[] {
  const times = [...new Set(cuts.flatMap(({ atMs, untilMs }) => [atMs, untilMs]))].sort((a, b) => a - b);
  const periods = times.slice(1).map((untilMs, index): Cut => {
    const atMs = defined(times[index], 'the time exists');
    const active = cuts.filter((cut) => cut.atMs <= atMs && cut.untilMs >= untilMs);
    const step = active.findLast((cut) => cut.step !== undefined)?.step;
    const fault = active.at(-1)?.fault;
    const links = distinct(active.flatMap((cut) => cut.links));
    return { kind: 'cut', links, atMs, untilMs, ...(fault !== undefined && { fault }), ...(step && { step }) };
  });
  return periods.filter(({ links }) => links.length > 0);
}

const distinct = (links: readonly DirectedLink[]): DirectedLink[] => [
  ...new Map(links.map((link) => [linkName(link), link])).values(),
];
