/** The phase in which the nodes stop, after the last operation or after an error. */

import { withAdvice } from '../../environments/cluster/failure-advice.ts';
import { incidentIn, type LogSearch, type Observations } from '../../store/observations.ts';
import { EnvironmentError } from '../../support/errors.ts';
import { workloadsIn } from '../../workloads/sharing.ts';
import type { UncheckedRun } from '../check-run.ts';
import { checkedCompanions, shareClusterState } from '../companions/phases.ts';
import { observeExits } from '../observe/exits.ts';
import { observationsOf } from '../observe/observations-of.ts';
import type { RunState } from '../run-state.ts';

export type Stopped = Pick<Observations, 'crashes' | 'exitsUnderFaults' | 'logs'>;

/** A Ctrl-C may also have killed the tracer or the supervisor, which is no failure of theirs. See `observeExits`. */
export function reportInfrastructure({ observations, running, options }: RunState): void {
  if (!options.signal.aborted) observations.report('infrastructure-error', running.infrastructureError());
}

/** Rethrows the error, or its cause, unless an interrupt has made the start or the set-up fail. Such a run is undecided. */
export function reportError(state: RunState, error: unknown): void {
  if (!(error instanceof EnvironmentError)) throw error;
  const { redactor, cluster: running } = state;
  error.message = redactor.text(error.message, 'message');
  const cause = running?.infrastructureError();
  if (running !== undefined && cause !== undefined)
    throw new EnvironmentError(redactor.text(withAdvice(cause, running), 'message'), { cause: error });
  if (!state.options.signal.aborted || state.clients !== undefined) throw error;
  state.observations.report('not-ready', state.interrupted);
}

export async function stop(state: RunState, searchLogs: (() => LogSearch) | undefined): Promise<Stopped> {
  const { cluster: running } = state;
  state.phase('stop');
  state.observations.host?.stop();
  const exits = observeExits(state);
  let logs: LogSearch | undefined;
  try {
    for (const observer of state.options.observers) await observer.close?.(state);
    await running?.stop();
  } finally {
    logs = searchLogs?.() ?? running?.logSearch?.();
  }
  state.changedFiles = running?.changedFiles?.() ?? [];
  state.messages = running?.messages?.().counts;
  state.end();
  return { ...exits, logs };
}

export function uncheckedRunOf(state: RunState, stopped: Stopped, warnings: readonly string[]): UncheckedRun {
  state.observations.note([...warnings, ...(state.system?.notes ?? [])]);
  if (!state.isCompanion) addAdvice(state);
  shareClusterState(state);
  const companions = checkedCompanions(state).map((companion) => {
    const others = workloadsIn(state.options.plan.request.workload).filter(
      (name) => name !== companion.options.plan.workload.name,
    );
    companion.observations.note([`it shared its cluster with ${others.join(', ')}, whose load differs in a replay`]);
    return uncheckedRunOf(companion, stopped, []);
  });
  return { state, observations: observationsOf(state, stopped), statements: state.cluster?.statements?.(), companions };
}

/** For nodes that never became ready, or whose tracer has failed. */
function addAdvice({ options, observations, cluster: running }: RunState): void {
  const failure = incidentIn(observations, 'infrastructure-error', 'failed-start', 'not-ready');
  if (running === undefined || failure === undefined || options.signal.aborted || options.driver.disturbsStart) return;
  if (observations.has('not-ready') || running.infrastructureError() !== undefined)
    failure.what = withAdvice(failure.what, running, { hasTimedOut: failure.kind === 'not-ready' });
}
