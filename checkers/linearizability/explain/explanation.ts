import type { Attempt } from './dead-end.ts';

export type { Attempt } from './dead-end.ts';

/** Why a key is not linearizable. Operations are given by their number in the history. */
export interface Explanation {
  /**
   * The violating operation.
   *
   * The first operation whose completion makes the history so far non-linearizable.
   */
  readonly operation: number;
  /**
   * The operation that no order explains; usually the same as `operation`.
   *
   * It differs if `operation` could have explained it while pending, but no longer can now that it has failed or
   * returned.
   */
  readonly unexplained: number;
  /** The kind of violation, such as `stale read` or `lost append`, if it is known. */
  readonly anomaly?: string;
  /** The operations of the short argument that `paragraph` gives, ascending. Missing if it describes `shrunk` instead. */
  readonly proof?: readonly number[];
  /**
   * The operations that were pending at that point, including `operation`.
   *
   * Only the last 100 indeterminate operations are listed.
   */
  readonly pending: readonly number[];
  /**
   * The operations to look at first, ascending.
   *
   * `operation`, `misreported`, and `proof` or else the definite operations of the shrunk history and `sources`.
   */
  readonly involved: readonly number[];
  /** Acknowledged operations of `shrunk.maybe` that wrote the values which the others observed. */
  readonly sources?: readonly number[];
  /** Operations that were reported as failed, but plausibly took effect, which would explain the violation. */
  readonly misreported: readonly number[];
  /** A linearization of the history up to that point; missing if the limits left no time to find one. */
  readonly prefix: readonly number[] | undefined;
  /** The object's possible states at that point, as text. */
  readonly states: readonly string[];
  /** The result of applying each pending operation to each of these states. */
  readonly attempts: readonly Attempt[];
  /** The reason, in one sentence. */
  readonly why: string;
  /** The contradiction in full. */
  readonly paragraph: string;
  /** The smallest subhistory with the same contradiction; missing if the history was not shrunk. */
  readonly shrunk: ShrunkHistory | undefined;
}

/** A few operations of a history that contradict each other. Operations are named by their number in the history. */
export interface ShrunkHistory {
  /** Operations taken as recorded, in order of invocation. No order explains them. */
  readonly core: readonly number[];
  /** Operations treated as indeterminate, whatever their recorded outcome. */
  readonly maybe: readonly number[];
  /** The core operation that determines the starting state, if the history's prefix was truncated. */
  readonly anchor: number | undefined;
  /** The starting state, formatted by the model. */
  readonly begins: string;
  /** The set elements or registers that the history was restricted to, if any, as JSON. */
  readonly facets: readonly string[] | undefined;
  /** The number of operations on this key before and after shrinking. */
  readonly before: number;
  readonly after: number;
  /** The number of candidates tested. */
  readonly tests: number;
  /** Elapsed milliseconds; `undefined` for a check without a clock. */
  readonly ms: number | undefined;
  /** True if no single core operation can be weakened further; false if a limit ended shrinking early. */
  readonly minimal: boolean;
}

/** Caps the operations listed. A shrunk history that is larger than this is not reported. */
export const maxInvolved = 1000;

export const sortedUnion = (some: readonly number[], others: readonly number[]): number[] =>
  [...new Set([...some, ...others])].sort((a, b) => a - b);
