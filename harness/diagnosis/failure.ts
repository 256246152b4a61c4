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

/** A finding interpreted against the history, before it is related to any faults. */
export interface Failure {
  /** See `Diagnosis.kind`. */
  readonly kind: string;
  /** Lower is more severe. The most severe failure of a run is reported; the first one wins a tie. */
  readonly rank: number;
  readonly headline: string;
  /** Replaces the sentence about faults, for a failure that is explained by something else. */
  readonly sentence?: string;
  /** A plural label for the affected operations: `lost writes`. */
  readonly what: string;
  /** The noun that the sentence uses for them if the headline has another subject: `transactions`. */
  readonly noun?: string;
  /** The participle for what happened to them at `atNs`: `acknowledged`, `answered`. */
  readonly moment: string;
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
  /** For a failure that the statuses of these nodes showed, and no operation. */
  readonly seen?: { readonly nodes: readonly string[]; readonly atNs: number };
  /** When the counterexample was processed in the background, and by which workers, if known. */
  readonly background?: { readonly workers: readonly string[]; readonly fromNs: number; readonly toNs: number };
  /**
   * Builds the counterexample for another affected operation, given its invocation index. Undefined if there is none.
   */
  readonly counterexampleFor?: (operation: number) => Failure['operations'] | undefined;
}

/** The `moment` to use instead of `answered` if some of the operations never got a response. */
export const inProgress = 'in progress';
