/** The phase in which a run waits for its nodes to recover from the faults. */
import type { RunningCluster } from '../cluster/environment.ts';
import { seconds } from '../support/format.ts';
import type { RunState } from './run-state.ts';
import type { StartedSystem } from './started-system.ts';
import { lostTimeIn } from './verdict/host-load.ts';

export async function recover(state: RunState, started: StartedSystem): Promise<void> {
  state.phase('recover');
  const { stopsAtCrash, observer, progressBound, nowNs: fromNs } = state;
  const wait = { stopsAtCrash, onRequest: state.observeStatus };
  const { environment } = state.options;
  // Most systems recover before this, and so are spared the scans of all processes.
  const watch =
    (progressBound ?? environment.isVirtualTime)
      ? undefined
      : environment.time.after(usualRecoveryMs, () => watchCpuWaits(state, started.running));
  const first = await started.untilRecovered(wait, progressBound?.withinMs);
  watch?.cancel();
  const firstEndNs = state.nowNs;
  const extraMs = first.missing === undefined || state.endsEarly ? 0 : timeToMakeUp(state, fromNs);
  const { missing, statuses } = extraMs > 0 ? await started.untilRecovered(wait, extraMs) : first;
  state.statuses = statuses;

  const healErrors = state.nemesis?.healing.troubles ?? [];
  if (healErrors.length > 0) observer.report('heal-failed', `healing failed: ${healErrors.join('; ')}`);
  else if (missing === undefined) observer.recoveredNs = state.nowNs;
  // Without a bound, it is enough that the nodes recovered in the time that they really had.
  const isSlow = (progressBound === undefined ? missing : first.missing) !== undefined;
  if (isSlow && !observer.has('heal-failed')) {
    const toNs = missing === undefined ? firstEndNs : state.nowNs;
    const stopped = observer.statusLog.stoppedIn(statuses, state.nowNs);
    const since = stopped.map(({ node, atNs }) => `; ${node} has the same index as at ${seconds(atNs)}`).join('');
    const what = `after the faults ended, ${first.missing}${since}`;
    observer.incidents.push({ kind: 'slow-recovery', what, fromNs, toNs, stopped });
  }
  const [crash] = started.running.crashes();
  if (stopsAtCrash && crash !== undefined) observer.report('stopped-early', `${crash.node} crashed`);
}

const usualRecoveryMs = 1000;

/** Lets the samples of the host show how long each node waits for a CPU. That scans all processes. */
export function watchCpuWaits({ observer, options }: RunState, running: RunningCluster): void {
  for (const node of options.plan.nodes) observer.host?.watchNode(node, () => running.pidsOf?.(node) ?? []);
}

/** The host will take some of the extra time too. */
const extraPerLostMs = 3;

/** Nodes get back the time that the host took from them. Otherwise the slightest load would excuse a missed bound. */
function timeToMakeUp({ observer: { host }, options, nowNs }: RunState, fromNs: number): number {
  if (host === undefined) return 0;
  host.endSample();
  return extraPerLostMs * lostTimeIn(host.observations, { fromNs, toNs: nowNs }, options.plan.nodes).ms;
}
