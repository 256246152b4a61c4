import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { maelstromAliases } from '../../../cli/check/property-check.ts';
import { type Args, logToStderr, text } from '../../../cli/command.ts';
import { historyPath } from '../../../cli/history-path.ts';
import { files } from '../../../store/names.ts';
import { UsageError } from '../../../support/errors.ts';

/** The model for each Maelstrom workload that has one. */
const models: ReadonlyMap<string, string> = new Map([
  ...Object.entries(maelstromAliases),
  ...['broadcast', 'echo', 'g-set', 'pn-counter', 'unique-ids'].map((name) => [name, name] as const),
  ['kafka', 'maelstrom-kafka'],
]);

/** The model for a file in a Maelstrom store. Logs the choice. */
export function inferredModel(file: string, args: Args): string | undefined {
  const workload = workloadOf(file, text(args, 'store')!) ?? '';
  const model = models.get(workload);
  if (model === undefined) return undefined;
  const isolation =
    workload.startsWith('txn-') && text(args, 'isolation') === undefined
      ? '; if the test had --consistency-models, pass that level as --isolation'
      : '';
  logToStderr(`${file}: using --model ${model} for Maelstrom's ${workload} workload${isolation}`);
  return model;
}

/** Maelstrom writes to `store/WORKLOAD/TIMESTAMP/`. A faultline run names its own workload. */
function workloadOf(file: string, store: string): string | undefined {
  let directory: string;
  try {
    directory = realpathSync(dirname(historyPath(file, store)));
  } catch (error) {
    // The check itself reports a missing file.
    if (error instanceof UsageError) return undefined;
    throw error;
  }
  if (existsSync(join(directory, files.run))) return undefined;
  const parent = dirname(directory);
  const isInStore = /^\d{8}T\d{6}/.test(basename(directory)) || basename(dirname(parent)) === 'store';
  return isInStore ? basename(parent) : undefined;
}
