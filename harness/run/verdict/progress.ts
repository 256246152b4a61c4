/** Checks a run against the system's progress bound. */

import type { Checker } from '../../../checkers/checker.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import type { Availability } from '../../store/availability.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { incidentIn, type NodeSighting, nodeByOperation, type Observations } from '../../store/observations.ts';
import type { FaultWindow } from '../../store/schedule/fault-windows.ts';
import { setting } from '../../support/settings.ts';
import { nsPerMs } from '../../support/time.ts';
import { Attempts } from '../availability/attempts.ts';
import { availabilityByFault, joined, leaderChangesIn, toMs } from '../availability/measure.ts';
import { type MissedBound, missedBounds } from '../availability/missed-bounds.ts';
import { failoverSeconds, groupsIn, type Requirement } from '../availability/needs.ts';
import { describeOutage } from '../availability/outages.ts';
import { type Interval, lengthOf, type Period, type PeriodInput, periodsOf } from '../availability/periods.ts';
import { type ProgressFailure, stalled } from '../drivers/progress-test.ts';
import { boundAfterLoad } from './bound-after-load.ts';
import { countOk } from './coverage.ts';
import { crashesIn, infrastructureErrorIn } from './crashes.ts';
import { failingRequests } from './failing-requests.ts';
import { overlongLease, stuckLock } from './leases.ts';
import { hasActionIn, phaseOf, type RecordedRun, requestTimeoutOf, whyNotRecovered } from './recorded-run.ts';
import { divergenceIn } from './replicas.ts';
import { type StillFailing, stillFailingIn } from './resumed-load.ts';
import { overloadDuring, type Suspicion } from './suspicion.ts';
import { makesProgress } from './witnesses.ts';

export interface ProgressResult {
  /** Undefined if the load never started. */
  readonly availability: Availability | undefined;
  readonly failure?: ProgressFailure | undefined;
  /** Empty if there is no bound, or if `checks` has an unmet condition instead. */
  readonly checkers: readonly Checker[];
  /** Unmet if requests kept failing or the bound was missed, but that proves no violation. */
  readonly checks: readonly CoverageCheck[];
  /** What kept failing until the end of the resumed load. */
  readonly stillFailing?: StillFailing | undefined;
  /** The host took enough time from the nodes to explain their slow recovery. */
  readonly isRecoveryDelayed?: boolean;
  /** What the failure assumes, or without one, what a pass did not test. */
  readonly notes: readonly string[];
}

export function checkProgress(
  recordedRun: RecordedRun,
  facts: RunFacts,
  windows: readonly FaultWindow[],
): ProgressResult {
  const { observations } = recordedRun;
  const measurement: Partial<Measurement> = measure(recordedRun, facts, windows) ?? {};
  const { availability, missed = [], notes = [], lastPeriod, failing = [], stillFailing } = measurement;
  const suspicions = [
    ...unexpiredLease(recordedRun, facts),
    ...missed.map((outage) => suspicionOf(outage, recordedRun)),
    ...afterFaults(recordedRun),
    ...boundAfterLoad(recordedRun, lastPeriod),
  ];
  const failure = suspicions.find(({ doubt }) => doubt === undefined)?.failure;
  if (failure !== undefined)
    return {
      availability,
      stillFailing,
      failure,
      checkers: [makesProgress(failure)],
      checks: [],
      notes: assumptionsOf(failure, observations),
    };
  // An overload that explains one outage must not hide another.
  const first = suspicions.find(({ doubt }) => doubt?.cause !== 'busy') ?? suspicions[0];
  if (first?.doubt === undefined)
    return {
      availability,
      checkers: observations.guarantees.progress ? [makesProgress(undefined)] : [],
      checks: failing,
      stillFailing,
      notes,
    };
  const { cause, what } = first.doubt;
  const checks: CoverageCheck[] = [
    {
      ...condition('progress'),
      ok: false,
      what: `${first.failure.why}, but ${what}`,
      cause,
      ...(first.failure.missed && { atNs: first.failure.missed.fromNs }),
    },
  ];
  if (cause === 'busy')
    checks.push(
      { ...condition('rate'), ok: true, what: 'the machine was overloaded during an outage', cause: 'overload' },
      ...failing.filter((check) => check.cause !== 'busy'),
    );
  const isRecoveryDelayed =
    slowRecovery(recordedRun)?.doubt?.cause === 'busy' && !incidentIn(observations, 'stayed-down', 'final-timeout');
  return { availability, checkers: [], checks, stillFailing, isRecoveryDelayed, notes: [] };
}

/** On a real network, the node's connections would have failed during the cut. */
function hiddenTimeoutsDuring(outage: Interval, run: RecordedRun): string | undefined {
  const what = incidentIn(run.observations, 'hidden-timeouts')?.what;
  if (what === undefined || !hasActionIn(run, outage, 'cut')) return undefined;
  return `${what}, which a partition of proxies does not make fail; test it with ${setting('network', 'namespaces')}`;
}

function suspicionOf(outage: MissedBound, run: RecordedRun): Suspicion {
  const { history, observations } = run;
  const { kind, fault, fromNs, toNs, healthy, nodes, unsuccessful, withinMs, proof } = outage;
  const doubt = hiddenTimeoutsDuring(outage, run) ?? outage.doubt;
  const cited = new Set([...proof.slice(0, 1), ...proof.slice(-1)]);
  const failure: ProgressFailure = {
    problem: 'no progress',
    why: `${describeOutage(outage)}; the bound is ${withinMs / 1000} s`,
    missed: { kind, fault, fromNs, toNs, healthy, nodes, unsuccessful, withinMs },
    operations: Array.from(cited, (op) => history.index(op)).sort((a, b) => a - b),
  };
  const overload = overloadDuring(outage, [...healthy, ...observations.guarantees.needs.required], observations);
  return { failure, doubt: overload ?? (doubt === undefined ? undefined : { cause: 'unproven', what: doubt }) };
}

/** Without a bound, a lock that outlasts its lease is only suspect. */
function unexpiredLease({ history, run, observations }: RecordedRun, facts: RunFacts): Suspicion[] {
  const { guarantees, recoveredNs } = observations;
  const bound = guarantees.progress?.isDeclared ? guarantees.progress : undefined;
  if (guarantees.leaseMs === undefined || recoveredNs === undefined) return [];
  const input = periodInputOf(observations, facts);
  const { leaders } = input;
  const calm = ['load', 'final']
    .flatMap((name) => phaseOf(run, name) ?? [])
    .flatMap((phase) => periodsOf(phase, input))
    .filter(({ faults, healthy }) => faults.length === 0 && healthy.length > 0)
    .map(({ fromNs, toNs }) => ({
      fromNs: Math.max(fromNs, leaders.findLast(({ atNs }) => atNs < toNs)?.atNs ?? 0),
      toNs,
    }));
  const hasGivenUp = incidentIn(observations, 'final-timeout') !== undefined;
  const stuck =
    bound === undefined && !hasGivenUp
      ? overlongLease(history, calm, guarantees.leaseMs, facts)
      : stuckLock(history, bound === undefined ? calm.slice(-1) : calm, bound?.withinMs ?? 0);
  if (stuck === undefined) return [];
  const failure: ProgressFailure = {
    problem: 'no progress',
    why: stuck.what,
    lock: stuck.lock,
    operations: stuck.operations,
  };
  const what = "the system declares no progress bound (if it grants longer leases, declare 'leases.min')";
  if (bound === undefined) return [{ failure, doubt: { cause: 'no bound', what } }];
  return [{ failure, doubt: overloadDuring(stuck, run.nodes, observations) }];
}

/** The failures to recover, and those of the test with a lost minority. The best explanation comes first. */
function afterFaults(recordedRun: RecordedRun): Suspicion[] {
  const { run, observations } = recordedRun;
  const { progress } = observations.guarantees;
  if (run.crash?.failure !== undefined && observations.crashes.length === 0)
    return [{ failure: { problem: 'no recovery', why: run.crash.failure.why } }];
  if (progress === undefined || incidentIn(observations, 'stopped-early', 'failed-repair')) return [];
  // A cluster that never started is more likely misconfigured than buggy.
  if (progress.isDeclared && (incidentIn(observations, 'not-ready') ?? infrastructureErrorIn(observations))) return [];
  const slow = slowRecovery(recordedRun);
  if (incidentIn(observations, 'interrupted')) {
    const wait = incidentIn(observations, 'slow-recovery');
    const hasOutlastedBound = wait !== undefined && lengthOf(wait) >= progress.withinMs * nsPerMs;
    return slow !== undefined && progress.isDeclared && hasOutlastedBound ? [slow] : [];
  }
  // A replica that stays behind also explains a stall in the test with a lost minority.
  const isBehind = progress.isDeclared && slow?.failure.stopped !== undefined;
  if (!observations.isVirtualTime || progress.hasShortTimeout || isBehind) return slow === undefined ? [] : [slow];
  const failure = failureOnVirtualTime(recordedRun, slow?.failure);
  return failure === undefined ? [] : [{ failure }];
}

function slowRecovery({ run, observations }: RecordedRun): Suspicion | undefined {
  const slow = incidentIn(observations, 'slow-recovery');
  // A divergence or a crash may end the wait early, and is the better explanation.
  if (slow === undefined || crashesIn(observations).length > 0 || divergenceIn(observations.statuses)) return undefined;
  const { what, stopped } = slow;
  return {
    failure: { problem: 'no recovery', why: what, ...(stopped.length > 0 && { stopped }) },
    doubt: overloadDuring(slow, run.nodes, observations),
  };
}

/** No host can cause these, so every step of the run counts. */
function failureOnVirtualTime(
  { run, observations, workload }: RecordedRun,
  slow: ProgressFailure | undefined,
): ProgressFailure | undefined {
  const { minorityTest, guarantees } = observations;
  const unready = incidentIn(observations, 'not-converged', 'not-ready');
  if (unready !== undefined) return { ...slow, problem: 'no recovery', why: unready.what };
  // A user's operation that never succeeded, or final operations that never end, prove nothing about the system.
  const counts = Object.values(run.operations);
  const isSuspect = workload.isOwn && guarantees.operations.some((f) => !counts.some((kinds) => kinds[f]?.ok));
  const stall = minorityTest === undefined || isSuspect ? undefined : stalled(minorityTest);
  if (stall !== undefined) return stall;
  const last = incidentIn(
    observations,
    'needless-election',
    'stayed-down',
    'heal-failed',
    'slow-recovery',
    'final-timeout',
  );
  if (last === undefined || (last.kind === 'final-timeout' && workload.isOwn)) return undefined;
  return last.kind === 'needless-election'
    ? { problem: 'needless election', why: last.what }
    : { ...slow, problem: 'no recovery', why: last.what };
}

function assumptionsOf({ missed, lock }: ProgressFailure, { host }: Observations): string[] {
  const ownFaults = missed?.fault.split(',').filter(isOwnFault) ?? [];
  return [
    ...(lock === undefined ? [] : ["if the service grants longer leases than requested, declare 'leases.min'"]),
    ...ownFaults.map((fault) => `a node counted as healthy unless the fault '${fault}' acted on it through 'cluster'`),
    ...(host?.nodes === 'elsewhere'
      ? ['only this machine was checked for an overload; if the nodes run on other hosts, check their load']
      : []),
  ];
}

interface Measurement {
  readonly availability: Availability;
  readonly missed?: readonly MissedBound[];
  readonly failing?: readonly CoverageCheck[];
  readonly stillFailing?: StillFailing | undefined;
  readonly lastPeriod?: Period | undefined;
  readonly notes?: readonly string[];
}

function measure(recordedRun: RecordedRun, facts: RunFacts, windows: readonly FaultWindow[]): Measurement | undefined {
  const { history, run, observations, workload } = recordedRun;
  const { guarantees, recoveredNs, lateRecoveryMs, convergenceMs } = observations;
  const [load, recover, final] = ['load', 'recover', 'final'].map((name) => phaseOf(run, name));
  if (load === undefined) return undefined;
  const input = periodInputOf(observations, facts);
  const { leaders } = input;
  const bound = guarantees.progress?.isDeclared ? guarantees.progress : undefined;
  const periods = periodsOf(load, input);
  const finalPeriods = bound && final && recoveredNs !== undefined ? periodsOf(final, input) : [];
  const redirectedBy = nodeByOperation(observations.redirectedBy);
  const attempts = new Attempts(history, workload, periods, run.servedBy !== undefined, redirectedBy);
  const hasFaults = periods.some(({ faults }) => faults.length > 0);
  const stillFailing = stillFailingIn(recordedRun, attempts);
  const isRecovered = (whyNotRecovered(observations) ?? stillFailing) === undefined;
  const availability = {
    nodes: guarantees.needs.serving.length,
    ...(bound && { withinMs: bound.withinMs }),
    faults: availabilityByFault(attempts, periods, leaders),
    okDuringFaults: countOk(history, undefined, windows),
    ...(recover &&
      hasFaults &&
      recoveredNs !== undefined &&
      isRecovered && { recoveryMs: toMs(recoveredNs - recover.fromNs) }),
    ...(lateRecoveryMs !== undefined && { lateRecoveryMs }),
    ...(convergenceMs !== undefined && { convergenceMs }),
    ...(leaders.length > 0 && { leaderChanges: leaderChangesIn(leaders).length }),
  };
  // After a failed healing or repair, or a failure of the environment, the state of the nodes is unknown.
  const isBroken =
    (infrastructureErrorIn(observations) ?? incidentIn(observations, 'heal-failed', 'failed-repair')) !== undefined;
  if (isBroken) return { availability };
  const failing = failingRequests(recordedRun, attempts, periods, isRecovered);
  if (bound === undefined) return { availability, failing, stillFailing };
  const rules = {
    ...bound,
    requestTimeoutMs: requestTimeoutOf(recordedRun),
    leaseMs: guarantees.leaseMs ?? workload.leaseMs,
    nodes: availability.nodes,
  };
  const ofFinal = new Attempts(history, workload, finalPeriods, attempts.seeksServer, redirectedBy);
  const doubt = 'that was during the final operations, which may be slow by design';
  const isTestedLater = observations.minorityTest?.minority !== undefined;
  return {
    availability,
    failing,
    stillFailing,
    lastPeriod: periods.at(-1),
    missed: [
      ...missedBounds(attempts, periods, rules),
      ...missedBounds(ofFinal, finalPeriods, rules).map((outage) => ({ ...outage, doubt })),
    ],
    notes: [
      ...(isTestedLater ? [] : untestedBound(periods, bound.withinMs, hasFaults)),
      ...exemptNodes(periods, guarantees.needs, bound.withinMs),
    ],
  };
}

function periodInputOf(observations: Observations, facts: RunFacts): PeriodInput {
  const { guarantees, crashes, processes } = observations;
  const statuses = observations.hasLoadSamples && observations.statuses;
  return {
    facts,
    requirement: guarantees.needs,
    groups: groupsIn(observations.statuses),
    leaders: leadersOf(observations, facts),
    crashes,
    processes,
    statuses,
  };
}

/** On virtual time, further status requests would change the run, so the leaders that faults saw count too. */
function leadersOf(
  { leaders, statuses, isVirtualTime }: Observations,
  { schedule, beganNs }: RunFacts,
): readonly NodeSighting[] {
  if (!isVirtualTime) return leaders;
  const seen = (schedule?.leaders ?? []).map(({ node, atMs }) => {
    const group = statuses.find(
      (sample) => sample.node === node && leaders.some((one) => one.group === sample.group),
    )?.group;
    return { node, atNs: beganNs + atMs * nsPerMs, group };
  });
  const byTime = (a: NodeSighting, b: NodeSighting): number => a.atNs - b.atNs;
  return [...Map.groupBy([...seen, ...leaders].sort(byTime), ({ group }) => group).values()]
    .flatMap((own) => own.filter(({ node }, at) => node !== own[at - 1]?.node))
    .sort(byTime);
}

function untestedBound(periods: readonly Period[], withinMs: number, hasFaults: boolean): string[] {
  const isTested = periods.some(
    (period) =>
      period.healthy.length > 0 && period.faults.length > 0 === hasFaults && toMs(lengthOf(period)) > withinMs,
  );
  if (isTested) return [];
  const bound = `the progress bound of ${withinMs / 1000} s`;
  return [
    hasFaults
      ? `${bound} was not tested during a fault, because none spared the nodes that the system needs for that long; give such a fault a duration, as in ${setting('nemesis', `kill:one=${failoverSeconds(withinMs)}s`)}`
      : `${bound} was not tested, because the load did not last that long with the nodes that the system needs`,
  ];
}

/** Names the nodes that stayed unhealthy beyond the bound while no fault was active. */
function exemptNodes(periods: readonly Period[], { serving, quorum }: Requirement, withinMs: number): string[] {
  const isExempt = (node: string, { faults, healthy }: Period): boolean =>
    faults.length === 0 && (quorum === 'leader' ? healthy.length === 0 : !healthy.includes(node));
  const exempt = serving.filter((node) =>
    joined(periods.filter((period) => isExempt(node, period))).some((span) => toMs(lengthOf(span)) > withinMs),
  );
  if (exempt.length === 0) return [];
  return [
    `after a fault, the progress bound did not apply to ${exempt.join(', ')} while a node had no process, had not rejoined, or had damaged files`,
  ];
}
