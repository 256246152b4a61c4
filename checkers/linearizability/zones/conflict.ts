/** Why a part is not linearizable. Operations, and the values that they write, are named by their number in the part. */
export type Conflict =
  /** A read found, or a compare-and-set that took effect started from, a value that nothing can have written. */
  | { readonly kind: 'unwritten'; readonly op: number }
  /** Two compare-and-sets that took effect started from one value, which was written once. */
  | { readonly kind: 'twice'; readonly first: number; readonly second: number }
  /** A compare-and-set that took effect started from its own value, directly or through other compare-and-sets. */
  | { readonly kind: 'cycle'; readonly op: number }
  /** A read returned before the writer of its value was invoked. */
  | { readonly kind: 'early'; readonly op: number }
  /** An operation on this value returned before the invocation of an operation on an earlier value in its chain. */
  | { readonly kind: 'chain'; readonly segment: number }
  /** Two blocks, identified by their first segments, must each precede the other. */
  | { readonly kind: 'blocks'; readonly one: number; readonly other: number }
  /** A compare-and-set reported a mismatch, although the register held its expected value throughout. */
  | { readonly kind: 'denied'; readonly op: number }
  /** Like `denied`, where the value must still have been present because nothing can have replaced it. */
  | { readonly kind: 'unreplaced'; readonly op: number };
