import type { Crash, RunningCluster } from '../../environments/cluster/environment.ts';
import { exitMessage } from '../../environments/cluster/node-log.ts';
import type { Observations } from '../../store/observations.ts';
import { namesInterruptSignal } from '../../support/interrupt.ts';
import type { RunState } from '../run-state.ts';

export type Exits = Pick<Observations, 'crashes' | 'exitsUnderFaults'>;

/** The exits that neither the harness nor its environment caused. Call it before the nodes are stopped. */
export function observeExits(state: RunState, running: RunningCluster | undefined): Exits {
  const { options, observer } = state;
  const intact = running?.infrastructureError() === undefined ? running : undefined;
  const all = intact?.crashes() ?? [];
  const crashes = options.signal.aborted ? withoutInterrupted(state, all) : all;
  observer.report('failed-start', failedStart(state, crashes));
  if (!observer.has('failed-start'))
    observer.report('unconfirmed-loop', options.environment.unconfirmedLoop?.(crashes, options.earlierLoop));
  const exitsUnderFaults = (intact?.exitsUnderFaults?.() ?? []).filter(
    ({ how }) => !(options.signal.aborted && namesInterruptSignal(how)),
  );
  return { crashes: [...crashes], exitsUnderFaults };
}

/**
 * A child leaves the harness's process group only after its fork. So a Ctrl-C in between also kills the node, tracer or
 * supervisor that is starting, which is no failure of that process.
 */
function withoutInterrupted({ crashPoint, observer }: RunState, crashes: readonly Crash[]): Crash[] {
  const killed = crashes.filter(({ how }) => namesInterruptSignal(how));
  if (killed.some(({ node }) => node === crashPoint?.failure?.node)) delete crashPoint?.failure;
  observer.incidents = observer.incidents.filter(
    ({ kind, what }) => kind !== 'infrastructure-error' || !namesInterruptSignal(what),
  );
  return crashes.filter((crash) => !killed.includes(crash));
}

/** A server that exits before it ever served is more likely misconfigured than buggy. */
function failedStart(state: RunState, [crash]: readonly Crash[]): string | undefined {
  const { plan, runDirectory } = state.options;
  const isReference = state.isVirtualTime && plan.system.simulation !== undefined;
  if (!state.observer.has('not-ready') || crash === undefined || isReference || state.crashPoint?.failure !== undefined)
    return undefined;
  const { node, how, logTail } = crash;
  const log = `its log ${runDirectory && `${runDirectory}/${node}.log `}ends with: ${exitMessage(logTail)}`;
  return `node ${node} did not start: it terminated with ${how} before the cluster was ready; ${log}`;
}
