import type { Span } from '../../../nemesis/actions/action.ts';
import { asBasicFault } from '../../../nemesis/actions/basic-fault.ts';
import { progressTestFault } from '../../../nemesis/minority.ts';
import { defined } from '../../support/defined.ts';
import { durationMs } from '../../support/units.ts';
import type { Leadership, Schedule } from './schedule.ts';

/** The duration of the load. */
export const limitMs = ({ request }: Schedule): number => durationMs(request.timeLimit, 'timeLimit');

/** The distinct times of all events, ascending. */
export function timesOf(schedule: Schedule): number[] {
  const times = [limitMs(schedule), schedule.endedMs, ...schedule.operations.map(({ atMs }) => atMs)];
  for (const { atMs, untilMs } of schedule.actions) times.push(atMs, untilMs);
  return [...new Set(times)].sort((a, b) => a - b);
}

export function mapTimes(schedule: Schedule, move: (ms: number) => number): Schedule {
  const { request, endedMs, leaders, elections, actions, operations } = schedule;
  const all = <Lasting extends Span>(some: readonly Lasting[]): Lasting[] =>
    some.map((one) => ({ ...one, atMs: move(one.atMs), untilMs: move(one.untilMs) }));
  return {
    ...schedule,
    request: { ...request, timeLimit: `${Math.max(1, move(limitMs(schedule)))}ms` },
    endedMs: move(endedMs),
    leaders: all(leaders),
    ...(elections && { elections: all(elections) }),
    actions: all(actions),
    operations: operations
      .map((operation) => ({ ...operation, atMs: move(operation.atMs) }))
      .sort((a, b) => a.atMs - b.atMs),
  };
}

/** Removes a time range, with the operations in it and the actions that both start and end in it. */
export function cutOut(schedule: Schedule, fromMs: number, toMs: number): Schedule {
  const until = Math.min(toMs, limitMs(schedule));
  const inside = (ms: number): boolean => ms >= fromMs && ms < until;
  const rest = {
    ...schedule,
    leaders: fromMs > 0 ? schedule.leaders : leadersFrom(until, schedule.leaders),
    ...(schedule.elections && { elections: schedule.elections.filter(({ untilMs }) => !inside(untilMs)) }),
    actions: schedule.actions.filter(({ atMs, untilMs }) => !(inside(atMs) && inside(untilMs))),
    operations: schedule.operations.filter(({ atMs }) => !inside(atMs)),
  };
  return mapTimes(rest, (ms) => toNanosecond(ms < fromMs ? ms : Math.max(fromMs, ms - (until - fromMs))));
}

/** Keeps only a time range. */
export function between(schedule: Schedule, fromMs: number, untilMs: number): Schedule {
  const actions = schedule.actions.filter(({ atMs }) => atMs < untilMs);
  const endedMs = Math.min(schedule.endedMs, untilMs);
  const endMs = limitMs(schedule);
  const head = untilMs < endMs ? cutOut({ ...schedule, actions, endedMs }, untilMs, endMs) : schedule;
  return fromMs > 0 ? cutOut(head, 0, fromMs) : head;
}

/** Drops the progress test, and treats its actions and operations as part of the ordinary load. */
export function withoutProgressTest(schedule: Schedule): Schedule {
  const endMs = Math.floor(defined(timesOf(schedule).at(-1), 'a schedule has an end')) + 1;
  return {
    ...schedule,
    actions: schedule.actions.map((action) => (action.fault === progressTestFault ? asBasicFault(action) : action)),
    progressTest: false,
    endedMs: endMs,
    request: { ...schedule.request, timeLimit: `${endMs}ms` },
  };
}

/** Ends the load shortly after a time. Undefined if it has ended by then. */
export function endingAt(schedule: Schedule, ms: number): Schedule | undefined {
  const load = withoutProgressTest(schedule);
  const endMs = Math.max(0, Math.ceil(ms)) + paceMs;
  return endMs < limitMs(load) ? cutOut(load, endMs, limitMs(load)) : undefined;
}

/** Makes the next observed leader the initial one, because the following actions targeted it. */
function leadersFrom(ms: number, leaders: readonly Leadership[]): readonly Leadership[] {
  const later = leaders.filter(({ untilMs }) => untilMs >= ms);
  return later.length > 0 ? later : leaders.slice(-1);
}

/** A pause that is easy to read and that real processes can keep up with. */
const paceMs = 100;
/** Slack before the end of the load, because real processes may run late. */
const finalPauseMs = 1000;

/** Halves the pause before each selected time, if it is long. */
export const shorterPauses = (schedule: Schedule, from: number, count: number): Schedule | undefined =>
  mapPauses(schedule, (ms, at) => (at >= from && at < from + count && ms >= 2 * paceMs ? ms / 2 : ms));

/** Rounds the pause before each selected time to tenths of a second, with a longer one before the end. */
export const evenPauses = (schedule: Schedule, from: number, count: number): Schedule | undefined =>
  mapPauses(schedule, (ms, at, all) => {
    if (at < from || at >= from + count) return ms;
    const minMs = at === 0 ? 0 : at === all - 1 ? finalPauseMs : paceMs;
    return Math.max(minMs, Math.round(ms / paceMs) * paceMs);
  });

/** Rounds the selected times to a grid. */
export function rounded(schedule: Schedule, from: number, count: number, gridMs: number): Schedule | undefined {
  const some = new Set(timesOf(schedule).slice(from, from + count));
  const round = (ms: number): number => (some.has(ms) ? Math.round(ms / gridMs) * gridMs : ms);
  return [...some].every((ms) => round(ms) === ms) ? undefined : mapTimes(schedule, round);
}

/** Maps the pause before each event time; undefined if nothing changes. */
function mapPauses(schedule: Schedule, pause: (ms: number, at: number, all: number) => number): Schedule | undefined {
  const times = timesOf(schedule);
  const later = new Map<number, number>();
  let nowMs = 0;
  times.forEach((ms, at) => {
    nowMs = toNanosecond(nowMs + pause(ms - (times[at - 1] ?? 0), at, times.length));
    later.set(ms, nowMs);
  });
  if (times.every((ms) => later.get(ms) === ms)) return undefined;
  // No time is cut out after this, so only the first leader matters.
  const leaders = schedule.leaders.slice(0, 1).map(({ node }) => ({ node, atMs: 0, untilMs: 0 }));
  const { elections: _, ...rest } = schedule;
  return mapTimes({ ...rest, leaders }, (ms) => later.get(ms) ?? 0);
}

const toNanosecond = (ms: number): number => Math.round(ms * 1e6) / 1e6;
