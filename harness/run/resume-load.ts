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
  const stalled = stalls.stalled.filter(({ f }) => workload.operations.includes(f));
  // A user's generator may repeat its values in a second load.
  if (stalled.length === 0 || workload.isOwn || plan.rate === 0) return;
  const failuresBefore = new Map(stalled.map((streak) => [streak, streak.failures]));
  const limitMs = idleTimeoutOf(plan);
  const endNs = environment.time.nowNs() + limitMs * nsPerMs;
  const generator = stagger(plan.rate, forLaterPhase(workload, workload.load('r', nodes)));
  const served = new AbortController();
  const load = state.activeClients.work('resumed load', until(endNs, generator), served.signal);
  let waiting = stalled;
  async function watch(): Promise<void> {
    while (waiting.length > 0 && environment.time.nowNs() < endNs && !signal.aborted) {
      await sleep(environment.time, pollMs, signal);
      waiting = stalls.stalled.filter((streak) => waiting.includes(streak));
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
    `after the faults ended, ${names.sort().join(' and ')} kept failing for ${limitMs / 1000} s, although the nodes were ready`,
  );
}
