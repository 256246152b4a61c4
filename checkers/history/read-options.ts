import type { Format } from './formats/detect-format.ts';
import type { PairingOptions } from './pairing-options.ts';

/** How to read a history. */
export interface ReadOptions extends PairingOptions {
  /** The file format. Default: the result of `detectFormat`. */
  readonly format?: Format;
  /** The file name, used if the format cannot be detected from the content. */
  readonly name?: string;
  /**
   * Rename `get` and `put` to `read` and `write`, and `final-read` to a `read` in the final phase. Default: only in EDN
   * and Jepsen's logs.
   *
   * In other formats, a custom model may use the original names.
   */
  readonly plainNames?: boolean;
  /**
   * The `operations` of the model or checker that will check the history; `plainNames` leaves these names alone.
   *
   * If it lists `txn` but no `read` or `write`, those become transactions where their values are micro-operations.
   */
  readonly operations?: readonly string[];
  /**
   * Whether values are `[key, value]` pairs, as in Jepsen's independent workloads. Default: if they look like it.
   *
   * See `keysOutOfValues` for the heuristic. Pairs that are tagged as tuples are always split.
   */
  readonly keyed?: boolean;
  /** In a file of Porcupine's, keep each `Input` and `Output` whole, for a model with `rawPayloads`. */
  readonly rawPayloads?: boolean;
}
