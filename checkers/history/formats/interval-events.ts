import { isNemesis, MAX_EVENT_NUMBER } from '../event.ts';
import type { HistoryEvent, Value } from '../operation.ts';
import type { EventSink } from './jsonl.ts';

/** Nanoseconds since an arbitrary epoch; a bigint if a double would not be exact. */
export type Time = number | bigint;

/** An operation that a file records as a whole, with its start and end. */
export interface Interval {
  /** `undefined` if the file does not name the client. */
  readonly client: number | string | undefined;
  readonly from: Time;
  /** `undefined` if the operation never ended. */
  readonly to: Time | undefined;
  readonly line: number;
  readonly call: Pick<HistoryEvent, 'f' | 'key' | 'value' | 'node' | 'phase'>;
  readonly completion: Completion;
}

export type Completion = { readonly type: 'ok' | 'fail' | 'info' } & Pick<
  HistoryEvent,
  'value' | 'result' | 'error' | 'unreadFields'
>;

/** Orders the events of one instant: invocations first, so that operations that touch are concurrent. */
const rank = { invocation: 0, ownCompletion: 1, ownInvocation: 2, completion: 3 } as const;

interface Endpoint {
  readonly interval: Interval;
  readonly at: number;
  readonly isEnd: boolean;
  rank: number;
}

export const compareTimes = (a: Time, b: Time): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Emits the events of the intervals in time order, relative to the earliest start. Operations that touch are
 * concurrent, except those of one client in `sequential`. After an indeterminate operation, a client continues as a new
 * process.
 *
 * @returns the operations that started while their client had another one pending; each was given its own process
 */
export function emitIntervals(
  intervals: readonly Interval[],
  sink: EventSink,
  sequential: ReadonlySet<Interval['client']> = new Set(),
): readonly Interval[] {
  const endpoints = endpointsOf(intervals);
  if (sequential.size > 0) keepClientOrder(endpoints, sequential);
  const overlapping: Interval[] = [];
  const open = new Map<Interval, number | string>();
  const busy = new Set<number | string>();
  const successors = new Map<Interval['client'], number>();
  const retired = new Set<Interval['client']>();
  let spare = intervals.reduce((max, { client }) => (typeof client === 'number' ? Math.max(max, client) : max), -1) + 1;
  for (const { interval, at: time, isEnd } of endpoints) {
    const { call, completion, client, line } = interval;
    if (client !== undefined && isNemesis(client)) {
      sink.take({ process: client, type: 'info', time, ...call }, line);
    } else if (isEnd) {
      const process = open.get(interval)!;
      const { value: _, ...common } = call;
      open.delete(interval);
      busy.delete(process);
      if (completion.type === 'info' && process === (successors.get(client) ?? client)) retired.add(client);
      sink.take({ process, time, ...common, ...completion }, line);
    } else {
      if (retired.delete(client)) successors.set(client, spare++);
      const own = successors.get(client) ?? client;
      const process = own === undefined || busy.has(own) ? spare++ : own;
      if (own !== undefined && process !== own) overlapping.push(interval);
      if (interval.to !== undefined) {
        busy.add(process);
        open.set(interval, process);
      } else if (process === own) retired.add(client);
      sink.take({ process, type: 'invoke', time, ...call }, line);
    }
  }
  return overlapping;
}

/** Warns that `emitIntervals` took operations out of their client's session. */
export function warnOfOverlaps([first, ...others]: readonly Interval[], sink: EventSink): void {
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` (and ${others.length} more like it)`;
  sink.warn({
    line: first.line,
    what: `this operation of client ${first.client} does not start after the end of its previous one${more}`,
    right: 'the two count as concurrent operations of different processes',
  });
}

/** The smallest step between two units of time is a factor of 1000. */
const minUnitRatio = 500;

/**
 * Warns if the ends seem to have a finer unit than the starts, which makes all operations overlap and so hides
 * violations. The opposite mistake puts ends before their starts, which is an error.
 */
export function warnOfUnits(intervals: readonly Interval[], sink: EventSink): void {
  const ended = intervals.filter(({ from, to }) => to !== undefined && from > 0);
  const stretched = ended.filter(({ from, to }) => Number(to) >= minUnitRatio * Number(from));
  if (stretched.length < 2 || 2 * stretched.length <= ended.length) return;
  const { line, from, to } = stretched[0]!;
  sink.warn({
    line,
    what: `most end times are hundreds of times their start times (here ${from} and ${to}), so the operations overlap`,
    right: 'starts and ends must have the same unit and origin',
  });
}

function endpointsOf(intervals: readonly Interval[]): Endpoint[] {
  const first = intervals.reduce<Time>((min, { from }) => (from < min ? from : min), intervals[0]?.from ?? 0);
  const isExact = intervals.every(({ from, to = 0 }) => typeof from === 'number' && typeof to === 'number');
  const whole = (time: Time): bigint => (typeof time === 'bigint' ? time : BigInt(Math.round(time)));
  const since = (time: Time): number => (isExact ? Number(time) - Number(first) : Number(whole(time) - whole(first)));
  const endpoints: Endpoint[] = [];
  for (const interval of intervals) {
    endpoints.push({ interval, at: since(interval.from), isEnd: false, rank: rank.invocation });
    if (interval.to !== undefined)
      endpoints.push({ interval, at: since(interval.to), isEnd: true, rank: rank.completion });
  }
  return endpoints.sort(inOrder);
}

const inOrder = (a: Endpoint, b: Endpoint): number => a.at - b.at || a.rank - b.rank;

/**
 * Where a client ends one operation and starts the next in the same instant, puts the end first. A sequence of events can
 * express that for only one client per instant without also ordering the operations of different clients.
 */
function keepClientOrder(endpoints: Endpoint[], sequential: ReadonlySet<Interval['client']>): void {
  let starts = new Map<Interval['client'], Endpoint>();
  let instant = Number.NaN;
  for (const endpoint of endpoints) {
    if (endpoint.at !== instant && starts.size > 0) starts = new Map();
    instant = endpoint.at;
    const { client, from, to } = endpoint.interval;
    const hasDuration = to === undefined || from < to;
    if (!endpoint.isEnd) {
      if (hasDuration && sequential.has(client)) starts.set(client, endpoint);
      continue;
    }
    const next = starts.get(client);
    if (next === undefined || !hasDuration) continue;
    endpoint.rank = rank.ownCompletion;
    next.rank = rank.ownInvocation;
    starts.clear();
  }
  endpoints.sort(inOrder);
}

/** The clients whose operations never overlap, although they may touch. */
export function sequentialClients(intervals: readonly Interval[]): Set<Interval['client']> {
  const ends = new Map<Interval['client'], Time>();
  const clients = new Set(intervals.map(({ client }) => client));
  clients.delete(undefined);
  const sorted = intervals.toSorted(
    (a, b) => compareTimes(a.from, b.from) || compareTimes(a.to ?? a.from, b.to ?? b.from),
  );
  for (const { client, from, to } of sorted) {
    if (from < (ends.get(client) ?? from)) clients.delete(client);
    ends.set(client, to ?? from);
  }
  return clients;
}

/** Large ids are treated as names, which leaves numbers free for additional processes. */
export function clientOf(id: Value): Interval['client'] {
  if (id === null || id === '') return undefined;
  if (typeof id === 'number' && Number.isInteger(id) && id >= 0 && id <= MAX_EVENT_NUMBER / 2) return id;
  return typeof id === 'string' ? id : JSON.stringify(id);
}
