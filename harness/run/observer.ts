import type { Incident } from '../store/observations.ts';
import type { OperationWrapper } from './clients/clients.ts';
import type { RunState } from './run-state.ts';

export type EarlyStop = Omit<Extract<Incident, { kind: 'stopped-early' }>, 'kind'>;

/**
 * Adds evidence to the history or the observations of one attempt at a run, which has any number of them: see
 * `Extension.observers`. The methods are in the order of their calls. Before the load, they may throw an `EnvironmentError`.
 */
export interface Observer {
  /** It checks the system's state, instead of the clients' reads. The run stops at a violation, and resumes no load. */
  readonly checksState?: true;

  beforeSetUp?(state: RunState): Promise<void>;
  beforeLoad?(state: RunState): Promise<void>;
  /** Runs until `stop` is aborted, or resolves early to the reason why more load is useless. */
  duringLoad?(stop: AbortSignal): Promise<EarlyStop | undefined>;
  /** Wraps each operation of the clients. At most one observer has it. */
  readonly perform?: OperationWrapper;
  /** After the final operations, unless the run ends early. */
  afterLoad?(state: RunState): Promise<void>;
  /** Before the nodes stop, also after an error. */
  close?(state: RunState): Promise<void>;
}
