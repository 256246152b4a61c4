import { statSync } from 'node:fs';
import type { History } from '../../../checkers/history/history.ts';
import type { Paired } from '../../../checkers/history/pairing.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { isPlainFile, readHistoryFile, readHistoryStream } from '../../store/read-history-file.ts';
import { UsageError } from '../../support/errors.ts';
import { displayPath } from '../../support/standard-input.ts';
import { oneLine } from '../../support/terminal.ts';
import { logToStderr } from '../command.ts';
import type { Budget, BudgetResult } from './budget.ts';
import { withCompanion } from './kafka-files.ts';

/** The options for reading a file. */
export type ReadSettings = Omit<ReadOptions, 'name' | 'operationsExpected'>;

/** Smaller files are read almost instantly, so they need no timeout guard. */
const smallFileBytes = 2 ** 22;

/**
 * Reads a history, or returns the limit that stopped the read. A Kafka history is read from both files of its store.
 *
 * @throws UsageError if the file is unreadable or malformed
 */
export async function readWithin(path: string, reading: ReadSettings, budget: Budget): Promise<BudgetResult<History>> {
  const read = await readFile(path, reading, budget);
  if (!read.done) return read;
  let stopped: BudgetResult<History> | undefined;
  const result = await withCompanion(path, read.result, async (otherPath, format) => {
    const other = await readFile(otherPath, { ...reading, format }, budget);
    if (other.done) return other.result;
    stopped = other;
    return undefined;
  });
  return stopped ?? { ...read, result };
}

async function readFile(path: string, reading: ReadSettings, budget: Budget): Promise<BudgetResult<History>> {
  let bytes = 0;
  const onProgress = (bytesRead = bytes): void => {
    bytes = bytesRead;
    budget.checkpoint();
  };
  try {
    const read = isPlainFile(path)
      ? budget.within(() => readHistoryFile(path, reading, onProgress), guardFor(path))
      : await budget.withinAsync((signal) => readHistoryStream(path, reading, onProgress, signal));
    if (read.done) return { done: true, result: requireHistory(read.result, path) };
    const progress = bytes < megabyte ? '' : `, after ${Math.round(bytes / megabyte)} MB`;
    return { done: false, why: `${read.why} while reading the history${progress}` };
  } catch (error) {
    if (error instanceof UsageError || !isSystemError(error)) throw error;
    throw new UsageError(`cannot read '${displayPath(path)}': ${error.message}`, { cause: error });
  }
}

const megabyte = 2 ** 20;

const guardFor = (path: string) => (statSync(path).size > smallFileBytes ? 'guarded' : 'sure to end');

const isSystemError = (error: unknown): error is Error => error instanceof Error && 'code' in error;

export function requireHistory(found: Paired, path: string): History {
  const file = displayPath(path);
  if (found.kind === 'malformed') {
    const first = found.problems[0]!;
    const more = found.count > 1 ? ` (and ${found.count - 1} more)` : '';
    throw new UsageError(`${file}:${first.line}: ${first.what}; ${first.right}${more}`);
  }
  for (const { line, what, right } of found.warnings)
    logToStderr(oneLine(`${file}:${line}: warning: ${what}; ${right}`));
  return found.history;
}
