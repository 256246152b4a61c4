import { basename } from 'node:path';
import { historyPage } from '../../report/write-report.ts';
import { deriveDoubts } from '../../store/run-doubts.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { describeDiskError } from '../../support/disk-errors.ts';
import { describeCaughtError } from '../../support/terminal.ts';
import type { OutputFile } from '../output-file.ts';
import type { CheckedFile } from './check-file.ts';
import { findingsOf } from './findings.ts';

/**
 * Writes the HTML report of a checked file, unless the file could not be read. An error is returned instead of
 * thrown, because it does not affect the verdict.
 */
export async function writeCheckReport(
  { file, verdict, results, history, checkMs }: CheckedFile,
  to: Pick<OutputFile, 'write'>,
): Promise<string | undefined> {
  if (history === undefined) return undefined;
  const why = verdict.kind === 'pass' ? '' : verdict.why;
  try {
    const findings = findingsOf(results, history);
    const evidence = { findings, coverage: [] };
    const record: VerdictRecord = {
      version: 2,
      verdict: verdict.kind,
      why,
      doubts: deriveDoubts(evidence),
      ...evidence,
      checkMs,
    };
    await to.write(await historyPage(history, basename(file), record));
    return undefined;
  } catch (error) {
    return describeDiskError(error) ?? describeCaughtError('the report could not be written', error);
  }
}
