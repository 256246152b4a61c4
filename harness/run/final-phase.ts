/** The phase in which clients read the state after the faults. */
import { incidentIn } from '../store/observations.ts';
import { randomFrom } from '../support/random.ts';
import { nsPerMs, sleep } from '../support/time.ts';
import type { Clients } from './clients.ts';
import { forLaterPhase } from './load-with-faults.ts';
import type { RunPlan } from './plan.ts';
import type { RunState } from './run-state.ts';

/**
 * The final phase is abandoned after this long without a success, unless the system may take longer to recover. Each
 * final operation reads one key on one node, so there may be many.
 */
const minFinalIdleTimeoutMs = 15_000;
/**
 * Clients that get wrong responses may continue indefinitely. This limit restarts with each key that is read back, so that a
 * slow system has time for all of them.
 */
const finalLimitMs = 60_000;

/** A node may report that it is ready before it serves again. */
export const idleTimeoutOf = ({ system }: RunPlan): number =>
  Math.max(minFinalIdleTimeoutMs, system.processes?.readyWithinMs ?? 0);

export async function finalOperations(state: RunState, clients: Clients, lost: readonly string[]): Promise<void> {
  const { observer, recorder } = state;
  const { plan, environment } = state.options;
  const { time } = environment;
  const late = new AbortController();
  const { settleMs, finalDeadlineMs } = plan.workload;
  const idleTimeoutMs = idleTimeoutOf(plan);
  const limitMs = Math.max(finalLimitMs, idleTimeoutMs) + (finalDeadlineMs ?? 0);
  // A deadline counts from the end of the faults, so the history must show if they have not ended.
  const unhealed = incidentIn(observer, 'heal-failed');
  if (finalDeadlineMs !== undefined && unhealed !== undefined) recorder.note('heal-failed', unhealed.what);
  const mayLag = plan.system.simulation === undefined && (clients.nodes.length > 1 || plan.system.maelstrom);
  if (settleMs !== undefined && (mayLag || plan.workload.alwaysSettles))
    await sleep(time, settleMs, state.options.signal);
  state.phase('final');
  const startNs = state.nowNs;
  recorder.lastSuccessNs = startNs;
  recorder.longestStallNs = 0;
  const remainingMs = (): number => limitMs - (state.nowNs - Math.max(startNs, state.keys.progressNs)) / nsPerMs;
  const scheduleCheck = (ms: number) => time.after(ms, checkDeadline);
  let timer = scheduleCheck(idleTimeoutMs);
  function checkDeadline(): void {
    const idleMs = (state.nowNs - recorder.lastSuccessNs) / nsPerMs;
    const leftMs = remainingMs();
    if (idleMs < idleTimeoutMs && leftMs > 0) timer = scheduleCheck(Math.min(idleTimeoutMs - idleMs, leftMs));
    else late.abort();
  }
  const keys = plan.workload.finalSample ? state.keys.sample(randomFrom(plan.seed, 'final sample')) : state.keys.all;
  const nodes = clients.nodes.filter((node) => !lost.includes(node));
  if (lost.length > 0) clients.avoided = lost;
  await clients.work('final', forLaterPhase(plan.workload, plan.workload.final(nodes, keys)), late.signal);
  timer.cancel();
  // The state of an application is read by its invariants, and a lock has none that lasts.
  if (state.invariants === undefined && !plan.workload.finalIsLoad) observer.note(state.keys.notes());
  if (lost.length > 0)
    observer.note([`the final operations omit ${lost.join(', ')}, which did not recover from damaged files`]);
  const stallMs = recorder.longestStallNs / nsPerMs;
  if (late.signal.aborted)
    observer.report(
      'final-timeout',
      remainingMs() <= 0
        ? `the final operations did not finish within ${limitMs / 1000} s`
        : `no final operation succeeded for ${idleTimeoutMs / 1000} s`,
    );
  else if (stallMs > minFinalIdleTimeoutMs)
    observer.note([
      `the final operations stalled for ${Math.round(stallMs / 1000)} s, which the system's readyWithin of ${idleTimeoutMs / 1000} s allows`,
    ]);
}
