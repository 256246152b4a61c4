/** The steps between a ready cluster and its load: the set-up, the clients, and the recording of the schedule. */

import type { Statuses } from '../../../system-under-test/contract/health.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import { ScheduleRecording } from '../../store/schedule/recording.ts';
import { nsPerMs } from '../../support/time.ts';
import { rejectNeedOfLeader } from '../availability/needs.ts';
import { Clients } from '../clients/clients.ts';
import { addCompanions, checkedCompanions, shareClusterState } from '../companions/phases.ts';
import { withoutLeader } from '../drivers/select-faults.ts';
import { findOldData } from '../observe/old-data.ts';
import { sparesOf } from '../planning/spare-nodes.ts';
import type { RunState } from '../run-state.ts';
import { minCountsOf } from '../verdict/min-counts.ts';
import { loggingPowerLosses } from '../violation/power-log.ts';
import { leaderIn, serverIn } from './readiness.ts';
import { watchCpuWaits } from './recover.ts';
import { RecoveryTimeout } from './recovery-timeout.ts';
import { repairGateOf } from './repair.ts';
import { setUp, setUpLimitMs } from './set-up.ts';

export async function prepareLoad(state: RunState, statuses: Statuses): Promise<void> {
  const { observations, running, isVirtualTime } = state;
  const { plan, driver, observers, environment, signal, violationRecorder } = state.options;
  const { health, topology } = plan.system;
  for (const [node, status] of statuses)
    observations.statusLog.record(health, node, status, { fromNs: state.nowNs, toNs: state.nowNs });
  const isFreeRun = !isVirtualTime && !driver.isScripted;
  if (isFreeRun) state.recoveryTimeout = new RecoveryTimeout(plan, environment.time, state.nowNs / nsPerMs);
  const served = clientNodes(topology, plan.nodes);
  const server = serverIn(health, new Map(served.map((node) => [node, statuses.get(node)])));

  for (const observer of observers) await observer.beforeSetUp?.(state);
  {
    using _ = state.waitFor('the setup', setUpLimitMs);
    await setUp(plan.system, running, server, environment.time, signal, violationRecorder?.setUp);
  }
  for (const exchange of violationRecorder?.setUp ?? []) state.redactor.exchange(exchange);
  for (const observer of observers) await observer.beforeLoad?.(state);

  const leader = leaderIn(health, statuses);
  if (leader === undefined || !served.includes(leader)) rejectNeedOfLeader(plan.system);
  state.faults = leader === undefined ? withoutLeader(plan, state.possibleFaults) : state.possibleFaults;
  if (state.progressBound !== undefined) watchCpuWaits(state);
  if (running.beginLoad !== undefined) await running.beginLoad(signal);
  addCompanions(state);
  for (const one of [state, ...state.companions]) one.clients = clientsOf(one);
  const checked = isFreeRun ? [state, ...checkedCompanions(state)] : [];
  for (const { options, observations, activeClients } of checked)
    observations.report('old-data', await findOldData(options.plan, activeClients, server));
  state.phase('load');
  state.repairGate = repairGateOf(state);
  state.recording = recordingOf(state, leader);
  shareClusterState(state);
}

function clientsOf(state: RunState): Clients {
  const { plan, driver, observers, environment, signal } = state.options;
  const companion = state.isCompanion ? plan.workload.name : undefined;
  return new Clients({
    plan,
    companion,
    running: state.running,
    recorder: state.recorder,
    redactor: state.redactor,
    time: environment.time,
    signal,
    onInvoke: (worker, operation) => state.activeRecording.operation(worker, operation, companion),
    wrapOperation: observers.find(({ perform }) => perform !== undefined)?.perform,
    exchangeLog: state.exchanges,
    isReplay: driver.replayed !== undefined,
    repeatsDuringLoad: !driver.isScripted,
    hasOwnConditions: minCountsOf(plan) !== undefined,
  });
}

/** Records all client operations and faults as a schedule, whose time starts now. */
function recordingOf(state: RunState, leader: string | undefined): ScheduleRecording {
  const { options, running, isVirtualTime, repairGate } = state;
  const { plan, driver, environment, violationRecorder, watchesLeader } = options;
  const { time } = environment;
  const cluster = violationRecorder
    ? loggingPowerLosses(running.cluster, time, violationRecorder.powerLosses)
    : running.cluster;
  const recordsActionLeaders = !isVirtualTime || watchesLeader === true;
  const spares = sparesOf(plan, driver.replayed);
  const after = driver.ending;
  return new ScheduleRecording({ plan, cluster, leader, time, recordsActionLeaders, after, spares, repairGate });
}
