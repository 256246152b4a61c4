/** Statuses and final reads cannot show that a system writes again, so a load that ended in such a stall is resumed. */
import { nsPerMs, sleep } from '../support/time.ts';
import { stagger, until } from '../workloads/generator/combinators.ts';
import { minAttempts } from './availability/outages.ts';
import { idleTimeoutOf } from './final-phase.ts';
import { forLaterPhase } from './load-with-faults.ts';
import type { RunState } from './run-state.ts';

const pollMs = 50;

export async function resumeStalledLoad(state: RunState): Promise<void> {
  const { plan, environment, signal } = state.options;
  const { workload } = plan;
  const { stalls, nodes } = state.activeClients;
  const stalled = [...new Set([...stalls.stalled, ...stalls.of(state.unserved ?? [])])].filter(({ f }) =>
    workload.operations.includes(f),
  );
  // A user's generator may repeat its values in a second load.
  if (stalled.length === 0 || workload.isOwn || plan.rate === 0) return;
  const failuresBefore = new Map(stalled.map((streak) => [streak, streak.failures]));
  const successesBefore = new Map(stalled.map((streak) => [streak, streak.successesBefore]));
  const { patienceAfterLoad: patience, nowNs: startNs } = state;
  const limitMs = idleTimeoutOf(state);
  const isPatient = stalled.some(({ f }) => state.activeClients.hasServed(f));
  const elapsedMs = (): number => (state.nowNs - startNs) / nsPerMs;
  const leftMs = (): number => Math.max(limitMs - elapsedMs(), isPatient ? (patience?.leftMs ?? 0) : 0);
  using _ = state.waitFor(`${[...new Set(stalled.map(({ f }) => f))].join(' and ')} to succeed again`, leftMs);
  const generator = stagger(plan.rate, forLaterPhase(workload, workload.load('r', nodes)));
  const served = new AbortController();
  const timed = patience === undefined ? until(startNs + limitMs * nsPerMs, generator) : generator;
  const load = state.activeClients.work('resumed load', timed, served.signal);
  let waiting = stalled;
  async function watch(): Promise<void> {
    while (waiting.length > 0 && leftMs() > 0 && !signal.aborted) {
      await sleep(environment.time, pollMs, signal);
      const rest = waiting.filter(
        (streak) => streak.successesBefore === successesBefore.get(streak) && streak.failures > 0,
      );
      if (rest.length < waiting.length) patience?.recovered();
      waiting = rest;
    }
    served.abort();
  }
  await Promise.all([load, watch()]);
  const failing = waiting.filter((streak) => streak.failures >= (failuresBefore.get(streak) ?? 0) + minAttempts);
  const names = [...Map.groupBy(failing, ({ f }) => f)].map(([f, streaks]) =>
    streaks.some(({ node }) => node === undefined)
      ? f
      : `${f} at ${streaks
          .map(({ node }) => node)
          .sort()
          .join(', ')}`,
  );
  if (failing.length === 0 || signal.aborted) return;
  state.observer.report(
    'stalled-operation',
    `after the faults ended, ${names.sort().join(' and ')} kept failing for ${Math.round((patience?.waitedMs ?? limitMs) / 1000)} s, although the nodes were ready`,
  );
}
