/**
 * Statuses and final reads cannot show that a system writes again. So the load is resumed after the recovery if it ended
 * in a stall, with errors that kept returning after the last fault, or before anything had succeeded after a fault.
 */
import { nsPerMs, sleep } from '../support/time.ts';
import { stagger, until } from '../workloads/generator/combinators.ts';
import { minAttempts } from './availability/outages.ts';
import { idleTimeoutOf } from './final-phase.ts';
import { forLaterPhase } from './load-with-faults.ts';
import { kindsLackingAfterFaults, makeUpMsOf } from './missing-evidence.ts';
import type { RunState } from './run-state.ts';
import type { Streak } from './stalled-operations.ts';
import { minOkOverall } from './verdict/coverage.ts';

const pollMs = 50;

export async function resumeStalledLoad(state: RunState): Promise<void> {
  const { plan, environment, signal } = state.options;
  const { workload } = plan;
  // A user's generator may repeat its values in a second load.
  if (workload.isOwn || plan.rate === 0) return;
  const { activeClients: clients, timeoutAfterLoad: recoveryTimeout, nowNs: startNs } = state;
  const lacking = kindsLackingAfterFaults(state);
  const streaks = new Set([...clients.stalls.stalled, ...clients.stalls.of([...(state.unserved ?? []), ...lacking])]);
  const stalled = [...streaks].filter(({ f }) => workload.operations.includes(f));
  const { intermittentErrors } = clients;
  const { lastNoteNs } = state.recorder;
  const relapsing = Number.isFinite(lastNoteNs) ? intermittentErrors.relapsingSince(lastNoteNs) : [];
  if (stalled.length + lacking.length + relapsing.length === 0) return;

  const atStart = new Map(stalled.map((streak) => [streak, { ...streak }]));
  const isUnbroken = (streak: Readonly<Streak>): boolean =>
    streak.failures > 0 && streak.successesBefore === atStart.get(streak)?.successesBefore;
  const limitMs = idleTimeoutOf(state);
  const mayRecover =
    relapsing.length > 0 || stalled.some((streak) => isRegression(streak) && clients.hasServed(streak.f));
  const leftMs = (): number =>
    Math.max(limitMs - (state.nowNs - startNs) / nsPerMs, mayRecover ? (recoveryTimeout?.leftMs ?? 0) : 0);
  const ofNodes = relapsing.map((node) => `requests at ${node}`);
  const kinds = new Set([...stalled.map(({ f }) => f), ...lacking, ...ofNodes]);
  using _ = state.waitFor(`${[...kinds].join(' and ')} to succeed again`, leftMs);

  const paced = stagger(plan.rate, forLaterPhase(workload, workload.load('r', clients.nodes)));
  const generator = state.throttle?.limit(paced) ?? paced;
  const timed = state.isVirtualTime ? until(startNs + limitMs * nsPerMs, generator) : generator;
  const served = new AbortController();
  const unserved = clients.watch(minOkOverall);
  const load = clients.work('resumed load', timed, served.signal);
  let waiting = stalled;
  let unsteady = relapsing;
  async function watch(): Promise<void> {
    while (waiting.length + unsteady.length > 0 && leftMs() > 0 && !signal.aborted) {
      await sleep(environment.time, pollMs, signal);
      if (!waiting.every(isUnbroken)) recoveryTimeout?.recovered();
      waiting = waiting.filter(isUnbroken);
      unsteady = unsteady.filter((node) => !intermittentErrors.worksAgain(node));
    }
    const endNs = waiting.length > 0 ? 0 : state.nowNs + makeUpMsOf(state) * nsPerMs;
    while (lacking.some((f) => unserved().has(f)) && state.nowNs < endNs && !signal.aborted)
      await sleep(environment.time, pollMs, signal);
    served.abort();
  }
  await Promise.all([load, watch()]);

  const failing = waiting
    .filter(isRegression)
    .filter((streak) => streak.failures >= (atStart.get(streak)?.failures ?? 0) + minAttempts);
  const erring = unsteady.filter((node) => intermittentErrors.failsOftenSince(node, startNs)).sort();
  if (failing.length + erring.length === 0 || signal.aborted) return;
  const what = failing.length > 0 ? describe(failing) : `many requests at ${erring.join(', ')}`;
  const seconds = Math.round((recoveryTimeout?.waitedMs ?? limitMs) / 1000);
  state.observer.report(
    'stalled-operation',
    `after the faults ended, ${what} kept failing for ${seconds} s, although the nodes were ready`,
  );
}

/** A node that has never served an operation has nothing to recover. The verdict judges it as an outage. */
const isRegression = ({ node, hasSucceeded }: Readonly<Streak>): boolean => node === undefined || hasSucceeded;

/** `add at n1, n2 and read`. */
function describe(streaks: readonly Readonly<Streak>[]): string {
  const names = [...Map.groupBy(streaks, ({ f }) => f)].map(([f, own]) => {
    const nodes = own.map(({ node }) => node);
    return nodes.includes(undefined) ? f : `${f} at ${nodes.sort().join(', ')}`;
  });
  return names.sort().join(' and ');
}
