import { maxBackwardStepNs } from './clamp.ts';
import type { Columns } from './columns.ts';
import { HistoryBuilder } from './history-builder.ts';
import { FAILED, NEVER, OK } from './outcome-codes.ts';
import { eventsPerCheckpoint, type PairingOptions } from './pairing-options.ts';
import { NO_OPERATION, timeline, timesOf } from './timeline.ts';

/**
 * Reorders the events by timestamp. On ties, invocations come first, so that the operations count as concurrent. The
 * exception is one client per timestamp whose program order is preserved.
 *
 * Returns `undefined` if a client's event order contradicts its timestamps: the clock jumped, so the times imply no
 * order.
 */
export function sortByTime(history: Columns, { checkpoint }: PairingOptions = {}): Columns | undefined {
  const { length, rare, names, keys, values, givenUp, named } = history;
  const moments = timeline(history);
  const abandoned = new Map(Array.from(givenUp.at, (at, row) => [at, givenUp.op[row]!]));
  const processAt = (at: number): number | undefined => {
    const moment = moments[at]!;
    const op = moment === NO_OPERATION ? abandoned.get(at) : moment < 0 ? ~moment : moment;
    return op === undefined ? undefined : history.process[op];
  };
  const times = timesOf(history, moments);
  if (!clampPerProcess(times, processAt)) return undefined;
  const isInvocation = (at: number): boolean => moments[at]! >= 0 && moments[at] !== NO_OPERATION;
  const order = Int32Array.from(times.keys()).sort((a, b) => times[a]! - times[b]! || a - b);
  for (let start = 0, end = 0; start < order.length; start = end) {
    while (end < order.length && times[order[end]!] === times[order[start]!]) end++;
    if (end > start + 1) order.set(breakTies(order.subarray(start, end), isInvocation, processAt), start);
  }
  const notes = new Map(named.map((note) => [note.position, note]));
  const originNs = Math.min(0, times[order[0]!] ?? 0);
  const builder = new HistoryBuilder(length, { names, keys, values, labels: rare.labels, clients: rare.clients });
  const moved = new Int32Array(length);
  let done = 0;
  for (const at of order) {
    if (done++ % eventsPerCheckpoint === 0) checkpoint?.();
    const moment = moments[at]!;
    const ns = times[at]! - originNs;
    if (isInvocation(at)) {
      const { process, f, key, input } = history;
      moved[moment] = builder.open(
        process[moment]!,
        f[moment]!,
        key[moment]!,
        input[moment]!,
        history.index(moment),
        ns,
      );
      builder.mark(moved[moment]!, rare.nodes.get(moment), rare.phases.get(moment), rare.errors.get(moment));
    } else if (moment < 0) {
      const op = ~moment;
      builder.close(moved[op]!, history.outcome[op] === OK ? OK : FAILED, ns);
      builder.answer(moved[op]!, history.output[op]!, history.result[op]!);
    } else if (abandoned.has(at)) builder.giveUp(moved[abandoned.get(at)!]!, ns);
    else builder.note({ ...notes.get(at)!, time: ns });
  }
  return builder.build(true);
}

/** Clamps small backward steps in each process's timestamps. Returns false if a step exceeds the tolerance. */
function clampPerProcess(times: Float64Array, processAt: (at: number) => number | undefined): boolean {
  const latest = new Map<number, number>();
  for (let at = 0; at < times.length; at++) {
    const process = processAt(at);
    if (process === undefined) continue;
    const before = latest.get(process) ?? Number.NEGATIVE_INFINITY;
    if (times[at]! < before - maxBackwardStepNs) return false;
    times[at] = Math.max(times[at]!, before);
    latest.set(process, times[at]!);
  }
  return true;
}

/**
 * Orders events with equal timestamps: invocations, then the events of one process that completes an operation and
 * invokes the next, then the rest.
 */
function breakTies(
  events: Int32Array,
  isInvocation: (at: number) => boolean,
  processAt: (at: number) => number | undefined,
): Int32Array {
  const completed = new Set<number>();
  const nextInvocation = events.find((at) => {
    const process = processAt(at);
    if (process === undefined) return false;
    if (isInvocation(at)) return completed.has(process);
    completed.add(process);
    return false;
  });
  const kept = nextInvocation === undefined ? undefined : processAt(nextInvocation);
  const rank = (at: number): number => (kept !== undefined && processAt(at) === kept ? 1 : isInvocation(at) ? 0 : 2);
  return events.toSorted((a, b) => rank(a) - rank(b) || a - b);
}

/**
 * True if the file concatenates the logs of different clients: the parts share no process, and time, if recorded,
 * restarts between them.
 */
export function isConcatenated({
  process,
  invokedAt,
  completedAt,
  invokedNs,
  completedNs,
  timed,
  length,
}: Columns): boolean {
  const last = new Map<number, number>();
  for (let op = 0; op < length; op++) {
    const end = completedAt[op] === NEVER ? invokedAt[op]! : completedAt[op]!;
    last.set(process[op]!, Math.max(last.get(process[op]!) ?? 0, end));
  }
  let until = last.get(process[0]!) ?? 0;
  let latestNs = Number.NEGATIVE_INFINITY;
  for (let op = 0; op < length; op++) {
    if (invokedAt[op]! > until && (!timed || invokedNs[op]! < latestNs)) return true;
    until = Math.max(until, last.get(process[op]!)!);
    latestNs = Math.max(latestNs, completedAt[op] === NEVER ? invokedNs[op]! : completedNs[op]!);
  }
  return false;
}

/** True if each operation was logged on completion, with its invocation and completion together. */
export function isLoggedOnCompletion({ invokedAt, completedAt, invokedNs, completedNs, length }: Columns): boolean {
  let until = -1;
  let lastInvokedNs = Number.NEGATIVE_INFINITY;
  let lastCompletedNs = Number.NEGATIVE_INFINITY;
  let invocationsAscend = true;
  let completionsAscend = true;
  for (let op = 0; op < length; op++) {
    if (invokedAt[op]! < until) return false;
    invocationsAscend &&= invokedNs[op]! >= lastInvokedNs;
    lastInvokedNs = invokedNs[op]!;
    if (completedAt[op] === NEVER) continue;
    until = completedAt[op]!;
    completionsAscend &&= completedNs[op]! >= lastCompletedNs;
    lastCompletedNs = completedNs[op]!;
  }
  return invocationsAscend || completionsAscend;
}
