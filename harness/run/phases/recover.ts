/** The phase in which a run waits for its nodes to recover from the faults. */

import { readyTimeoutMs } from '../../environments/catalogue.ts';
import { seconds } from '../../support/format.ts';
import { nsPerMs, sleep } from '../../support/time.ts';
import type { Workload } from '../../workloads/workload.ts';
import { minAttempts } from '../availability/outages.ts';
import type { RunState } from '../run-state.ts';
import { lostTimeIn } from '../verdict/host-load.ts';
import { uncomparedReplicas } from '../verdict/replicas.ts';
import type { WaitOptions } from './readiness.ts';
import { withoutStatus } from './readiness.ts';

export async function recover(state: RunState): Promise<void> {
  state.phase('recover');
  const fromNs = state.nowNs;
  await waitForNodes(state);
  if (state.observations.recoveredNs === undefined || state.hasCrashed) return;
  await untilStartsFinish(state);
  await untilCompared(state, fromNs);
}

async function waitForNodes(state: RunState): Promise<void> {
  const { stopsAtCrash, observations, progressBound, nowNs: fromNs } = state;
  const { recoveryTimeout, extensibleTimeout, unserved, started } = state;
  const { environment, plan } = state.options;
  const proofMs = Math.max(...[state, ...state.companions].map(({ options }) => proofMsOf(options.plan.workload)));
  if (progressBound !== undefined) recoveryTimeout?.beginStrictly(progressBound.withinMs + proofMs);
  else if (unserved === undefined) recoveryTimeout?.begin();
  recoveryTimeout?.backdate(Math.max(state.recorder.lastNoteNs, state.activeClients.failingSinceNs) / nsPerMs);
  // The load has ended because its own wait was in vain.
  const waitedMs = unserved === undefined ? 0 : (extensibleTimeout?.waitedMs ?? 0);
  const wait = { stopsAtCrash, waitedMs, onRequest: state.observeStatus };
  const limitMs =
    progressBound?.withinMs ?? (extensibleTimeout ? minLimitMs : readyTimeoutMs(plan.system, plan.environment));
  using _ = state.waitFor('the nodes to recover', extensibleTimeout ? () => extensibleTimeout.leftMs : limitMs);
  // Most systems recover before this, and so are spared the scans of all processes.
  const watch =
    (progressBound ?? environment.isVirtualTime)
      ? undefined
      : environment.time.after(usualRecoveryMs, () => watchCpuWaits(state));
  const first = await started.untilRecovered({ ...wait, goesOn: whileImproving(state) }, limitMs);
  watch?.cancel();
  const firstEndNs = state.nowNs;
  const mayRecover = first.missing !== undefined && !state.endsEarly && started.running.crashes().length === 0;
  const extraMs = mayRecover ? timeToMakeUp(state, fromNs) : 0;
  const extraWait = { ...wait, waitedMs: waitedMs + (firstEndNs - fromNs) / nsPerMs };
  const { missing, statuses } = extraMs > 0 ? await started.untilRecovered(extraWait, extraMs) : first;
  state.statuses = statuses;

  const healErrors = state.nemesis?.healing.errors ?? [];
  if (healErrors.length > 0) observations.report('heal-failed', `healing failed: ${healErrors.join('; ')}`);
  else if (missing === undefined) observations.recoveredNs = state.nowNs;
  if (missing === undefined && state.nowNs - fromNs > usualRecoveryMs * nsPerMs) recoveryTimeout?.recovered();
  // Without a bound, it is enough that the nodes recovered in the time that they really had.
  const overdue = progressBound === undefined ? missing : first.missing;
  if (overdue !== undefined && !observations.has('heal-failed')) {
    const toNs = missing === undefined ? firstEndNs : state.nowNs;
    const stopped = observations.statusLog.stoppedIn(statuses, state.nowNs);
    const since = stopped.map(({ node, atNs }) => `; ${node} has the same index as at ${seconds(atNs)}`).join('');
    const what = `after the faults ended, ${overdue}${since}`;
    const nodes = [...withoutStatus(statuses), ...stopped.map(({ node }) => node)];
    observations.incidents.push({ kind: 'slow-recovery', what, fromNs, toNs, stopped, nodes });
  }
  const [crash] = started.running.crashes();
  state.hasCrashed = crash !== undefined;
  if (stopsAtCrash && crash !== undefined) observations.report('stopped-early', `${crash.node} crashed`);
}

/** A node may serve although its `afterStart` keeps failing. */
async function untilStartsFinish(state: RunState): Promise<void> {
  const { running } = state;
  const { environment, plan, signal } = state.options;
  const endNs = state.nowNs + readyTimeoutMs(plan.system, plan.environment) * nsPerMs;
  while (running.steps?.unfinished !== undefined && state.nowNs < endNs && !state.endsEarly)
    await sleep(environment.time, pollMs, signal);
  const what = state.endsEarly ? undefined : running.steps?.unfinished;
  state.observations.report(
    'unfinished-start',
    what && `${what} (if that response is normal, accept it with 'succeeds')`,
  );
}

/** Replicas that apply entries of their own, such as heartbeats, are not always at the same index. */
async function untilCompared(state: RunState, sinceNs: number): Promise<void> {
  const { observations, options, started } = state;
  const endNs = state.nowNs + maxComparisonMs * nsPerMs;
  const isDue = (): boolean => uncomparedReplicas(observations.statusLog.samples, sinceNs).length > 0;
  while (observations.hasLoadSamples && isDue() && state.nowNs < endNs && !state.endsEarly) {
    await sleep(options.environment.time, pollMs, options.signal);
    await started.untilRestarted({ limitMs: 0, onRequest: state.observeStatus });
  }
}

const pollMs = 25;
const maxComparisonMs = 3000;
const usualRecoveryMs = 1000;
/** For a run that has already waited in vain during its load. */
const minLimitMs = 3000;

/** The time for enough attempts to fail after the bound. */
const proofMsOf = ({ timeoutMs, attempts }: Workload): number => (minAttempts + 1) * (attempts * timeoutMs + 1000);

/** It is an improvement if another node responds, or if all do and the last replica of a group advances. */
function whileImproving(state: RunState): WaitOptions['goesOn'] {
  const { extensibleTimeout: recoveryTimeout, nowNs: fromNs, running } = state;
  if (recoveryTimeout === undefined) return undefined;
  const { system, environment } = state.options.plan;
  let best: { readonly responding: number; readonly applied: number } | undefined;
  return (statuses) => {
    const given = [...statuses.values()].filter((status) => status !== undefined);
    const groups = given.length === statuses.size ? [...Map.groupBy(given, ({ group }) => group).values()] : [];
    const lasts = groups.map((members) => Math.min(...members.map(({ applied = 0 }) => applied)));
    const now = { responding: given.length, applied: lasts.reduce((sum, index) => sum + index, 0) };
    best ??= now;
    if (now.responding > best.responding || now.applied > best.applied) {
      best = now;
      recoveryTimeout.improved();
    }
    // A crashed node stays down, but the others still get the time to start.
    const crashed = running.crashes().map(({ node }) => node);
    if (crashed.length === 0) return recoveryTimeout.leftMs > 0;
    const isStarting = [...statuses].some(([node, status]) => status === undefined && !crashed.includes(node));
    return isStarting && state.nowNs - fromNs < readyTimeoutMs(system, environment) * nsPerMs;
  };
}

/** Lets the samples of the host show how long each node waits for a CPU. That scans all processes. */
export function watchCpuWaits({ observations, options, running }: RunState): void {
  for (const node of options.plan.nodes) observations.host?.watchNode(node, () => running.machine?.pidsOf(node) ?? []);
}

/** The host will take some of the extra time too. */
const extraPerLostMs = 3;

/** Nodes get back the time that the host took from them. Otherwise the slightest load would excuse a missed bound. */
function timeToMakeUp({ observations: { host }, options, nowNs }: RunState, fromNs: number): number {
  if (host === undefined) return 0;
  host.endSample();
  return extraPerLostMs * lostTimeIn(host.observations, { fromNs, toNs: nowNs }, options.plan.nodes).ms;
}
