import type { Action } from '../../../nemesis/actions/action.ts';
import { basicFaultOf } from '../../../nemesis/actions/basic-fault.ts';
import { walkName } from '../../../nemesis/fault-list.ts';
import { isOwnFault } from '../../../nemesis/parse-nemesis.ts';
import { fieldsIn, isList } from '../../../system-under-test/contract/json.ts';
import { simultaneousMs } from '../../diagnosis/fault-intervals.ts';
import type { Availability } from '../../store/availability.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import type { Reached, WalkReached } from '../../store/reached.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { nsPerMs } from '../../support/time.ts';
import { phaseOf, type RecordedRun, timedActions } from './recorded-run.ts';
import { restartsIn } from './situations.ts';
import { situationsByStep } from './step-situations.ts';
import { finalLogOf } from './walk-coverage.ts';

export function reachedIn(
  recorded: RecordedRun,
  { leaderChanges }: Availability,
  checks: readonly CoverageCheck[],
): Reached {
  const { run, observations, schedule } = recorded;
  const walk = walkOf(recorded);
  const situations = checks.filter(({ kind }) => kind === 'situation').map(({ subject, count }) => [subject, count]);
  return {
    ...(leaderChanges !== undefined && { leaderChanges }),
    restarts: restartsIn(observations.processes).length,
    faults: injectionsByFault(run, schedule?.actions ?? []),
    overlapMs: Math.round(overlapMsOf(schedule?.actions ?? [])),
    situations: Object.fromEntries(situations),
    logEvents: observations.logs?.events ?? {},
    ...(walk && { walk }),
  };
}

function walkOf(recorded: RecordedRun): WalkReached | undefined {
  const { history, run, observations } = recorded;
  const { tally, preferred } = finalLogOf(walkName, history.named);
  if (tally === undefined) return undefined;
  const loadEndNs = phaseOf(run, 'load')?.toNs ?? 0;
  const situations = situationsByStep({ history, observations, actions: timedActions(recorded), loadEndNs });
  const steps = Object.entries(fieldsIn(tally)).map(([name, counts]) => {
    const { tried, completed } = fieldsIn(counts);
    return [
      name,
      { tried: Number(tried), completed: Number(completed), situations: [...(situations.get(name) ?? [])] },
    ];
  });
  return { steps: Object.fromEntries(steps), ...(isList(preferred) && { preferred: preferred.map(String) }) };
}

/** A fault that was skipped had no effect, and one from a config file leaves no actions. */
function injectionsByFault(
  { faults, skippedFaults = [], phases }: RunRecord,
  actions: readonly Action[],
): Record<string, number> {
  // The fault that checks a majority after the load tests no workload.
  const load = phases.find(({ name }) => name === 'load');
  const loadMs = load?.endNs === undefined ? Infinity : Math.floor((load.endNs - load.startNs) / nsPerMs);
  // Healing re-adds every member, including those that were never removed.
  const byFault = Map.groupBy(
    actions.filter(({ kind, atMs }) => kind !== 'add' && atMs < loadMs),
    basicFaultOf,
  );
  const counts = [
    ...Array.from(byFault, ([fault, own]) => [fault, injectionsIn(own)] as const),
    ...faults.filter(({ name }) => isOwnFault(name)).map(({ name, injections }) => [name, injections] as const),
  ];
  return Object.fromEntries(counts.filter(([fault]) => !skippedFaults.some(({ name }) => name === fault)));
}

/** The actions of one injection start together, or overlap and end together, like the steps of a strobing clock. */
function injectionsIn(actions: readonly Action[]): number {
  const sorted = actions.toSorted((a, b) => a.atMs - b.atMs);
  return sorted.filter(({ atMs, untilMs }, at) => {
    const previous = sorted[at - 1];
    if (previous === undefined) return true;
    const endsTogether = atMs < previous.untilMs && Math.abs(untilMs - previous.untilMs) <= simultaneousMs;
    return atMs - previous.atMs > simultaneousMs && !endsTogether;
  }).length;
}

function overlapMsOf(actions: readonly Action[]): number {
  const changes = actions
    .flatMap(({ kind, atMs, untilMs }) => [
      { kind, ms: atMs, by: 1 },
      { kind, ms: untilMs, by: -1 },
    ])
    .sort((a, b) => a.ms - b.ms);
  const active = new Map<string, number>();
  let totalMs = 0;
  let previousMs = 0;
  for (const { kind, ms, by } of changes) {
    if (active.size > 1) totalMs += ms - previousMs;
    previousMs = ms;
    active.set(kind, (active.get(kind) ?? 0) + by);
    if (active.get(kind) === 0) active.delete(kind);
  }
  return totalMs;
}
