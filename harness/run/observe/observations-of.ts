import { unreadAssertionsOf } from '../../environments/cluster/assertions/sdk-use.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import type { Guarantees, Observations } from '../../store/observations.ts';
import { requirementOf } from '../availability/needs.ts';
import { idMemoryMs } from '../clients/repeated-requests.ts';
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
  running: RunningCluster | undefined,
  { crashes, exitsUnderFaults, logs }: Pick<Observations, 'crashes' | 'exitsUnderFaults' | 'logs'>,
): Observations {
  const { observer, clients } = state;
  collectReports(state, running);
  const ofNodes = running?.protocolErrors?.() ?? [];
  return {
    version: 2,
    isVirtualTime: state.isVirtualTime || undefined,
    isReplay: state.options.schedule && true,
    guarantees: guaranteesOf(state),
    incidents: observer.incidents,
    notes: observer.notes,
    recoveredNs: observer.recoveredNs,
    lateRecoveryMs: lateRecoveryMsOf(state),
    convergenceMs: observer.convergenceMs,
    minorityTest: observer.minorityTest,
    crashes,
    exitsUnderFaults,
    assertions: running?.assertions?.().results ?? [],
    protocolErrors: [...ofNodes.map((error) => ({ error })), ...(clients?.protocolErrors ?? [])],
    finalTargets: byNode(clients?.finalTargets),
    redirectedBy: byNode(clients?.redirectedBy),
    // A late response must not change them.
    repeatedRequests: clients?.repeats && [...clients.repeats.records],
    leaders: [...observer.statusLog.leaders],
    hasLoadSamples: observer.hasLoadSamples || undefined,
    statuses: observer.statusLog.samples.map((sample) => ({ ...sample })),
    inspected: observer.inspected?.samples,
    processes: observer.processes,
    logs,
    host: observer.host?.observations,
  };
}

const lateRecoveryMsOf = ({ recoveryTimeout }: RunState): number | undefined =>
  recoveryTimeout !== undefined && recoveryTimeout.recoveryMs > lateMs
    ? Math.round(recoveryTimeout.recoveryMs)
    : undefined;

function collectReports(state: RunState, running: RunningCluster | undefined): void {
  const { observer, clients, nemesis, roles } = state;
  // A guard may have stopped a node since the last look.
  if (running?.outsideServers !== undefined && !observer.has('infrastructure-error', 'failed-start'))
    observer.report('infrastructure-error', running.infrastructureError());
  const { speed, clientsReadClock } = state.options.plan.system;
  const sendsRealTime = speed !== undefined && clientsReadClock === 'yes';
  const ofClients = sendsRealTime ? 'the system file uses $millis() or $now(), which stay on real time' : undefined;
  observer.report('inaccuracy', running?.inaccuracy?.() ?? ofClients);
  observer.report('obstruction', running?.obstruction?.());
  observer.report('hidden-timeouts', running?.hiddenTimeouts?.());
  const hasFaults = nemesis === undefined || nemesis.faults.length > 0 || state.options.schedule !== undefined;
  observer.report('unrecognised-responses', clients?.misread.describe(Object.values(clients.counts), hasFaults));
  for (const [subject, miss] of nemesis?.misses ?? [])
    observer.incidents.push({ kind: 'missed-fault', subject, what: describeMiss('a replayed fault', miss) });
  observer.report('outside-server', running?.unreachedServer?.());
  observer.report('unrecorded-call', running?.unrecordedCall?.());
  const unread = running?.assertions ? running.assertions().loss : unreadAssertionsOf(state.options.plan.system);
  observer.report('unread-assertions', running && unread && `${unread} (remedy: ${toAllowUnread})`);
  observer.report('missed-roles', roles?.notes[0]);
  observer.note(clockSkewNotes(state), ['violation']);
  observer.note([...shortTimeoutNotes(state), ...networkNotes(state), ...changedServers(state)]);
}

/** Clients that give up early would make a correct system seem to stall. */
function shortTimeoutNotes({ options: { plan }, isVirtualTime, progressBound }: RunState): string[] {
  if (!plan.hasShortTimeout || !isVirtualTime || plan.system.health.progress?.withinMs === undefined) return [];
  const subject = progressBound === undefined ? 'progress' : 'progress without a minority';
  return [`${subject} was not checked, because --request-timeout is shorter than the workload's timeout`];
}

const changedServers = ({ options, tested }: RunState): string[] =>
  tested
    .filter(({ name, digest }) => options.schedule?.servers?.some((one) => one.name === name && one.digest !== digest))
    .map(({ name }) => `${name} is another build than in the recorded run, so this replay may differ`);

function guaranteesOf({ options, progressBound, observer }: RunState): Guarantees {
  const { system, workload, nodes, crash } = options.plan;
  const memoryMs = idMemoryMs(options.plan);
  // A replay repeats operations, and the load of a crash point ends at that point.
  const situations = (options.schedule ?? crash) === undefined ? workload.situations : undefined;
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
    timeDependent: timeDependentFindings(options.plan, observer.has('inaccuracy')),
    needs: requirementOf(system, nodes),
    progress: progressBound,
    logErrors: system.logErrors,
    allowDoubts: system.allowDoubts,
    invariants: system.application?.invariants.map(({ name }) => name),
    limits: system.stdio?.limits,
  };
}

const byNode = (nodes: ReadonlyMap<number, string> = new Map()): Record<string, number[]> =>
  Object.fromEntries(Map.groupBy(nodes.keys(), (index) => nodes.get(index)));
