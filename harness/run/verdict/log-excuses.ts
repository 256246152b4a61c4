/** Decides whether a fault excuses a line that matches `logErrors`. See "Excuses" in docs/reference/progress-rules.md. */
import type { ExitUnderFault, LogMatch } from '../../store/observations.ts';
import { diskFailure } from '../../support/disk-errors.ts';
import { nsPerMs } from '../../support/time.ts';
import type { Interval } from '../availability/periods.ts';
import { type JudgedExit, previousExitNs } from './exit-excuses.ts';
import { actionsOn, logDelayNs, type RecordedRun } from './recorded-run.ts';
import { firstServiceNs } from './service.ts';

type Stop = Pick<ExitUnderFault, 'node' | 'atNs' | 'logTail' | 'child'>;

/** Log files are sampled, so the last lines of a process usually arrive within this time after its exit. */
const samplingNs = 100 * nsPerMs;

/** Returns a function that gives the excuse of a match, if it has one. */
export function logExcuses(run: RecordedRun, exits: readonly JudgedExit[]): (match: LogMatch) => string | undefined {
  const nodes = new Set(run.observations.logs?.matches.map(({ node }) => node));
  const failuresByNode = new Map(Array.from(nodes, (node) => [node, diskFailuresOf(run, node)]));
  const delayNs = logDelayNs(run.observations);
  return (match) => {
    const { node, atNs, count, line, lastNs = count === 1 ? atNs : Infinity } = match;
    const failures = failuresByNode.get(node) ?? [];
    const times = [atNs, lastNs];
    const namesDisk = match.namesDiskError ?? diskFailure.test(line);
    if (namesDisk && times.every((ns) => failures.some((failure) => includes(failure, ns, delayNs))))
      return 'it names an injected disk error';
    const stops = stopsOf(run, exits, node, failures);
    if (times.every((ns) => stops.some((stop) => leadsTo(stop, match, ns, failures, run))))
      return 'the node then stopped because of its disk';
    return undefined;
  };
}

const includes = ({ fromNs, toNs }: Interval, ns: number, delayNs = 0): boolean => fromNs <= ns && ns < toNs + delayNs;

/** Each lasts from the start of a fault until the node has served after its end. */
const diskFailuresOf = (run: RecordedRun, node: string): Interval[] =>
  actionsOn(run, node, ['fill-disk', 'fail-disk']).map(({ fromNs, toNs }) => ({
    fromNs,
    toNs: firstServiceNs(run, node, { fromNs: toNs, toNs: Infinity }) ?? Infinity,
  }));

/** A change of membership is a normal operation, and excuses no line. */
function stopsOf(run: RecordedRun, exits: readonly JudgedExit[], node: string, failures: readonly Interval[]): Stop[] {
  const withoutCause = (run.observations.exitsWithoutCause ?? [])
    .filter((exit) => exit.node === node && failures.some((failure) => includes(failure, exit.atNs)))
    .map((exit) => ({ ...exit, logTail: '' }));
  const excused = exits
    .filter((exit) => exit.node === node && exit.outcome !== 'crash')
    .filter(({ faults }) => faults.some(({ kind }) => ['disk', 'healed-disk', 'damaged-files'].includes(kind)));
  return [...excused, ...withoutCause];
}

/** Whether the line that arrived at `ns` came from the process that stopped, under its fault, with no recovery between. */
function leadsTo(stop: Stop, match: LogMatch, ns: number, failures: readonly Interval[], run: RecordedRun): boolean {
  const { observations } = run;
  const bornNs = previousExitNs(stop, run);
  const isDelayed =
    stop.logTail.includes(match.line.replace(/…$/, '')) && match.atNs <= stop.atNs + logDelayNs(observations);
  const endNs = Math.ceil(isDelayed ? Math.max(stop.atNs, match.atNs) : stop.atNs);
  if (ns <= bornNs || ns > endNs + (observations.isVirtualTime ? 0 : samplingNs)) return false;
  const own = failures.filter(({ fromNs }) => fromNs > bornNs && fromNs <= stop.atNs);
  const fatal = own.find((failure) => includes(failure, stop.atNs));
  if (fatal !== undefined) return ns >= fatal.fromNs;
  return firstServiceNs(run, stop.node, { fromNs: ns, toNs: stop.atNs }) === undefined;
}
