/** The phase in which clients read the state after the faults. */

import { canonical } from '../../../checkers/history/tables/values.ts';
import { incidentIn } from '../../store/observations.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import { finalRequirement } from '../../workloads/final-reads.ts';
import type { ClientOperation, Completed, Generator } from '../../workloads/generator/generator.ts';
import { observed } from '../../workloads/generator/observed.ts';
import { hasWeakChecks } from '../../workloads/weak-reads.ts';
import { forLaterPhase } from '../clients/later-phase.ts';
import { maxAfterFaultsMs } from '../clients/repeated-requests.ts';
import { disrupted } from '../drivers/progress-test.ts';
import type { RunState } from '../run-state.ts';
import { whyNotRecovered } from '../verdict/recorded-run.ts';
import { untilConverged } from './convergence.ts';
import { idleTimeoutOf, minFinalIdleTimeoutMs } from './idle-timeout.ts';
import { writeOldKeys } from './old-keys.ts';
import { stayedDown } from './stayed-down.ts';

/**
 * Clients that get wrong responses may continue indefinitely. This limit restarts with each key that is read back, so that a
 * slow system has time for all of them.
 */
const finalLimitMs = 60_000;

/** An operation that succeeds sooner after its first failure has not waited for a recovery. */
const minRecoveryMs = 2000;

/** Lets the reads that keep failing wait for the system, and notices when it serves them again. */
function withRecoveryTimeout(state: RunState, generator: Generator): Generator {
  const { timeoutAfterLoad: recoveryTimeout, activeClients: clients } = state;
  if (recoveryTimeout === undefined || !mayStillRecover(state)) return generator;
  const { workload } = state.options.plan;
  const failingSinceMs = new Map<string, number>();
  function onCompleted({ operation: { f, key = null, node = '' }, type }: Completed): void {
    const identity = canonical([f, key, node]);
    const nowMs = state.nowNs / nsPerMs;
    const sinceMs = failingSinceMs.get(identity) ?? nowMs;
    if (type === 'ok') failingSinceMs.delete(identity);
    else failingSinceMs.set(identity, sinceMs);
    if (type === 'ok' && nowMs - sinceMs >= minRecoveryMs) recoveryTimeout?.recovered();
  }
  const isAwaited = ({ f }: ClientOperation): boolean =>
    recoveryTimeout.leftMs > 0 && clients.hasServed(f) && finalRequirement(workload, f) !== 'none';
  return observed(generator, onCompleted, { isAwaited });
}

/** False if the run has waited in vain, or a node has crashed. */
const mayStillRecover = ({ observations, hasCrashed }: RunState): boolean =>
  whyNotRecovered(observations) === undefined && !hasCrashed;

/** With `isSteady`, the cluster has recovered and serves. */
export async function finalPhase(state: RunState, isSteady: boolean): Promise<void> {
  const { observations, progressTest, statuses } = state;
  const { plan, driver, observers } = state.options;
  const { health, topology } = plan.system;
  const hasOperations = driver.ending?.final ?? true;
  if (progressTest !== undefined) {
    const { before: _, ...test } = progressTest;
    observations.minorityTest = test;
    observations.report('needless-election', disrupted(progressTest, statuses, health));
  }
  // Run these even if the cluster did not recover: the nodes that respond may reveal lost data.
  if (hasOperations && !state.endsEarly) await finalOperations(state);
  if (topology !== undefined && !state.endsEarly)
    observations.report('stayed-down', stayedDown(topology, health, statuses, state.activeClients.finalAttempts));
  if (hasOperations && isSteady && !state.endsEarly) await writeOldKeys(state);
  for (const observer of observers) if (!state.endsEarly) await observer.afterLoad?.(state);
}

async function finalOperations(state: RunState): Promise<void> {
  const { observations, recorder, activeClients: clients } = state;
  const lost = state.running.lostToDamage?.() ?? [];
  const { plan, environment } = state.options;
  const { time } = environment;
  const late = new AbortController();
  const { settleMs, finalDeadlineMs } = plan.workload;
  // A deadline counts from the end of the faults, so the history must show if they have not ended.
  const unhealed = incidentIn(observations, 'heal-failed');
  if (finalDeadlineMs !== undefined && unhealed !== undefined) recorder.note('heal-failed', unhealed.what);
  if (clients.repeats !== undefined) {
    using _ = state.waitFor('earlier requests to be sent again', maxAfterFaultsMs);
    await clients.repeats.afterFaults();
  }
  const mayLag = plan.system.simulation === undefined && (clients.nodes.length > 1 || plan.system.stdio);
  if (settleMs !== undefined && (mayLag || plan.workload.alwaysSettles)) {
    using _ = state.waitFor('the replicas to settle', settleMs);
    await sleep(time, settleMs, state.options.signal);
  }
  const keys = state.keys.all;
  const nodes = clients.nodes.filter((node) => !lost.includes(node));
  if (lost.length > 0) clients.avoided = lost;
  const recoveryTimeout = mayStillRecover(state) ? state.timeoutAfterLoad : undefined;
  const hasServed = plan.workload.operations.every((f) => clients.hasServed(f));
  const mayDiffer = hasWeakChecks(plan.workload, plan.system.reads) && nodes.length > 1;
  if (recoveryTimeout?.isExtensible && mayDiffer && hasServed)
    await untilConverged(state, recoveryTimeout, nodes, keys);
  state.phase('final');
  const idleTimeoutMs = idleTimeoutOf(state);
  const limitMs = Math.max(finalLimitMs, idleTimeoutMs) + (finalDeadlineMs ?? 0);
  const startNs = state.nowNs;
  recorder.lastSuccessNs = startNs;
  recorder.longestStallNs = 0;
  const remainingMs = (): number => limitMs - (state.nowNs - Math.max(startNs, state.keys.progressNs)) / nsPerMs;
  const scheduleCheck = (ms: number) => time.after(ms, checkDeadline);
  let timer = scheduleCheck(idleTimeoutMs);
  function leftMs(): number {
    const idleMs = (state.nowNs - recorder.lastSuccessNs) / nsPerMs;
    return Math.max(Math.min(idleTimeoutMs - idleMs, remainingMs()), hasServed ? (recoveryTimeout?.leftMs ?? 0) : 0);
  }
  function checkDeadline(): void {
    if (leftMs() > 0) timer = scheduleCheck(leftMs());
    else late.abort();
  }
  using _ = state.waitFor('the final operations', leftMs);
  const generator = forLaterPhase(plan.workload, plan.workload.final(nodes, keys));
  await clients.work('final', withRecoveryTimeout(state, generator), late.signal);
  timer.cancel();
  if (state.endsEarly) return;
  if (nodes.length > 0) reportUnread(state);
  if (lost.length > 0)
    observations.note([`the final operations omit ${lost.join(', ')}, which did not recover from damaged files`]);
  const stallMs = recorder.longestStallNs / nsPerMs;
  const idleMs = (state.nowNs - recorder.lastSuccessNs) / nsPerMs;
  const inSeconds = (fixedMs: number, takenMs: number): number =>
    Math.round((recoveryTimeout ? takenMs : fixedMs) / 1000);
  const waitedMs = state.extensibleTimeout?.waitedMs ?? 0;
  const waited = waitedMs > 2 * idleMs ? `, the last of a wait of ${Math.round(waitedMs / 1000)} s` : '';
  if (late.signal.aborted)
    observations.report(
      'final-timeout',
      remainingMs() <= 0 && idleMs < idleTimeoutMs
        ? `the final operations did not finish within ${inSeconds(limitMs, (state.nowNs - startNs) / nsPerMs)} s`
        : `no final operation succeeded for ${inSeconds(idleTimeoutMs, idleMs)} s${waited}`,
    );
  else if (stallMs > minFinalIdleTimeoutMs + (finalDeadlineMs ?? 0)) reportStall(state, stallMs);
}

function reportUnread({ options, observations, keys }: RunState): void {
  const { finalIsLoad } = options.plan.workload;
  const { unread } = keys;
  // The state of an application is read by its invariants, and a lock has none that lasts.
  if (unread === undefined || finalIsLoad) return;
  observations.report('unread-keys', unread);
}

/** After a fault, the system may still have been recovering. A bound judges the stall by itself. */
function reportStall({ observations, activeRecording, progressBound }: RunState, stallMs: number): void {
  const what = `the final operations stalled for ${Math.round(stallMs / 1000)} s`;
  if (activeRecording.schedule.actions.length > 0 || progressBound?.isDeclared) observations.note([what]);
  else observations.report('final-stall', `${what} without a fault (if that is meant, declare allowDoubts: [outage])`);
}
