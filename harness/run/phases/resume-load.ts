/**
 * Statuses and final reads cannot show that a system writes again. So the load is resumed after the recovery until the
 * system serves steadily. This only gathers evidence: `verdict/resumed-load.ts` judges it.
 */
import { nsPerMs, sleep } from '../../support/time.ts';
import { stagger, until } from '../../workloads/generator/combinators.ts';
import { minFailures } from '../availability/outages.ts';
import { describeServices, type Service, toDoubt, toWait } from '../availability/service-log.ts';
import { forLaterPhase } from '../clients/later-phase.ts';
import { kindsLackingAfterFaults, makeUpMsOf } from '../drivers/missing-evidence.ts';
import type { RunState } from '../run-state.ts';
import { minOkOverall } from '../verdict/coverage.ts';
import { idleTimeoutOf } from './idle-timeout.ts';

const pollMs = 50;
/** A twentieth of these are ten failures. */
const minResponses = 200;

/** Whether every node has recovered, and nothing else tests that the system serves again. */
export function mayResumeLoad({ options, running, observations, progressTest, endsEarly }: RunState): boolean {
  const isWhole = running.crashes().length + (running.lostToDamage?.().length ?? 0) === 0;
  const isTestedOtherwise =
    progressTest !== undefined || options.driver.isScripted || options.observers.some(({ checksState }) => checksState);
  return !endsEarly && observations.recoveredNs !== undefined && isWhole && !isTestedOtherwise;
}

/** Resolves to false if it gave up. */
export async function resumeLoad(state: RunState): Promise<boolean> {
  const { plan, environment, signal } = state.options;
  const { workload } = plan;
  // A user's generator may repeat its values in a second load.
  if (workload.isOwn || plan.rate === 0) return true;
  const { activeClients: clients, timeoutAfterLoad: recoveryTimeout, nowNs: startNs } = state;
  const { serviceLog } = clients;
  const { lastNoteNs } = state.recorder;
  serviceLog.explainUntil(lastNoteNs);
  const services = serviceLog.services.filter(({ f }) => workload.operations.includes(f));
  // A companion that lacks evidence does not prolong the run.
  const lacking = state.isCompanion ? [] : kindsLackingAfterFaults(state);
  const awaited = [...(state.unserved ?? []), ...lacking];
  // The final operations test an outage of all kinds.
  let stalled = services.filter(
    ({ f, node, isOut, unserved, successesBefore }) =>
      (isOut && serviceLog.successes - successesBefore >= minFailures) ||
      (node === undefined && unserved > 0 && awaited.includes(f)),
  );
  const hadFault = Number.isFinite(lastNoteNs);
  const relapsing = hadFault ? services.filter((one) => one.keepsRelapsing(toWait)) : [];
  // The load may have ended too soon after the last fault to show a relapse.
  const isWary = hadFault && serviceLog.hasRelapsedOften;
  const isTooSoon = (): boolean => isWary && serviceLog.responsesSinceFault < minResponses;
  if (stalled.length + lacking.length + relapsing.length === 0 && !isTooSoon()) return true;

  const limitMs = idleTimeoutOf(state);
  const mayRecover = stalled.length === 0 || stalled.some(({ f }) => clients.hasServed(f));
  const leftMs = (): number =>
    Math.max(limitMs - (state.nowNs - startNs) / nsPerMs, mayRecover ? (recoveryTimeout?.leftMs ?? 0) : 0);
  const names = describeServices([...stalled, ...relapsing, ...lacking.map((f) => ({ f, node: undefined }))]);
  using _ = state.waitFor(`${names || 'requests'} to succeed again`, leftMs);

  const paced = stagger(plan.rate, forLaterPhase(workload, workload.load('r', clients.nodes)));
  const generator = state.throttle?.limit(paced) ?? paced;
  const timed = state.isVirtualTime ? until(startNs + limitMs * nsPerMs, generator) : generator;
  const served = new AbortController();
  const unserved = clients.watch(minOkOverall);
  const load = clients.work('resumed load', timed, served.signal);
  const isStillOut = (one: Service): boolean => one.unserved > 0 && one.unservedSinceNs < startNs;
  const isUnsteady = (): boolean =>
    stalled.length > 0 || services.some((one) => one.isOut || one.keepsRelapsing(toWait));
  async function watch(): Promise<void> {
    const makeUpEndNs = startNs + makeUpMsOf(state) * nsPerMs;
    const lacksEvidence = (): boolean =>
      (isTooSoon() && state.nowNs < startNs + limitMs * nsPerMs) ||
      (lacking.some((f) => unserved().has(f)) && state.nowNs < makeUpEndNs);
    while (!signal.aborted && (isUnsteady() ? leftMs() > 0 : lacksEvidence())) {
      await sleep(environment.time, pollMs, signal);
      if (!stalled.every(isStillOut)) recoveryTimeout?.recovered();
      stalled = stalled.filter(isStillOut);
    }
    served.abort();
  }
  await Promise.all([load, watch()]);
  return !services.some((one) => one.isOut || one.keepsRelapsing(toDoubt));
}
