import type { Explainer } from '../diagnosis/run-facts.ts';
import type { ClusterPlan } from '../environments/cluster/environment.ts';
import type { MinCounts } from '../store/run-record.ts';
import type { FinalPhases } from '../store/schedule/recording.ts';
import type { Schedule } from '../store/schedule/schedule.ts';
import type { RunState } from './run-state.ts';

/**
 * Decides what clients and faults do during the load. Each attempt at a run has exactly one, which may keep state: see
 * `drivers/`, and `Extension.driver`. The methods are in the order of their calls.
 */
export interface Driver {
  /** The schedule that it repeats, for which the cluster is then prepared. */
  readonly replayed?: Schedule;
  /** The phases that follow the load; by default all. */
  readonly ending?: FinalPhases;
  /** It needs exact conditions, and has its own waits. So the run sends no requests of its own, and is never extended. */
  readonly isScripted?: true;
  /** A failed start may be its own doing, and so gets no advice. */
  readonly disturbsStart?: boolean;
  /** Replaces the usual counts that a pass needs. */
  readonly minCounts?: MinCounts;

  configure?(cluster: ClusterPlan): ClusterPlan;
  /** The nodes have started. @throws UsageError if they cannot have its faults */
  prepare?(state: RunState): void;
  /** Before the wait for the nodes to become ready. Resolves to false if the run ends here. */
  afterStart?(state: RunState): Promise<boolean>;
  /** Its faults are healed when it resolves. */
  load(state: RunState): Promise<void>;
  /** Before the recovery, unless the run ends early. */
  afterLoad?(state: RunState): Promise<void>;
  /** The nodes have stopped. Adds to the observations. */
  report?(state: RunState): void;
  readonly explain?: Explainer;
}

/** Such a load cannot go on until it has brought about what a pass needs. */
export const hasFixedLoad = ({ replayed, isScripted }: Driver): boolean => (replayed ?? isScripted) !== undefined;
