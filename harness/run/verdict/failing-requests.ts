/** Requests that keep failing while no fault explains it make a run suspect. */
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { incidentIn } from '../../store/observations.ts';
import { count } from '../../support/format.ts';
import { nsPerMs, nsPerSecond } from '../../support/time.ts';
import type { Attempts } from '../availability/attempts.ts';
import { Failures } from '../availability/failures.ts';
import { noFault } from '../availability/measure.ts';
import { describeOutage, isEvident, unexplainedNs } from '../availability/outages.ts';
import { type Interval, lengthOf, type Period } from '../availability/periods.ts';
import { type Judged, OperationKind, spanOf } from '../availability/persistent-failures.ts';
import { errorText } from './frequent-errors.ts';
import { lostTimeIn } from './host-load.ts';
import { isOverloaded } from './overload.ts';
import type { RecordedRun } from './recorded-run.ts';
import { starvedShare } from './suspicion.ts';
import { timeoutFlag } from './timeouts.ts';

/** Without a bound, a fault explains an outage of this length: a slow failover, or a slow recovery. */
const explainedNs = 60 * nsPerSecond;
/** A shorter fault may have ended before the failover. The default campaign kills the leader for 30 s. */
const noFailoverNs = 20 * nsPerSecond;

/** A system with a slow failover gets longer faults, which must not make it suspect. */
const orSlowFailover = (ns: number, { run }: RecordedRun): number => Math.max(ns, 2 * (run.failoverMs ?? 0) * nsPerMs);

/** For a larger share of failures, the nodes must have lost enough time. */
const maxShareOfOverload = 1 / 5;

/** `periods` are those of the load. The caller judges the outages of all writes or reads against a bound. */
export function failingRequests(
  recorded: RecordedRun,
  attempts: Attempts,
  periods: readonly Period[],
  isRecovered: boolean,
): CoverageCheck[] {
  const { run, observations, workload } = recorded;
  const { progress, leaseMs = workload.leaseMs ?? 0 } = observations.guarantees;
  // Crash points, applications and Maelstrom nodes have their own conditions.
  if (run.minCounts !== undefined) return [];
  const boundNs = progress?.isDeclared ? progress.withinMs * nsPerMs : undefined;
  const judged: Judged = {
    attempts,
    failures: new Failures(attempts, workload),
    // A failed recovery has its own doubt, which the system may declare.
    periods: periods.filter(({ faults }, at) => isRecovered || at === 0 || faults.length > 0),
    graceNs: boundNs ?? orSlowFailover(explainedNs, recorded),
    limitNs: (boundNs ?? unexplainedNs) + leaseMs * nsPerMs,
    hasBound: boundNs !== undefined,
  };
  const outages = [
    ...(judged.hasBound ? [] : longOutages(recorded, judged)),
    ...(isRecovered ? outageUnderLoad(recorded) : []),
  ];
  // An overload that explains one of them must not hide another.
  const checks = outages.some(({ cause }) => cause !== 'busy') ? outages : [...outages, ...byKind(recorded, judged)];
  const first = checks.find(({ cause }) => cause !== 'busy') ?? checks[0];
  return first === undefined ? [] : [first];
}

function longOutages(recorded: RecordedRun, { attempts, periods, limitNs }: Judged): CoverageCheck[] {
  const nodes = recorded.observations.guarantees.needs.serving.length;
  const served = attempts.kinds.filter(({ hasSucceeded }) => hasSucceeded);
  return periods.flatMap((period, at) =>
    (period.healthy.length === 0 ? [] : served).flatMap((kind) =>
      kind.outagesIn(period, limitNs).flatMap((gap) => {
        const hasFault = period.faults.length > 0;
        const isUnexplained = at === 0 && !hasFault && gap.fromNs >= kind.firstSuccessNs;
        const afterFaultNs = orSlowFailover(hasFault && gap.isOpen ? noFailoverNs : explainedNs, recorded);
        const allowedNs = isUnexplained ? limitNs : afterFaultNs;
        const fault = period.faults.join() || noFault;
        const unsuccessful = kind.unsuccessfulIn(gap).length;
        const outage = { ...gap, kind: kind.name, fault, nodes, healthy: [...period.healthy], unsuccessful };
        if (lengthOf(gap) <= allowedNs || !isEvident(outage)) return [];
        const what = `${describeOutage(outage)} (if that is normal, declare a longer 'progress.within')`;
        return unlessOverloaded(
          { ...condition('available'), ok: false, what },
          gap,
          excessOf(gap, allowedNs),
          recorded,
        );
      }),
    ),
  );
}

/** The system recovered, but only because the run had stopped its load. */
function outageUnderLoad({ observations }: RecordedRun): CoverageCheck[] {
  const what = incidentIn(observations, 'unserved-load')?.what;
  return what === undefined ? [] : [{ ...condition('available'), ok: false, what }];
}

function byKind(recorded: RecordedRun, judged: Judged): CoverageCheck[] {
  const { history, observations, workload } = recorded;
  const { attempts } = judged;
  const listed = [...observations.guarantees.operations, ...(workload.isOwn ? [] : (workload.occasional ?? []))];
  const hasElectionIn = (operations: readonly number[]): boolean => {
    const { fromNs, toNs } = spanOf(operations, attempts);
    return observations.leaders.some(({ atNs }) => atNs > fromNs && atNs <= toNs);
  };
  const all = Array.from({ length: history.length }, (_, op) => op);
  return [...Map.groupBy(all, (op) => attempts.nameOf(op))].flatMap(([f, own]) => {
    // Another condition covers a kind that never succeeded.
    const isMixed = own.some((op) => attempts.isServed(op)) && !own.every((op) => attempts.isServed(op));
    if (!listed.includes(f) || !isMixed) return [];
    const found = new OperationKind(own, judged).persistentFailure;
    if (found === undefined) return [];
    const { where, failed, tried, isOutage } = found;
    const span = spanOf(failed, attempts);
    const error = errorText(history.error(failed.at(-1) ?? 0)).trimEnd();
    const remedy = where.startsWith(' at ') ? "if only the leader serves, set 'onlyLeaderServes'; " : '';
    const what =
      `${count(failed.length)} of ${count(tried)} ${f} operations${where} failed in ${(lengthOf(span) / nsPerSecond).toFixed(1)} s, ` +
      `and no fault explains that; the last error: ${error} (${remedy}if that is normal, add 'allowDoubts: [outage]')`;
    const check: CoverageCheck = {
      ...condition('success-share', f),
      ok: false,
      what,
      cause: 'errors',
      ...timeoutFlag(error),
    };
    if (isOutage) return unlessOverloaded(check, span, excessOf(span, judged.limitNs), recorded);
    // An overload causes outages, timeouts and elections. Other errors are the system's own.
    if (!hasElectionIn(failed) && !failed.some((op) => judged.failures.isTimeout(op)))
      return { ...check, atNs: span.fromNs };
    if (failed.length < maxShareOfOverload * tried && isOverloaded(recorded))
      return { ...check, what: `${what}, but the machine was overloaded`, cause: 'busy', atNs: span.fromNs };
    return unlessOverloaded(check, span, (starvedShare * lengthOf(span) * failed.length) / tried, recorded);
  });
}

const excessOf = (outage: Interval, allowedNs: number): number =>
  Math.min(lengthOf(outage) - allowedNs, starvedShare * lengthOf(outage));

/** An overload explains the failures if the nodes lost at least `excessNs` meanwhile. */
function unlessOverloaded(
  check: CoverageCheck,
  span: Interval,
  excessNs: number,
  recorded: RecordedRun,
): CoverageCheck {
  const { host } = recorded.observations;
  const lost = host && lostTimeIn(host, span, recorded.run.nodes);
  if (lost === undefined || lost.ms === 0 || lost.ms * nsPerMs < excessNs) return { ...check, atNs: span.fromNs };
  const what = `${check.what}, but ${lost.cause} for ${(lost.ms / 1000).toFixed(2)} s of that time`;
  return { ...check, what, cause: 'busy', atNs: span.fromNs };
}
