/** Hashes source files, so that copies of a checkout get the same digest wherever they are. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import { filesUnder, nearestWith } from '../../config/programs/sources.ts';
import { UsageError } from '../../support/errors.ts';
import { attempt, statsOf } from '../../support/paths.ts';

export const codeVersionVariable = 'FAULTLINE_CODE_VERSION';

const lockFiles = ['package-lock.json', 'npm-shrinkwrap.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock'];

const defaultLimits = { entries: 50_000, bytes: 256 * 2 ** 20 };

/** The nearest directory with a lock file, at or above the file's and below the home directory; else the file's. */
export const projectOf = (file: string): string => nearestWith(lockFiles, dirname(file)) ?? dirname(file);

/** Empty beyond the limit, for which `sourceDigest` throws. */
export const sourcesUnder = (directories: readonly string[]): string[] =>
  filesUnder(directories, defaultLimits.entries) ?? [];

interface Sources {
  readonly files: readonly string[];
  readonly directories: readonly string[];
  readonly inputs?: readonly string[];
}

/**
 * Hashes `files`, whatever their type, and the source files under `directories`, with their names relative to `base`,
 * and the texts in `inputs`. A missing or unreadable file is hashed as such. @throws UsageError beyond the limits
 */
export function sourceDigest(
  base: string,
  { files, directories, inputs = [] }: Sources,
  limits = defaultLimits,
): string {
  const tooLarge = (found: string): UsageError =>
    new UsageError(
      `cannot identify the code in ${base}: found ${found}; set ${codeVersionVariable} to a version of your own, such as a commit`,
    );
  const sources = filesUnder(directories, limits.entries);
  if (sources === undefined) throw tooLarge(`more than ${limits.entries} files`);
  let bytes = 0;
  const digest = createHash('sha256').update(inputs.join('\0'));
  const byName = new Map([...files, ...sources].map((path) => [relative(base, path).split(sep).join('/'), path]));
  for (const [name, path] of [...byName].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const stats = statsOf(path);
    bytes += stats?.size ?? 0;
    if (bytes > limits.bytes) throw tooLarge(`more than ${limits.bytes / 2 ** 20} MiB of source files`);
    const text = stats?.isFile() ? attempt(() => readFileSync(path, 'latin1').replaceAll('\r\n', '\n')) : undefined;
    digest.update(`${name}\0${text?.length}\0`).update(text ?? '', 'latin1');
  }
  return digest.digest('hex').slice(0, 8);
}
