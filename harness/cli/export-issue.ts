/** `faultline export RUN --format issue`: a bug report as Markdown, or as an archive with the run's files. */

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import type { Report } from '../report/data/report.ts';
import { tar } from '../report/export/tar.ts';
import { issueMarkdown } from '../report/issue/issue.ts';
import { readRunFiles } from '../report/run-files.ts';
import type { Diagnosis } from '../store/diagnosis.ts';
import { files, keptDataDirectory } from '../store/names.ts';
import { UsageError } from '../support/errors.ts';
import { logToStderr } from './command.ts';

interface Violation {
  readonly directory: string;
  readonly report: Report;
  readonly diagnosis: Diagnosis;
}

const records = [
  files.run,
  files.verdict,
  files.history,
  files.schedule,
  files.observations,
  files.violation,
  files.requests,
  files.reproduction,
  files.recipe,
];

/** @throws UsageError */
export async function issueText(given: string): Promise<string> {
  const { report, diagnosis } = await violationIn(given);
  return issueMarkdown(report, diagnosis);
}

/** A `.tar.gz` with one directory, which is a run that can be replayed. @throws UsageError */
export async function issueArchive(given: string): Promise<AsyncIterable<Buffer>> {
  if (process.stdout.isTTY) throw new UsageError('--with-data writes an archive: add "> issue.tar.gz" to the command');
  const { directory, report, diagnosis } = await violationIn(given);
  const top = basename(directory);
  const isRedacted = report.issue?.record !== undefined;
  const names = readdirSync(directory).filter(
    (name) => records.some((record) => record === name) || (isRedacted && name.endsWith('.log')),
  );
  const hasData = existsSync(join(directory, keptDataDirectory));
  // The name stays hidden, so that the data does not travel on if the run is unpacked into a store.
  if (hasData) names.push(keptDataDirectory);
  const replay = report.replay && { replay: [...report.replay.slice(0, -1), top] };
  const texts: [string, string][] = [['issue.md', issueMarkdown({ ...report, ...replay }, diagnosis)]];
  for (const [name, text] of Object.entries(report.issue?.record?.definitions ?? {}))
    texts.push([`${files.system}/${basename(name)}`, text]);
  logToStderr(`faultline: warning: ${hasData ? dataWarning : whyNoData(report)}`);
  if (!isRedacted) logToStderr('faultline: warning: the archive has no logs, because they may contain secrets');
  // An error destroys the last stream, whose reader then gets it.
  return pipeline(tar({ top, directory, names, texts }), createGzip(), () => undefined);
}

const dataWarning =
  'the data directories in this archive are not redacted. They may contain secrets and everything that the system stored, so share the archive only with people who may read those';

const whyNoData = ({ issue }: Report): string =>
  issue?.record?.data.directories.some(({ isKept }) => isKept)
    ? 'the archive has no data directories: they stay in the store of the machine that ran the test, so export the run there'
    : 'the archive has no data directories, because the run kept none; see issue.md';

async function violationIn(given: string): Promise<Violation> {
  const directory = realpathSync(given);
  if (!existsSync(join(directory, files.run)))
    throw new UsageError(
      `--format issue needs a run of faultline, but '${given}' has no ${files.run}; for a history file, use "Copy for an issue" in the report of faultline check`,
    );
  const report = await readRunFiles(directory);
  const { verdict, diagnosis } = report.verdict ?? {};
  if (diagnosis !== undefined) return { directory, report, diagnosis };
  const found = verdict === undefined ? 'it has no verdict' : `its verdict is ${verdict}`;
  throw new UsageError(
    `--format issue needs a run with an explained violation, but ${[found, ...report.problems].join('; ')}: '${given}'`,
  );
}
