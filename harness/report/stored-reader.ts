import type { Args } from '../cli/command.ts';
import { extensions } from '../extensions/index.ts';
import { UsageError } from '../support/errors.ts';

/** Opens the directories of a store that hold no run. Both methods may reject with a `UsageError`. */
export interface StoredReader {
  /** As `kindOf` returns it. */
  readonly kind: string;
  page(directory: string, css: string): Promise<string>;
  /** Resolves to the exit code of `faultline replay`. */
  replay(directory: string, args: Args): Promise<number>;
}

/** @throws UsageError */
export function readerOf(kind: string): StoredReader {
  const reader = extensions.find(({ stored }) => stored?.kind === kind)?.stored;
  if (reader === undefined) throw new UsageError(`this build cannot open a directory of ${kind}`);
  return reader;
}
