import { join, relative } from 'node:path';
import { withServerLinks } from '../../report/navigation.ts';
import { withCommandsFor } from '../../report/relocate-report.ts';
import { reportPage } from '../../report/write-report.ts';
import { files } from '../../store/names.ts';
import { readHead } from '../../store/record-heads.ts';
import { openInStore, runInStore } from './store-file.ts';
import type { StoreUpdates } from './store-updates.ts';

/**
 * The report in the directory with this URL path, with links to the server's views. For a running, interrupted or
 * pruned run, it is rendered from the current files without being stored.
 */
export async function servedReport(store: string, path: string, updates: StoreUpdates): Promise<string | undefined> {
  const run = await runInStore(store, path);
  const head = run === undefined ? undefined : readHead(run);
  const isRunning = head?.isRunning === true;
  const stored = isRunning ? undefined : await storedReport(store, path);
  const page = stored ?? (run && (await reportPage(run, { isRunning })));
  if (page === undefined) return undefined;
  const id = decodeURIComponent(path);
  const campaign = (await updates.campaignOf(id)) ?? head?.run.campaign;
  return withServerLinks(withCommandsFor(page, id, relative('', join(store, id))), campaign);
}

async function storedReport(store: string, path: string): Promise<string | undefined> {
  const file = await openInStore(store, `${path}/${files.report}`);
  return file?.readFile('utf8').finally(() => file.close());
}
