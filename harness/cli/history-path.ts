import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { latestIn } from '../store/latest.ts';
import { files, latest } from '../store/names.ts';
import { kindOf } from '../store/stored-directory.ts';
import { UsageError } from '../support/errors.ts';
import { shellCommand } from '../support/format.ts';

/** History file names in order of preference: faultline's, then Jepsen's and Maelstrom's from most to least precise. */
const historyFileNames = ['history.jsonl', 'history.edn', 'history.txt', 'jepsen.log'];

/**
 * Resolves an argument to a history file. The argument is a file or a run directory, either as a path or relative to
 * the store, such as `latest`.
 *
 * @throws UsageError
 */
export function historyPath(argument: string, store: string): string {
  const given = inStoreOrAsGiven(argument, store);
  if (argument === latest && !existsSync(given)) throw new UsageError(`latest: no runs in '${store}'`);
  if (!isDirectory(given)) return given;
  const found = historyFileNames.map((name) => join(given, name)).find((path) => existsSync(path));
  if (found !== undefined) return found;
  const clients = readdirSync(given).filter((name) => existsSync(join(given, name, 'operations.json')));
  if (clients.length > 0)
    throw new UsageError(
      `'${given}' has a file for each client; concatenate them: cat ${join(given, '*', 'operations.json')} | faultline check - --model kv`,
    );
  const hint = existsSync(join(given, files.verdict)) ? ' (a worker does not send the history of a pass)' : '';
  throw new UsageError(`'${given}' has no history: expected one of ${historyFileNames.join(', ')}${hint}`);
}

/** @throws UsageError for races */
export function inStoreOrAsGiven(argument: string, store: string): string {
  const inStore = argument === latest ? latestIn(store) : join(store, argument);
  const path = !existsSync(argument) && existsSync(inStore) ? inStore : argument;
  if (kindOf(path) !== 'races') return path;
  const command = (name: string): string => shellCommand(['faultline', name, path]);
  throw new UsageError(
    `'${argument}' holds races, which have no history to check or export. To see their results, run ${command('report')}; to test their findings again, run ${command('replay')}`,
  );
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    throw new UsageError(`cannot read '${path}': ${(error as Error).message}`, { cause: error });
  }
}
