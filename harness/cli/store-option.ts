import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Argv } from 'yargs';
import { UsageError } from '../support/errors.ts';
import { type Args, requiredText, text } from './command.ts';

export const storeOption = (argv: Argv): Argv =>
  argv.option('store', { type: 'string', default: 'store', describe: 'directory of stored runs' });

/** The absolute path of the store. @throws UsageError if it does not exist */
export function existingStore(args: Args): string {
  const store = resolve(requiredText(args, 'store'));
  if (statSync(store, { throwIfNoEntry: false })?.isDirectory()) return store;
  throw new UsageError(`--store: no such directory: '${text(args, 'store')}'`);
}
