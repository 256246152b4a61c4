import { clientNodes } from '../../../system-under-test/contract/topology.ts';
import { withConfig } from '../../config/in-use.ts';
import { stagger, until } from '../../workloads/generator/combinators.ts';
import type { Generator } from '../../workloads/generator/generator.ts';
import type { Driver } from '../driver.ts';
import type { RunState } from '../run-state.ts';
import { injectFaults } from './inject-faults.ts';
import { applyLoad } from './load.ts';
import { LoadThrottle } from './load-throttle.ts';
import { makeUpMsOf } from './missing-evidence.ts';
import { selectFaults } from './select-faults.ts';
import { VariedLoad } from './varied-load.ts';

/** The usual driver: the seed chooses the workload's operations, and the times and targets of the faults. */
export const generatedDriver = (): Driver => ({
  prepare(state) {
    const { options, running } = state;
    state.possibleFaults = withConfig(running.definitions?.config, () =>
      selectFaults(options.plan, running.cluster, running),
    );
  },
  load(state) {
    const { timeLimitMs } = state.options.plan;
    const { faults } = state.faults;
    const isWalk = faults.some(({ drives }) => drives !== undefined);
    const varied = isWalk ? variedLoadOf(state) : undefined;
    state.throttle = throttleOf(state);
    // A walk starts only after up to ten faults have run alone, which takes minutes on a system that recovers slowly.
    const usualExtensionMs = (isWalk ? 4 : 1) * timeLimitMs;
    const { loadEndsByMs = Infinity, nowMs } = state.options;
    const spareMs = state.isVirtualTime ? Infinity : Math.max(0, loadEndsByMs - nowMs() - timeLimitMs);
    state.maxMakeUpMs = spareMs / 4;
    const maxExtensionMs = Math.min(usualExtensionMs, Math.max(0, spareMs - makeUpMsOf(state)));
    return applyLoad(state, {
      limitMs: timeLimitMs,
      maxExtensionMs: faults.length > 0 || makeUpMsOf(state) > 0 ? maxExtensionMs : undefined,
      operations: (endNs) => generatedOperations(state, endNs, varied),
      varied,
      faults: (control) => injectFaults(state, control, varied),
    });
  },
});

const idle: Generator = { next: () => ({ kind: 'wait', rest: idle }), update: () => idle };

export function generatedOperations(
  { options, observations }: RunState,
  endNs: number,
  varied?: VariedLoad,
): Generator {
  const { system, nodes, workload, rate } = options.plan;
  if (rate === 0) return until(endNs, idle);
  const load = workload.load(undefined, clientNodes(system.topology, nodes));
  const watched = observations.host?.watchPace(load) ?? load;
  return until(endNs, varied?.pace(rate, watched) ?? stagger(rate, watched));
}

/** Only for a run that a campaign has drawn, in real time. */
function throttleOf({ options: { plan }, observations }: RunState): LoadThrottle | undefined {
  const { host } = observations;
  if (host === undefined || !plan.request.hasDrawnFaults) return undefined;
  const throttle = new LoadThrottle(plan.rate);
  host.onSample = (sample) => throttle.onSample(sample);
  return throttle;
}

/** Only for a walk that a campaign has drawn. */
function variedLoadOf({ options: { plan, environment } }: RunState): VariedLoad | undefined {
  const { leaseMs, object, isOwn } = plan.workload;
  if (!plan.request.hasDrawnFaults || isOwn) return undefined;
  // A client that holds a lease or a subscription must not be held up.
  return new VariedLoad(environment.time, leaseMs === undefined && object !== 'feed');
}
