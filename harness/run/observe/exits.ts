import type { Crash } from '../../environments/cluster/environment.ts';
import { exitMessage } from '../../environments/cluster/node-log.ts';
import type { Observations } from '../../store/observations.ts';
import { isInterruptSignal } from '../../support/interrupt.ts';
import type { RunState } from '../run-state.ts';

/**
 * The exits that neither the harness nor its environment caused. Call it before the nodes are stopped. A child leaves the
 * harness's process group only after its fork, so a Ctrl-C in between also kills the node that is starting.
 */
export function observeExits(state: RunState): Pick<Observations, 'crashes' | 'exitsUnderFaults'> {
  const { options, observations, cluster: running } = state;
  const intact = running?.infrastructureError() === undefined ? running : undefined;
  const isOwnExit = ({ how }: Pick<Crash, 'how'>): boolean => !(options.signal.aborted && isInterruptSignal(how));
  const all = intact?.crashes() ?? [];
  const crashes = all.filter(isOwnExit);
  if (all.some((crash) => !isOwnExit(crash) && crash.node === state.crashPoint?.failure?.node))
    delete state.crashPoint?.failure;
  observations.report('failed-start', failedStart(state, crashes));
  if (!observations.has('failed-start'))
    observations.report('unconfirmed-loop', options.environment.unconfirmedLoop?.(crashes, options.earlierLoop));
  return { crashes, exitsUnderFaults: (intact?.exitsUnderFaults?.() ?? []).filter(isOwnExit) };
}

/** A server that exits before it ever served is more likely misconfigured than buggy. */
function failedStart(state: RunState, [crash]: readonly Crash[]): string | undefined {
  const { plan, runDirectory } = state.options;
  const isReference = state.isVirtualTime && plan.system.simulation !== undefined;
  if (
    !state.observations.has('not-ready') ||
    crash === undefined ||
    isReference ||
    state.crashPoint?.failure !== undefined
  )
    return undefined;
  const { node, how, logTail } = crash;
  const log = `its log ${runDirectory && `${runDirectory}/${node}.log `}ends with: ${exitMessage(logTail)}`;
  return `node ${node} did not start: it terminated with ${how} before the cluster was ready; ${log}`;
}
