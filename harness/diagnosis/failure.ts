import type { Role, StoryLine } from '../store/diagnosis.ts';

/** An operation or node that exhibits a failure. */
export interface Affected {
  /** The history index of the invocation; absent if a node is affected rather than an operation. */
  readonly operation?: number;
  /** The relevant time: when a lost write was acknowledged, or when a stale read returned. */
  readonly atNs: number;
  /** The node that served the operation, if known. */
  readonly node?: string;
}

/** When and where the counterexample happened. */
export interface Proof {
  /** The last correct observation. */
  readonly fromNs: number;
  /** The first wrong one. */
  readonly toNs: number;
  /** When the writes that contradict each other had ended, if a later read only revealed that. */
  readonly causedByNs?: number;
  /** The nodes that took part. */
  readonly nodes: readonly string[];
  /** The node that showed the violation. */
  readonly node?: string | undefined;
  /** No other affected operation showed it earlier. */
  readonly isFirst?: boolean;
}

/** A finding interpreted against the history, before it is related to any faults. */
export interface Failure {
  /** See `Diagnosis.kind`. */
  readonly kind: string;
  /** Lower is more severe. */
  readonly rank: number;
  readonly headline: string;
  /** Replaces the sentence about faults, for a failure that is explained by something else. */
  readonly sentence?: string;
  /** A plural label for the affected operations: `lost writes`. */
  readonly what: string;
  /** The complete list, in time order. */
  readonly affected: readonly Affected[];
  /** The counterexample and its causes, in history order. */
  readonly operations: readonly {
    readonly operation: number;
    readonly role: Role;
    /** Replaces the raw response in the story: `83 elements, 84 is missing`. */
    readonly answer?: string;
  }[];
  /** Events other than operations and faults that belong in the story, such as lost replies. */
  readonly events?: readonly StoryLine[];
  /** Absent if the failure has no time, like a cluster that did not recover. */
  readonly proof?: Proof | undefined;
  /** Sentences with further facts. */
  readonly remarks?: readonly string[];
  /** See `Diagnosis.messages`. */
  readonly messages?: readonly string[];
  /** The failures over which this one was chosen. */
  readonly others?: readonly Failure[];
}
