/** The waits between faults for a cluster to serve again. If it never does, the load ends, and the run turns to its recovery. */

import type { NemesisOptions } from '../../../nemesis/nemesis.ts';
import type { Statuses } from '../../../system-under-test/contract/health.ts';
import { reportingNodes } from '../../../system-under-test/contract/topology.ts';
import { lagging } from '../../../system-under-test/kit/client/consensus-health.ts';
import type { RunningCluster } from '../../environments/cluster/environment.ts';
import { defined } from '../../support/defined.ts';
import { nsPerMs, sleep, type Time } from '../../support/time.ts';
import { currentMembers, queryStatuses, untilReady } from '../phases/readiness.ts';
import { lateMs } from '../phases/recovery-timeout.ts';
import type { RunState } from '../run-state.ts';

const minRejoinMs = 5000;
const pollMs = 50;

interface Goal {
  readonly awaited: string;
  readonly missed: string;
}

const service: Goal = { awaited: 'the cluster to serve', missed: 'the cluster had stopped serving' };
const replication: Goal = { awaited: 'the replicas to catch up', missed: 'a replica did not catch up' };

const servedOnlyWhenIdle =
  "after a fault, the cluster did not serve again until its load had stopped (if that is normal, add 'allowDoubts: [outage]')";

/** How long a node usually needs to be ready again. */
export const rejoinMsOf = ({ options, extensibleTimeout }: RunState): number =>
  minRejoinMs + 3 * Math.max(options.plan.failoverMs ?? 0, extensibleTimeout?.startMs ?? 0);

/**
 * Right after a fault, a node may report that it is ready because it has not yet learned that its peers have expelled it.
 * So each node that has served must do so again. That is limited, because a former leader may never serve again.
 */
export async function untilEachServes(
  lastServedNs: ReadonlyMap<string, number>,
  limitMs: number,
  time: Time,
  signal: AbortSignal,
): Promise<void> {
  const sinceNs = time.nowNs();
  const isWaiting = (): boolean => [...lastServedNs.values()].some((ns) => ns < sinceNs);
  while (isWaiting() && time.nowNs() < sinceNs + limitMs * nsPerMs && !signal.aborted)
    await sleep(time, pollMs, signal);
}

export interface ServiceControl {
  readonly stop: AbortSignal;
  /** In real time, aborts once the clients have stopped. Nothing can then show that the cluster serves. */
  readonly idle: AbortSignal;
  /** Ends the faults and the load, because the cluster has stopped serving. */
  readonly endLoad: () => void;
}

export function serviceWaits(
  state: RunState,
  running: RunningCluster,
  { stop, idle, endLoad }: ServiceControl,
): Pick<NemesisOptions, 'untilReady' | 'untilServed' | 'untilCaughtUp'> {
  const { recoveryTimeout, recorder } = state;
  const { plan, environment } = state.options;
  const { failoverMs, nodes, system, request, workload } = plan;
  const whileLoaded = AbortSignal.any([stop, idle]);
  const wait = { running, health: system.health, nodes, time: environment.time, signal: stop, stopsAtCrash: true };

  async function until(goal: Goal, isReached: () => boolean | Promise<boolean>, signal: AbortSignal): Promise<void> {
    const own = defined(recoveryTimeout, 'only a run in real time gives up');
    using _ = state.waitFor(`${goal.awaited} after a fault`, () => own.leftMs);
    if (await own.until(isReached, AbortSignal.any([signal, idle]))) return;
    if (signal.aborted && own.waitedMs < lateMs) return;
    // The clients ran out of time before the cluster did.
    if (!signal.aborted && idle.aborted && own.waitedMs < Math.max(lateMs, rejoinMsOf(state))) return endLoad();
    // The wait goes on after the load. Other faults may have been active meanwhile.
    own.begin(recorder.lastNoteNs / nsPerMs);
    state.unserved = state.activeClients.failingKinds;
    if (signal.aborted) return;
    state.observations.note([`the load ended early, because ${goal.missed}`]);
    if (goal === service) state.observations.report('unserved-load', servedOnlyWhenIdle);
    endLoad();
  }
  const untilServed = (isServed: () => boolean | Promise<boolean>, signal = stop): Promise<void> =>
    until(service, isServed, signal);

  async function untilCaughtUp(signal: AbortSignal): Promise<void> {
    let target: Statuses | undefined;
    let lastLag: string | undefined;
    async function hasCaughtUp(): Promise<boolean> {
      const members = currentMembers(running, reportingNodes(system.topology, nodes));
      const statuses = await queryStatuses({ running, system, nodes: members, onRequest: state.observeStatus });
      target ??= statuses;
      const lag = lagging(statuses, target);
      if (lag !== lastLag) recoveryTimeout?.improved();
      lastLag = lag;
      return lag === undefined;
    }
    await until(replication, hasCaughtUp, signal);
  }

  async function isReady(): Promise<boolean> {
    const { missing } = await untilReady({ ...wait, limitMs: 1000 });
    if (running.crashes().length > 0 || running.infrastructureError() !== undefined) return true;
    // A user's operations may come to fail by design.
    const mayFail = workload.isOwn === true || workload.object === 'request';
    return missing === undefined && (mayFail || state.activeClients.failingKinds.length === 0);
  }

  function nodesReturn(): NemesisOptions['untilReady'] {
    if (recoveryTimeout?.isExtensible && (request.hasDrawnFaults || failoverMs !== undefined))
      return async () => {
        await untilEachServes(state.activeClients.lastServedNs, failoverMs ?? 0, environment.time, whileLoaded);
        await untilServed(isReady);
      };
    return failoverMs === undefined ? undefined : () => untilReady({ ...wait, limitMs: rejoinMsOf(state) });
  }
  // The reference systems are tested with the same steps on virtual time, where status requests would change the run.
  const comparesReplicas =
    recoveryTimeout !== undefined && state.observations.statusLog.hasIndexes && system.simulation === undefined;
  const untilBack = nodesReturn();
  /** A replica that is stuck would turn the next fault of a minority into an outage, which proves less. */
  async function untilReplicated(): Promise<void> {
    await untilBack?.();
    if (!stop.aborted) await untilCaughtUp(stop);
  }
  return {
    untilReady: untilBack && comparesReplicas ? untilReplicated : untilBack,
    untilServed: recoveryTimeout && untilServed,
    untilCaughtUp: comparesReplicas ? untilCaughtUp : undefined,
  };
}
