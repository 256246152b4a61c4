/** Hashes source files, so that copies of a checkout get the same digest wherever they are. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, type Stats, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { UsageError } from '../../support/errors.ts';
import { startsWithTime } from '../merge-runs.ts';

export const codeVersionVariable = 'FAULTLINE_CODE_VERSION';

const lockFiles = ['package-lock.json', 'npm-shrinkwrap.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock'];

/** Other JSON, XML and text files are left out, because commands write their results to such files. */
const sourceName = new RegExp(
  [
    /\.([cm]?[jt]sx?|py|go|rs|java|kt|scala|clj|c|cc|cpp|h|hpp|cs|rb|exs?|erl|hs|ml|zig|lua|php|swift|sh|sql|proto)$/,
    /\.(ya?ml|toml|conf|cfg|ini|properties|gradle|lock)$/,
    /^(package(-lock)?|npm-shrinkwrap|tsconfig.*)\.json$/,
    /^(go\.(mod|sum)|pom\.xml|requirements\.txt|Makefile|Dockerfile.*)$/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

const generated = ['node_modules', 'dist', 'target', 'coverage', '__pycache__', 'venv'];

const defaultLimits = { entries: 50_000, bytes: 256 * 2 ** 20 };

/** The nearest directory with a lock file, at or above the file's and below the home directory; else the file's. */
export function projectOf(file: string): string {
  for (let at = dirname(file); at !== homedir() && at !== dirname(at); at = dirname(at))
    if (lockFiles.some((name) => existsSync(join(at, name)))) return at;
  return dirname(file);
}

/**
 * Hashes `files`, whatever their type, and the source files under `directories`, with their names relative to `base`.
 * A missing or unreadable file is hashed as such. @throws UsageError beyond the limits
 */
export function sourceDigest(
  base: string,
  { files, directories }: { readonly files: readonly string[]; readonly directories: readonly string[] },
  limits = defaultLimits,
): string {
  const tooLarge = (found: string): UsageError =>
    new UsageError(
      `cannot identify the code in ${base}: found ${found}; set ${codeVersionVariable} to a version of your own, such as a commit`,
    );
  const [paths, visited] = [new Set(files), new Set<string>()];
  let [entries, bytes] = [0, 0];

  function visit(directory: string): void {
    const real = attempt(() => realpathSync(directory));
    if (real === undefined || visited.has(real)) return;
    visited.add(real);
    for (const name of attempt(() => readdirSync(directory))?.sort() ?? []) {
      // Names that start with a time are those of runs and campaigns in a store.
      if (name.startsWith('.') || generated.includes(name) || startsWithTime(name)) continue;
      if (++entries > limits.entries) throw tooLarge(`more than ${limits.entries} files`);
      const path = join(directory, name);
      if (statsOf(path)?.isDirectory()) visit(path);
      else if (sourceName.test(name)) paths.add(path);
    }
  }

  for (const directory of directories) visit(directory);
  const digest = createHash('sha256');
  const byName = new Map([...paths].map((path) => [relative(base, path).split(sep).join('/'), path]));
  for (const name of [...byName.keys()].sort()) {
    const path = byName.get(name)!;
    const stats = statsOf(path);
    bytes += stats?.size ?? 0;
    if (bytes > limits.bytes) throw tooLarge(`more than ${limits.bytes / 2 ** 20} MiB of source files`);
    const text = stats?.isFile() ? attempt(() => readFileSync(path, 'latin1').replaceAll('\r\n', '\n')) : undefined;
    digest.update(`${name}\0${text?.length}\0`).update(text ?? '', 'latin1');
  }
  return digest.digest('hex').slice(0, 8);
}

const statsOf = (path: string): Stats | undefined => attempt(() => statSync(path));

function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
