import { join } from 'node:path';
import type { History } from '../../checkers/history/history.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { files } from '../store/names.ts';
import { readRaceRecord } from '../store/race-record.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { kindOf } from '../store/stored-directory.ts';
import { html } from './html.ts';
import { citedOperations } from './messages/focus.ts';
import { readMessages } from './messages/read-messages.ts';
import { racePage } from './race/page.ts';
import { readRunFiles, reportOfHistory } from './run-files.ts';
import { shippedBundle } from './shipped-bundle.ts';

/** Writes `report.html` from the other files of the directory, and returns its path. */
export async function writeReport(directory: string): Promise<string> {
  const path = join(directory, files.report);
  await writeFileAtomic(path, await reportPage(directory));
  return path;
}

/** @throws UsageError for races without a readable record. An interrupted run has a page. */
export async function reportPage(directory: string): Promise<string> {
  const bundle = await shippedBundle('report');
  if (kindOf(directory) === 'races') return racePage(readRaceRecord(join(directory, files.races)), bundle.css);
  const report = await readRunFiles(directory);
  const problems = [...report.problems];
  const messages = await readMessages(join(directory, files.messages), citedOperations(report)).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') problems.push(`${files.messages} cannot be read: ${error.message}`);
      return undefined;
    },
  );
  return html({ ...report, problems }, bundle, messages);
}

export interface HistoryReport {
  readonly history: History;
  /** The page title: the history's file name. */
  readonly title: string;
  readonly verdict: VerdictRecord;
  /** The file to write. */
  readonly to: string;
}

/** Writes the report of an imported history. */
export async function writeHistoryReport({ history, title, verdict, to }: HistoryReport): Promise<void> {
  await writeFileAtomic(to, html(reportOfHistory(history, title, verdict), await shippedBundle('report')));
}
