import type { StoredReader } from '../extensions/extension.ts';
import { extensions } from '../extensions/index.ts';
import { UsageError } from '../support/errors.ts';

/** @throws UsageError */
export function readerOf(kind: string): StoredReader {
  const reader = extensions.find(({ stored }) => stored?.kind === kind)?.stored;
  if (reader === undefined) throw new UsageError(`this build cannot open a directory of ${kind}`);
  return reader;
}
