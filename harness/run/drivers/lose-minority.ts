/** On virtual time, the load ends with a test of the progress that the system guarantees. */
import { preparationMs, progressTestFault } from '../../../nemesis/minority.ts';
import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import { randomFrom } from '../../support/random.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { stagger, until, withChance } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import { toleratesAnyMinority } from '../availability/needs.ts';
import { forLaterPhase } from '../clients/later-phase.ts';
import { queryStatuses, untilReady } from '../phases/readiness.ts';
import type { RunState } from '../run-state.ts';
import { type ProgressTestResult, testProgress } from './progress-test.ts';
import { excludedFrom } from './select-faults.ts';

interface ProgressLimits {
  /** The system's guaranteed bound for all nodes to serve again after every fault is healed. */
  readonly healthyMs: number;
  /**
   * The bound for every kind of operation to succeed: `healthyMs` plus the time that clients may spend waiting for a
   * lost node.
   */
  readonly servedMs: number;
}

/** Undefined if progress is not checked, because the run uses real time or the system guarantees none. */
export function progressLimits({ progressBound, isVirtualTime, options }: RunState): ProgressLimits | undefined {
  if (progressBound === undefined || progressBound.hasShortTimeout || !isVirtualTime) return undefined;
  const { timeoutMs, attempts } = options.plan.workload;
  return { healthyMs: progressBound.withinMs, servedMs: progressBound.withinMs + timeoutMs * attempts };
}

/** The operations of the test, which starts at `endNs`. */
export function progressLoad(state: RunState, { healthyMs, servedMs }: ProgressLimits, endNs: number): Generator {
  const { system, nodes, workload, seed, rate } = state.options.plan;
  const more = forLaterPhase(workload, workload.load('m', clientNodes(system.topology, nodes)));
  // A repair may delay the test, which ends the load in any case.
  const lastNs = state.repairGate ? Infinity : endNs + (healthyMs + preparationMs + servedMs) * nsPerMs;
  return until(lastNs, withChance(randomFrom(seed, 'majority'), stagger(rate, more)));
}

interface MinorityPlan {
  /** The end of the load with faults. */
  readonly endNs: number;
  readonly limits: ProgressLimits;
  readonly stop: AbortSignal;
}

/** Waits for all nodes to serve, and then takes a minority down. */
export async function loseMinority(
  state: RunState,
  { endNs, limits, stop }: MinorityPlan,
): Promise<ProgressTestResult | undefined> {
  const { plan, environment } = state.options;
  const { time } = environment;
  const { health } = plan.system;
  const onRequest = state.observeStatus;
  const { running, activeClients: clients } = state;
  await sleep(time, Math.max(0, endNs - time.nowNs()) / nsPerMs, stop);
  if (stop.aborted) return undefined;
  // Check this first: the next election could bring back a node that was unable to rejoin by itself.
  const ready = await untilReady({
    running,
    health,
    nodes: plan.nodes,
    time,
    limitMs: limits.healthyMs,
    signal: stop,
    onRequest,
  });
  if (stop.aborted) return undefined;
  if (ready.missing !== undefined) {
    state.observations.report(
      'not-converged',
      `the nodes did not reach the same state after healing: ${ready.missing}`,
    );
    return undefined;
  }
  return await testProgress({
    cluster: state.activeRecording.recorderOf(progressTestFault).cluster,
    time,
    seed: plan.seed,
    withinMs: limits.servedMs,
    needsAllNodes: !toleratesAnyMinority(plan.system),
    isExcluded: (fault) => excludedFrom(plan, fault) !== undefined,
    respondsAfterMs: health.progress?.answersAfterMs?.(plan.options),
    watchResponses: () => clients.watchResponses(),
    begin: () => {
      state.phase('progress');
      return clients.watch(1);
    },
    queryStatuses: () => queryStatuses({ running, nodes: plan.nodes, onRequest }),
    avoid: (nodes) => {
      clients.avoided = nodes;
    },
    note: (f, value) => state.recorder.note(f, value),
    signal: stop,
  });
}
