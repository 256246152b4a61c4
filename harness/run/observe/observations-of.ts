import { unreadAssertionsOf } from '../../environments/cluster/assertions/sdk-use.ts';
import type { Guarantees, Observations } from '../../store/observations.ts';
import { count } from '../../support/format.ts';
import { requirementOf } from '../availability/needs.ts';
import { idMemoryMs } from '../clients/repeated-requests.ts';
import { hasFixedLoad } from '../driver.ts';
import { lateMs } from '../phases/recovery-timeout.ts';
import { timeDependentFindings } from '../planning/at-speed.ts';
import { networkNotes } from '../planning/network.ts';
import { clockSkewNotes } from '../planning/tracing.ts';
import type { RunState } from '../run-state.ts';
import { describeMiss } from '../verdict/coverage.ts';

const toAllowUnread = 'if the run need not check them, add allowDoubts: [unread-assertions] to the system';

/** Completes the observations of a run whose nodes have stopped. They are not redacted yet. */
export function observationsOf(
  state: RunState,
  { crashes, exitsUnderFaults, logs }: Pick<Observations, 'crashes' | 'exitsUnderFaults' | 'logs'>,
): Observations {
  const { observations, clients, cluster: running } = state;
  collectReports(state);
  const ofNodes = running?.messages?.().errors ?? [];
  return {
    version: 2,
    isVirtualTime: state.isVirtualTime || undefined,
    isReplay: state.options.driver.replayed && true,
    guarantees: guaranteesOf(state),
    incidents: observations.incidents,
    notes: observations.notes,
    recoveredNs: observations.recoveredNs,
    lateRecoveryMs: lateRecoveryMsOf(state),
    convergenceMs: observations.convergenceMs,
    minorityTest: observations.minorityTest,
    ...(running?.steps?.repairable.length && { repairs: structuredClone(observations.repairs) }),
    crashes,
    exitsUnderFaults,
    assertions: running?.assertions?.().results ?? [],
    protocolErrors: [...ofNodes.map((error) => ({ error })), ...(clients?.protocolErrors ?? [])],
    finalTargets: byNode(clients?.finalTargets),
    redirectedBy: byNode(clients?.redirectedBy),
    // A late response must not change them.
    repeatedRequests: clients?.repeats && [...clients.repeats.records],
    leaders: [...observations.statusLog.leaders],
    hasLoadSamples: observations.hasLoadSamples || undefined,
    statuses: observations.statusLog.samples.map((sample) => ({ ...sample })),
    inspected: observations.inspected?.samples,
    processes: observations.processes,
    logs,
    host: observations.host?.observations,
  };
}

const lateRecoveryMsOf = ({ recoveryTimeout }: RunState): number | undefined =>
  recoveryTimeout !== undefined && recoveryTimeout.recoveryMs > lateMs
    ? Math.round(recoveryTimeout.recoveryMs)
    : undefined;

function collectReports(state: RunState): void {
  const { observations, clients, nemesis, cluster: running } = state;
  const { driver } = state.options;
  // A guard may have stopped a node since the last look.
  if (running?.traffic?.outsideServers !== undefined && !observations.has('infrastructure-error', 'failed-start'))
    observations.report('infrastructure-error', running.infrastructureError());
  const { speed, clientClock } = state.options.plan.system;
  const sendsRealTime = speed !== undefined && clientClock?.isRead === 'yes';
  const ofClients = sendsRealTime ? 'the system file uses $millis() or $now(), which stay on real time' : undefined;
  const seen = running?.incidents?.() ?? {};
  observations.report('inaccuracy', seen.inaccuracy ?? ofClients);
  observations.report('obstruction', seen.obstruction);
  observations.report('hidden-timeouts', seen['hidden-timeouts']);
  const hasFaults = nemesis === undefined || nemesis.faults.length > 0 || driver.replayed !== undefined;
  observations.report('unrecognised-responses', clients?.misread.describe(Object.values(clients.counts), hasFaults));
  for (const [subject, miss] of nemesis?.misses ?? [])
    observations.incidents.push({ kind: 'missed-fault', subject, what: describeMiss('a replayed fault', miss) });
  observations.report('outside-server', seen['outside-server']);
  observations.report('unrecorded-call', seen['unrecorded-call']);
  const unread = running?.assertions ? running.assertions().loss : unreadAssertionsOf(state.options.plan.system);
  observations.report('unread-assertions', running && unread && `${unread} (remedy: ${toAllowUnread})`);
  observations.note([...paddingNotes(state), ...clockSkewNotes(state)], ['violation']);
  observations.note([...shortTimeoutNotes(state), ...networkNotes(state)]);
  driver.report?.(state);
}

function paddingNotes({ options, clients }: RunState): string[] {
  const { valueBytes } = options.plan.workload;
  if (valueBytes === undefined || clients === undefined) return [];
  return [`each value was sent as a string of up to ${count(valueBytes)} bytes, and is shown as its number`];
}

/** Clients that give up early would make a correct system seem to stall. */
function shortTimeoutNotes({ options: { plan }, isVirtualTime, progressBound }: RunState): string[] {
  if (!plan.hasShortTimeout || !isVirtualTime || plan.system.health.progress?.withinMs === undefined) return [];
  const subject = progressBound === undefined ? 'progress' : 'progress without a minority';
  return [`${subject} was not checked, because --request-timeout is shorter than the workload's timeout`];
}

function guaranteesOf({ options, progressBound, observations }: RunState): Guarantees {
  const { system, workload, nodes } = options.plan;
  const memoryMs = idMemoryMs(options.plan);
  const situations = hasFixedLoad(options.driver) ? undefined : workload.situations;
  return {
    operations: workload.operations,
    situations: situations
      ?.filter(({ needs }) => needs === undefined || workload.operations.includes(needs))
      .map(({ name }) => name),
    leaseMs: workload.leaseMs,
    mayCapLeases: system.leases?.mayBeCapped,
    requestIds:
      memoryMs === undefined
        ? undefined
        : {
            rememberedMs: Number.isFinite(memoryMs) ? memoryMs : undefined,
            isAssumed: system.requestIds === undefined || undefined,
          },
    timeDependent: timeDependentFindings(options.plan, observations.has('inaccuracy')),
    needs: requirementOf(system, nodes),
    progress: progressBound,
    logErrors: system.logPatterns?.errors,
    allowDoubts: system.allowDoubts,
    invariants: system.application?.invariants.map(({ name }) => name),
    limits: system.stdio?.limits,
  };
}

const byNode = (nodes: ReadonlyMap<number, string> = new Map()): Record<string, number[]> =>
  Object.fromEntries(Map.groupBy(nodes.keys(), (index) => nodes.get(index)));
