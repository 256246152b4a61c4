/** Measures the availability of a run, and checks it against the system's bound. */

import type { Checker } from '../../../checkers/checker.ts';
import type { History } from '../../../checkers/history/history.ts';
import { isOwnFault } from '../../../nemesis/nemeses.ts';
import type { RunFacts } from '../../diagnosis/run-facts.ts';
import { outlivesRun } from '../../environments/catalogue.ts';
import type { FaultWindow } from '../../schedule/fault-windows.ts';
import type { Availability } from '../../store/availability.ts';
import { type CoverageCheck, rateCheck } from '../../store/run-record.ts';
import { setting } from '../../support/settings.ts';
import { nsPerMs } from '../../support/time.ts';
import { Attempts, lengthOf } from '../availability/attempts.ts';
import { availabilityByFault, toMs } from '../availability/measure.ts';
import { failoverSeconds, requirementOf } from '../availability/needs.ts';
import { describeOutage, type MissedBound, missedBounds } from '../availability/outages.ts';
import { type Interval, type Period, periodsOf } from '../availability/periods.ts';
import type { LeaderSighting } from '../availability/status-log.ts';
import type { LivenessFailure } from '../liveness.ts';
import type { RunState } from '../run-state.ts';
import { countOk } from './coverage.ts';
import { makesProgress } from './witnesses.ts';

export interface ProgressResult {
  /** Undefined if the load never started. */
  readonly availability: Availability | undefined;
  readonly failure: LivenessFailure | undefined;
  /** Empty if there is no bound, or if an overload may explain why it was missed. */
  readonly checkers: readonly Checker[];
  /** Unmet if the bound was missed during an overload. */
  readonly checks: readonly CoverageCheck[];
  /** What the failure assumes, or without one, what a pass did not test. */
  readonly notes: readonly string[];
}

/** A failure, and the time in which an overload could have caused it. */
interface Suspicion {
  readonly failure: LivenessFailure;
  readonly during?: Interval | undefined;
}

export function checkProgress(
  state: RunState,
  history: History,
  facts: RunFacts,
  windows: readonly FaultWindow[],
): ProgressResult {
  const { progressWithinMs, notLive, hostTimeline } = state;
  const { availability, missed = [], notes = [] } = measure(state, history, facts, windows) ?? {};
  const suspicions: Suspicion[] = [
    ...missed.map((outage) => ({ failure: failureOf(outage, progressWithinMs!, history), during: outage })),
    ...(notLive === undefined ? [] : [{ failure: notLive, during: phaseOf(state, 'recover') }]),
  ];
  const overloadOf = ({ during }: Suspicion): string | undefined => during && hostTimeline.overloadIn(during);
  const failure = suspicions.find((suspicion) => overloadOf(suspicion) === undefined)?.failure;
  const [excused] = failure === undefined ? suspicions : [];
  if (excused === undefined) {
    const checkers = progressWithinMs === undefined ? [] : [makesProgress(failure)];
    return {
      availability,
      failure,
      checkers,
      checks: [],
      notes: failure === undefined ? notes : assumptionsOf(failure, state),
    };
  }
  const checks: CoverageCheck[] = [
    { name: 'progress', ok: false, what: `${excused.failure.why}, but ${overloadOf(excused)}`, cause: 'busy' },
    { name: rateCheck, ok: true, weak: true, what: 'the machine was overloaded during an outage', cause: 'overload' },
  ];
  return { availability, failure, checkers: [], checks, notes: [] };
}

function assumptionsOf({ missed }: LivenessFailure, { options }: RunState): string[] {
  const ownFaults = missed?.fault.split(',').filter(isOwnFault) ?? [];
  return [
    ...ownFaults.map((fault) => `a node counted as healthy unless the fault '${fault}' acted on it through 'cluster'`),
    ...(outlivesRun(options.plan.environment)
      ? ['only this machine was checked for an overload; if the nodes run on other hosts, check their load']
      : []),
  ];
}

interface Measurement {
  readonly availability: Availability;
  readonly missed: readonly MissedBound[];
  readonly notes: readonly string[];
}

function measure(
  state: RunState,
  history: History,
  facts: RunFacts,
  windows: readonly FaultWindow[],
): Measurement | undefined {
  const { system, workload, nodes } = state.options.plan;
  const load = phaseOf(state, 'load');
  const recover = phaseOf(state, 'recover');
  if (load === undefined) return undefined;
  const requirement = requirementOf(system, nodes);
  const leaders = leadersOf(state, facts);
  const periods = periodsOf(load, { facts, requirement, leaders, crashes: state.crashes });
  const seeksServer = system.health.servedBy !== undefined;
  const attempts = new Attempts(history, workload, periods, seeksServer, state.clients?.redirectedBy);
  const withinMs = system.health.progress?.isDeclared ? state.progressWithinMs : undefined;
  const hasFaults = periods.some(({ faults }) => faults.length > 0);
  const recoveryNs = recover && hasFaults && state.recoveredNs !== undefined && state.recoveredNs - recover.fromNs;
  const availability = {
    nodes: requirement.serving.length,
    ...(withinMs !== undefined && { withinMs }),
    faults: availabilityByFault(attempts, periods, leaders),
    okDuringFaults: countOk(history, undefined, windows),
    ...(typeof recoveryNs === 'number' && { recoveryMs: toMs(recoveryNs) }),
    ...(leaders.length > 0 && { leaderChanges: leaders.length - 1 }),
  };
  // After a failed healing or a failure of the environment, the state of the nodes is unknown.
  const isBroken = state.infrastructureError !== undefined || state.notRecovered?.startsWith('healing failed');
  if (withinMs === undefined || isBroken) return { availability, missed: [], notes: [] };
  const bound = { withinMs, requestTimeoutMs: workload.timeoutMs, nodes: availability.nodes };
  const isTestedLater = state.progress?.minority !== undefined;
  return {
    availability,
    missed: missedBounds(attempts, periods, bound),
    notes: isTestedLater ? [] : untestedBound(periods, withinMs, hasFaults),
  };
}

function phaseOf({ phases }: RunState, name: string): Interval | undefined {
  const phase = phases.find((one) => one.name === name);
  return phase && { fromNs: phase.startNs, toNs: phase.endNs ?? phase.startNs };
}

/** On virtual time, further status requests would change the run, so only the leaders that faults saw are known. */
function leadersOf({ statusLog, options }: RunState, { schedule, beganNs }: RunFacts): readonly LeaderSighting[] {
  if (options.environment.drive === undefined) return statusLog.leaders;
  const seen = (schedule?.leaders ?? []).map(({ node, atMs }) => ({ node, atNs: beganNs + atMs * nsPerMs }));
  return [...seen, ...statusLog.leaders]
    .sort((a, b) => a.atNs - b.atNs)
    .filter(({ node }, at, all) => node !== all[at - 1]?.node);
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
      : `${bound} was not tested, because the nodes that the system needs were not known to be healthy for that long`,
  ];
}

function failureOf(missed: MissedBound, withinMs: number, history: History): LivenessFailure {
  const { kind, fault, fromNs, toNs, healthy, nodes, unsuccessful, late } = missed;
  return {
    problem: 'no progress',
    why: `${describeOutage(missed)}; the bound is ${withinMs / 1000} s`,
    missed: { kind, fault, fromNs, toNs, healthy, nodes, unsuccessful, withinMs },
    operations: [late[0]!, late.at(-1)!].map((op) => history.index(op)).sort((a, b) => a - b),
  };
}
