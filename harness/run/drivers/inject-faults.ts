import type { Value } from '../../../checkers/history/operation.ts';
import type { Fault, Json, Stage } from '../../../nemesis/fault.ts';
import { type NemesisOptions, type NemesisReport, runFaults } from '../../../nemesis/nemesis.ts';
import type { Loss } from '../../../nemesis/quorum.ts';
import { schedule as scheduleOf, type Turn } from '../../../nemesis/schedule.ts';
import { servingRole } from '../../../system-under-test/contract/topology.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { groupsIn, healthyNodes, type Impairment, requirementOf } from '../availability/needs.ts';
import { logsOf } from '../observe/node-logs.ts';
import { untilReady } from '../phases/readiness.ts';
import type { PlannedFaults, RunState } from '../run-state.ts';
import { minOkDuringFault } from '../verdict/coverage.ts';
import { minCountsOf } from '../verdict/min-counts.ts';
import { lacksLoadDuring, makeUpMsOf } from './missing-evidence.ts';
import { excludedFrom } from './select-faults.ts';
import { rejoinMsOf, type ServiceControl, serviceWaits } from './service-waits.ts';
import type { VariedLoad } from './varied-load.ts';

/** How long the nemesis may overrun the time limit, and the callback for how much of that it needs. */
type Overtime = Required<Pick<NemesisOptions, 'maxExtensionMs' | 'onExtension'>>;

export const faultTime = (time: Time): Stage['time'] => ({
  nowMs: () => time.nowNs() / nsPerMs,
  sleep: (ms, stop) => sleep(time, ms, stop),
});

/** In real time, a line may come this much earlier than in the recorded run. On virtual time, it comes at the same time. */
const earlyLineMs = 1000;

export interface FaultControl extends ServiceControl {
  readonly overtime: Overtime | undefined;
}

/** What faults act on. It records their actions in the schedule. */
export function stageOf(state: RunState, stop: AbortSignal) {
  const { options, running, recorder, activeRecording: recording, repairGate } = state;
  const { time, isVirtualTime } = options.environment;
  return {
    cluster: recording.cluster,
    time: faultTime(time),
    note: (f: string, value: Json) => recorder.note(f, value as Value),
    signal: stop,
    repairGate,
    earlyMs: isVirtualTime ? 0 : earlyLineMs,
    logs: logsOf(options, running),
    recorderOf: (fault: string) => recording.recorderOf(fault),
  };
}

/** Injects the run's faults at random times. All are healed when the promise resolves. */
export function injectFaults(
  state: RunState,
  { stop, idle, overtime, endLoad }: FaultControl,
  varied: VariedLoad | undefined,
): Promise<NemesisReport> {
  const { options, running, activeClients: clients } = state;
  const { plan, environment } = options;
  const { time } = environment;
  const { faults } = state.faults;
  const turns = scheduleOf(faults, plan.timeLimitMs, plan.seed, plan.failoverMs);
  state.plannedFaults = plannedFrom(state.nowNs, faults, turns);
  const { failoverMs, nodes, system } = plan;
  const wait = { running, health: system.health, nodes, time, signal: stop, stopsAtCrash: true };
  const rejoinMs = rejoinMsOf(state);
  async function needsRestart(node: string): Promise<boolean> {
    using _ = state.waitFor(`${node} to be ready after a full disk`, rejoinMs);
    const health = { status: system.health.status };
    const { missing } = await untilReady({ ...wait, health, nodes: [node], limitMs: rejoinMs, stopsAtCrash: false });
    if (missing === undefined || stop.aborted) return false;
    const what = `${node} was restarted, because it was not ready ${Math.round(rejoinMs / 1000)} s after a full disk`;
    if (!state.observations.has('needs-restart')) state.observations.report('needs-restart', what);
    return true;
  }
  // With a bound, a system promises to recover by itself.
  const mayRestart =
    (!environment.isVirtualTime || system.allowDoubts?.includes('needs-restart')) &&
    state.progressBound === undefined &&
    excludedFrom(plan, 'kill') === undefined;
  return runFaults({
    ...stageOf(state, stop),
    ...overtime,
    journal: options.journal,
    failoverMs,
    speed: system.speed,
    ...serviceWaits(state, running, { stop, idle, endLoad }),
    makeUp: overtime && makeUpOf(state),
    needsRestart: mayRestart ? needsRestart : undefined,
    varyLoad: varied?.vary,
    acknowledgedWrites: () => clients.acknowledgedWrites,
    hadLeader: state.observations.statusLog.leaders.length > 0,
    mustServe: (loss) => mustServe(state, loss),
    watchLoad: (needs) => {
      const unserved = clients.watch(minOkDuringFault);
      // Maelstrom nodes need not be available. Two events per operation, and one more for the time to prove the fault.
      const attempts = minCountsOf(plan)?.duringFault;
      if (attempts !== undefined) return () => clients.eventsSinceWatch > 2 * attempts;
      if (needs === 'successes' || servingRole(plan.system.topology) === undefined) return () => unserved().size === 0;
      // While a dependency is down, nothing can succeed, so the verdict accepts failures instead. Slow successes are
      // not such an outage. Each attempt has an invocation and a completion. Without a grant, no client renews or releases.
      const isEveryKindTried = () =>
        plan.workload.leaseMs !== undefined ||
        [...unserved().values()].every((events) => events >= 2 * minOkDuringFault);
      return () => unserved().size === 0 || (clients.failuresSinceWatch >= minOkDuringFault && isEveryKindTried());
    },
    watchCompanions: () => {
      const watches = state.companions.map(({ activeClients }) => activeClients.watch(minOkDuringFault));
      return () => watches.every((unserved) => unserved().size === 0);
    },
    faults,
    schedule: turns,
    random: randomFrom(plan.seed, 'nemesis'),
  });
}

function makeUpOf(state: RunState): NemesisOptions['makeUp'] {
  const maxMs = makeUpMsOf(state);
  if (maxMs === 0) return undefined;
  return {
    maxMs,
    lacksLoad: (fault) => lacksLoadDuring(state, fault),
    begin: (fault, leftMs) => state.waitFor(`the evidence that '${fault}' lacks`, leftMs),
  };
}

/** As the verdict decides it. A fault that takes nothing away may still impair its minority, as a slow link does. */
function mustServe({ options: { plan }, observations }: RunState, { gone, cut }: Loss): boolean {
  const requirement = requirementOf(plan.system, plan.nodes);
  if (gone.length + cut.length === 0) return requirement.quorum === 'majority';
  const { samples, leaders } = observations.statusLog;
  const impairment: Impairment = {
    nodes: new Set(gone),
    areConnected: (one, other) => one === other || !cut.some((link) => link.includes(one) && link.includes(other)),
    leaders: leaders.slice(-1).map(({ node }) => node),
  };
  return healthyNodes(requirement, impairment, groupsIn(samples)).length > 0;
}

const plannedFrom = (startNs: number, faults: readonly Fault[], turns: readonly Turn[]): PlannedFaults => ({
  names: faults.map(({ name }) => name),
  steps: turns
    .filter((turn) => faults.some(({ name, trigger }) => name === turn.fault && trigger === undefined))
    .flatMap(({ fault, atMs, forMs }) => [
      { atNs: startNs + Math.round(atMs * nsPerMs), fault, action: 'inject', target: null },
      { atNs: startNs + Math.round((atMs + forMs) * nsPerMs), fault, action: 'heal', target: null },
    ]),
});
