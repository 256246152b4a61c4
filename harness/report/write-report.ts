import { join } from 'node:path';
import type { History } from '../../checkers/history/history.ts';
import { writeFileAtomic } from '../store/atomic-file.ts';
import { files } from '../store/names.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import { html } from './html.ts';
import { citedOperations } from './messages/focus.ts';
import { readMessages } from './messages/read-messages.ts';
import { readRunFiles, reportOfHistory } from './run-files.ts';
import { shippedBundle } from './shipped-bundle.ts';

/**
 * Writes `report.html` and returns its path. It needs only `run.json`, `history.jsonl` and `verdict.json`, so it can be
 * regenerated later, even for an interrupted run.
 */
export async function writeReport(runDirectory: string): Promise<string> {
  const [report, bundle] = await Promise.all([readRunFiles(runDirectory), shippedBundle('report')]);
  const path = join(runDirectory, files.report);
  const problems = [...report.problems];
  const messages = await readMessages(join(runDirectory, files.messages), citedOperations(report)).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') problems.push(`${files.messages} cannot be read: ${error.message}`);
      return undefined;
    },
  );
  await writeFileAtomic(path, html({ ...report, problems }, bundle, messages));
  return path;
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
