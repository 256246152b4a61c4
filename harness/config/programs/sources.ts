/** Finds the source files of a project. */
import { existsSync, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { attempt, isDirectory, realPath } from '../../support/paths.ts';

const codeName =
  /\.([cm]?[jt]sx?|py|go|rs|java|kt|scala|clj|c|cc|cpp|h|hpp|cs|rb|exs?|erl|hs|ml|zig|lua|php|swift|sh|sql|proto|gradle)$/;
const manifestName =
  /^((package(-lock)?|npm-shrinkwrap|tsconfig.*)\.json|go\.(mod|sum)|pom\.xml|requirements\.txt|Makefile|Dockerfile.*)$/;
const otherManifestName = /^((Cargo|pyproject)\.toml|(Cargo|yarn|bun|poetry|uv|Gemfile|mix)\.lock|pnpm-lock\.yaml)$/;
/** Other JSON, XML and text files are left out, because commands write their results to such files. */
const settingsName = /\.(ya?ml|toml|conf|cfg|ini|properties|lock)$/;

/** False for settings, because nodes may write files of those types themselves. */
export const isCode = (path: string): boolean =>
  [codeName, manifestName, otherManifestName].some((pattern) => pattern.test(basename(path)));

const generated = ['node_modules', 'dist', 'target', 'coverage', '__pycache__', 'venv'];
/** The names of runs and campaigns in a store. */
const startsWithTime = /^\d{8}T\d{6}\.\d{3}Z/;

/** The files under `directories` that `accepts` selects. Undefined if there are more than `maxEntries` entries in all. */
export function filesUnder(
  directories: readonly string[],
  maxEntries: number,
  accepts = (name: string): boolean => isCode(name) || settingsName.test(name),
): string[] | undefined {
  const paths = [] as string[];
  const visited = new Set<string>();
  let entries = 0;

  function visit(directory: string): void {
    const real = realPath(directory);
    if (real === undefined || visited.has(real)) return;
    visited.add(real);
    const found = attempt(() => readdirSync(directory, { withFileTypes: true })) ?? [];
    for (const entry of found.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      const { name } = entry;
      if (name.startsWith('.') || generated.includes(name) || startsWithTime.test(name)) continue;
      if (++entries > maxEntries) return;
      const path = join(directory, name);
      if (!entry.isFile() && isDirectory(path)) visit(path);
      else if (accepts(name)) paths.push(path);
    }
  }

  for (const directory of directories) visit(directory);
  return entries > maxEntries ? undefined : paths;
}

/** The nearest directory with one of the names, at or above `directory` and below the home directory. */
export function nearestWith(names: readonly string[], directory: string): string | undefined {
  for (let at = directory; at !== homedir() && at !== dirname(at); at = dirname(at))
    if (names.some((name) => existsSync(join(at, name)))) return at;
  return undefined;
}
