import type { Value } from '../../checkers/history/operation.ts';
import type { Cluster } from '../../nemesis/cluster.ts';
import type { Fault, Json } from '../../nemesis/fault.ts';
import { faultNameIn } from '../../nemesis/fault-length.ts';
import { choose, parseNemesis } from '../../nemesis/nemeses.ts';
import { type NemesisOptions, type NemesisReport, runFaults } from '../../nemesis/nemesis.ts';
import { schedule as scheduleOf, type Turn } from '../../nemesis/schedule.ts';
import { servingRole } from '../../system-under-test/contract/topology.ts';
import { faultSettingsFor } from '../config/fault-settings.ts';
import { playActions } from '../schedule/playback.ts';
import { withLeader } from '../schedule/swap-leader.ts';
import { UsageError } from '../support/errors.ts';
import { randomFrom } from '../support/random.ts';
import { nsPerMs, sleep } from '../support/time.ts';
import { exceededLimit } from '../workloads/known-limits.ts';
import type { RunPlan } from './plan.ts';
import type { PlannedFaults, RunState } from './run-state.ts';
import { minOkDuringFault } from './verdict/coverage.ts';
import { minCountsOf } from './verdict/min-counts.ts';

/** @throws UsageError if an explicitly requested fault cannot be injected into this cluster. */
export function faultsOf(
  { nemesis: text, workload, system, nodes, options, timeLimitMs }: RunPlan,
  cluster: Cluster,
): readonly Fault[] {
  const settings = faultSettingsFor(system, nodes);
  const nemesis = parseNemesis(text, { ...settings, leaseMs: workload.leaseMs ?? settings.leaseMs });
  if (nemesis.kind === 'unknown') throw new UsageError(nemesis.why);
  const choice = choose(nemesis, cluster);
  if (choice.kind === 'impossible') throw new UsageError(`--nemesis ${text}: ${choice.why}`);
  if (nemesis.kind === 'faults') return choice.faults;
  const tried = { workload: workload.name, options };
  const tolerated = choice.faults.filter(
    ({ name }) => exceededLimit(system, { ...tried, faults: [name] }) === undefined,
  );
  return tolerated.filter(({ rhythm }) => !rhythm.exclusive || timeLimitMs >= minExclusiveRunMs);
}

/** For a cluster in which no node reports being the leader: removes the faults that need one from `all`. */
export const withoutLeader = ({ nemesis }: RunPlan, faults: readonly Fault[]): readonly Fault[] =>
  faultNameIn(nemesis) === 'all' ? faults.filter(({ role }) => role !== 'leader') : faults;

/** In a shorter run of `all`, an exclusive fault would leave no time for the other faults to overlap. */
const minExclusiveRunMs = 20_000;

/**
 * How long the nemesis may overrun the time limit to inject each fault alone, and the callback for when it has done so.
 */
export type Overtime = Required<Pick<NemesisOptions, 'maxExtensionMs' | 'onSoloPhaseEnd'>>;

/** Injects these faults, or those of the schedule being replayed. All are healed when the promise resolves. */
export function injectFaults(
  state: RunState,
  faults: readonly Fault[],
  { stop, overtime }: { readonly stop: AbortSignal; readonly overtime: Overtime | undefined },
): Promise<NemesisReport> {
  const { options, recorder, clients, recording } = state;
  const { plan, environment, schedule } = options;
  const { time } = environment;
  const stage = {
    cluster: recording!.cluster,
    time: { nowMs: () => time.nowNs() / nsPerMs, sleep: (ms: number, stop?: AbortSignal) => sleep(time, ms, stop) },
    note: (f: string, value: Json) => recorder.note(f, value as Value),
    signal: stop,
  };
  if (schedule !== undefined) return playActions(withLeader(schedule, recording!.leader), stage);
  const turns = scheduleOf(faults, plan.timeLimitMs, plan.seed);
  state.plannedFaults = plannedFrom(state.nowNs, faults, turns);
  return runFaults({
    ...stage,
    ...overtime,
    journal: options.journal,
    watchLoad: () => {
      const unserved = clients!.watch(minOkDuringFault);
      // Maelstrom nodes need not be available. Two events per operation, and one more for the time to prove the fault.
      const attempts = minCountsOf(plan)?.duringFault;
      if (attempts !== undefined) return () => clients!.eventsSinceWatch > 2 * attempts;
      if (servingRole(plan.system.topology) === undefined) return () => unserved().size === 0;
      // While a dependency is down, nothing can succeed, so attempts count too. Each has an invocation and a completion.
      return () => [...unserved().values()].every((events) => events >= 2 * minOkDuringFault);
    },
    faults,
    schedule: turns,
    random: randomFrom(plan.seed, 'nemesis'),
  });
}

const plannedFrom = (startNs: number, faults: readonly Fault[], turns: readonly Turn[]): PlannedFaults => ({
  names: faults.map(({ name }) => name),
  steps: turns.flatMap(({ fault, atMs, forMs }) => [
    { atNs: startNs + Math.round(atMs * nsPerMs), fault, action: 'inject', target: null },
    { atNs: startNs + Math.round((atMs + forMs) * nsPerMs), fault, action: 'heal', target: null },
  ]),
});
