import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isListedDirectory } from '../store/listed-directories.ts';
import { files } from '../store/names.ts';
import type { VerdictRecord } from '../store/run-record.ts';
import type { Report } from './data/report.ts';

/** Only the newest sibling runs are read, because a store may hold thousands. */
const maxRunsRead = 50;

/** Runs of the same system, workload and faults that failed in the same way. */
export async function similarFailures(directory: string, kind: string): Promise<NonNullable<Report['similar']>> {
  const group = dirname(directory);
  const own = basename(directory);
  const entries = await readdir(group, { withFileTypes: true });
  const names = entries.filter((entry) => isListedDirectory(entry) && entry.name !== own).map(({ name }) => name);
  const newest = names.sort().reverse().slice(0, maxRunsRead);
  const found = await Promise.all(
    newest.map(async (name) => {
      const headline = await headlineOf(join(group, name, files.verdict), kind);
      return headline === undefined ? [] : [{ name, headline, href: `../${encodeURIComponent(name)}/${files.report}` }];
    }),
  );
  return found.flat();
}

/** The headline of a run with this kind of failure; undefined for other runs and unreadable directories. */
async function headlineOf(path: string, kind: string): Promise<string | undefined> {
  try {
    const { diagnosis } = JSON.parse(await readFile(path, 'utf8')) as Partial<VerdictRecord>;
    return diagnosis?.kind === kind ? String(diagnosis.headline) : undefined;
  } catch {
    return undefined;
  }
}
