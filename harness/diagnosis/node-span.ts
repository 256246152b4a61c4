import type { ActionState } from '../../nemesis/actions/wording.ts';

/** A temporary condition of a node. */
export type NodeState = ActionState | 'leader' | 'repair';

/** An interval during which a node was under a fault, was being repaired or was the leader. */
export interface NodeSpan {
  readonly node: string;
  readonly state: NodeState;
  readonly fromNs: number;
  readonly toNs: number;
  /** `partitioned from n1 and n2`, `clock 12.4 s ahead`. */
  readonly text: string;
  /** The short form of `text`, if it differs from `state`: `cannot receive` for a one-way partition. */
  readonly label?: string;
  /** The fault's name in the history: `partition`, `figure-8`. Absent for a leader and a repair. */
  readonly fault?: string;
}

/** Statuses are sampled at least once a second. Nothing is known about a longer gap. */
export const maxSampleGapNs = 1.2e9;
