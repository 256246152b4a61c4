/**
 * A report shows a stored run as one HTML page. This file writes it; `data/` prepares its content, and `page/` draws
 * it.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { History } from '../../checkers/history/history.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { readVerdictRecord } from '../store/layout.ts';
import { files } from '../store/names.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { verdictLine } from '../store/run-summary.ts';
import { kindOf } from '../store/stored-directory.ts';
import { describeDiskError } from '../support/disk-errors.ts';
import { UsageError } from '../support/errors.ts';
import { describeCaughtError } from '../support/terminal.ts';
import { html } from './html.ts';
import { citedOperations } from './messages/focus.ts';
import { readMessages } from './messages/read-messages.ts';
import { withCampaignLink } from './navigation.ts';
import { plainPage } from './plain-page.ts';
import { readRunFiles, reportOfHistory } from './run-files.ts';
import { shippedBundle } from './shipped-bundle.ts';
import { readerOf } from './stored-reader.ts';

const logFailure = (message: string): void => void process.stderr.write(`faultline: ${message}\n`);

/**
 * Writes `report.html` from the other files of the directory, and returns its path. If the page cannot be built, an
 * earlier report stays, or else a plain page has the verdict and the error. @throws a disk error, or UsageError
 */
export async function writeReport(directory: string, onFailure = logFailure): Promise<string> {
  const path = join(directory, files.report);
  const page = await reportPage(directory).catch((error: unknown) => {
    if (error instanceof UsageError || describeDiskError(error) !== undefined) throw error;
    const message = describeCaughtError('the report could not be built', error);
    onFailure(message);
    return existsSync(path) ? undefined : plainPageOf(directory, message);
  });
  if (page !== undefined) await writeFileAtomic(path, page);
  return path;
}

async function plainPageOf(directory: string, message: string): Promise<string> {
  const read = await readVerdictRecord(directory);
  return plainPage({ title: read.ok ? verdictLine(read.record) : basename(directory), message });
}

/** @throws UsageError for races without a readable record. An interrupted run has a page. */
export async function reportPage(directory: string, { isRunning = false } = {}): Promise<string> {
  const bundle = await shippedBundle('report');
  const kind = kindOf(directory) ?? 'run';
  if (kind !== 'run' && isRunning)
    return plainPage({ title: 'The races are still running', message: 'Reload this page once they have ended.' });
  if (kind !== 'run') return readerOf(kind).page(directory, bundle.css);
  const report = await readRunFiles(directory);
  const problems = [...report.problems];
  const messages = await readMessages(join(directory, files.messages), citedOperations(report)).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') problems.push(`${files.messages} cannot be read: ${error.message}`);
      return undefined;
    },
  );
  const page = html({ ...report, problems, ...(isRunning && { isRunning }) }, bundle, messages);
  return withCampaignLink(page, directory, report.run?.campaign);
}

/** The report of an imported history, whose file name is the title. */
export async function historyPage(history: History, title: string, verdict: VerdictRecord): Promise<string> {
  return html(reportOfHistory(history, title, verdict), await shippedBundle('report'));
}
