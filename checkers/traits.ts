/** What a built-in checker declares about itself. Commands, live checks and diagnosis use nothing else. */
export interface Traits {
  /** One line for `faultline list models`. */
  readonly summary?: string;
  /**
   * What a pass shows, as a user would say it, in at most 33 characters: `a lock has one holder`. A campaign has one line
   * for all checkers with the same words. Default: one promise for each of the `violations`, such as `no lost write`.
   */
  readonly promise?: string;
  /** The kinds of violation that break another promise, by their names in the finding's `details.violations`. */
  readonly promiseByKind?: Readonly<Record<string, string>>;
  /** The promises that a pass shows only if a count is positive, each with the name of that count in `details`. */
  readonly evidenceByPromise?: Readonly<Record<string, string>>;
  /** It never reports a violation, so its pass shows no promise. */
  readonly onlyNotes?: true;
  /** No later event can undo a violation, whatever the checker's options, so a run may stop at the first one. */
  readonly prefixClosed?: true;
  /** The property holds for a history if and only if it holds for each of its keys. */
  readonly perKey?: true;
  /**
   * A property of sets or transactional lists that, if it holds for all keys, holds for any subset. A live check misses a
   * violation that spans several keys once one of them is evicted.
   */
  readonly keySubsets?: true;
  /** The verdict depends on where a session ends, which is unclear if a process continues after an unknown outcome. */
  readonly perSession?: true;
  /** The kinds of violation that the checker reports, most severe first. */
  readonly violations?: Readonly<Record<string, ViolationKind>>;
  /** How diagnosis builds the counterexample. By default, it shows the operations of the checker's first example. */
  readonly counterexample?: CounterexampleStyle;
}

export type CounterexampleStyle =
  | 'counter'
  | 'final-total'
  | 'gossip'
  | 'job'
  | 'lock'
  | 'request'
  | 'scan'
  | 'set'
  | 'watch';

/**
 * How reports present one kind of violation. The texts are templates: `{key}` and `{node}` are those of the affected
 * operations if they all have the same, and other names are `fields` of the violation. Text in square brackets is omitted
 * if one of its names has no value.
 */
export interface ViolationKind {
  /** The category by which campaigns group failures: `lost write`. */
  readonly kind: string;
  /** At most 12 words: `An element[ of {key}] was lost`. */
  readonly headline: string;
  /** The headline for several violations, with `{count}`. By default, the count is appended to `headline`. */
  readonly many?: string;
  /** A plural label for the affected operations: `lost writes`. */
  readonly what: string;
  /** For requests and jobs: `acknowledged` if the acknowledged request dates the violation, and not the first. */
  readonly moment?: string;
  /** Replaces the raw response of the offending operation in the story. */
  readonly culprit?: string;
  /** Replaces the raw responses of the other operations. */
  readonly cause?: string;
}

/** The only promise that a value breaks if no client wrote it, or if its write failed. */
export const onlyWritten = 'reads return only written values';
