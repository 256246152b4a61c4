import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { files } from '../../store/names.ts';
import { UsageError } from '../../support/errors.ts';
import { type Args, logToStderr, text } from '../command.ts';
import { historyPath } from '../history-path.ts';
import { maelstromAliases } from './property-check.ts';

/** The model for each Maelstrom workload that has one. */
const models: ReadonlyMap<string, string> = new Map([
  ...Object.entries(maelstromAliases),
  ...['broadcast', 'echo', 'g-set', 'pn-counter', 'unique-ids'].map((name) => [name, name] as const),
  ['kafka', 'maelstrom-kafka'],
]);

/** Adds `--model` if it is missing and the file is in a Maelstrom store, and logs the choice. */
export function withInferredModel(args: Args, file: string): Args {
  if ((text(args, 'model') ?? text(args, 'workload')) !== undefined) return args;
  const workload = workloadOf(file, text(args, 'store')!) ?? '';
  const model = models.get(workload);
  if (model === undefined) return args;
  const isolation =
    workload.startsWith('txn-') && text(args, 'isolation') === undefined
      ? '; if the test had --consistency-models, pass that level as --isolation'
      : '';
  logToStderr(`${file}: using --model ${model} for Maelstrom's ${workload} workload${isolation}`);
  return { ...args, model };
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
