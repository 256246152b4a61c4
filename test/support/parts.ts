/** The parts of the slow tests. A test's path decides its part. */
import { globSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');

export const extensionNames = readdirSync(join(root, 'harness/extensions'), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/** The first match counts. */
const parts: Readonly<Record<string, RegExp>> = {
  'third-party': /\.third-party\./,
  arm64: /\/arm64\//,
  ...Object.fromEntries(
    extensionNames.map((name) => [name, new RegExp(`^(test/harness/extensions|examples)/${name}/`)]),
  ),
  checkers: /^test\/checkers\//,
  docs: /^test\/docs\//,
  package: /^(examples|test\/harness\/package)\//,
  core: /^test\//,
};

export const partNames = Object.keys(parts);

/** The others run at night, or by name. */
export const ciParts = partNames.filter((name) => name !== 'third-party' && name !== 'arm64');

export const partOf = (file: string): string | undefined => partNames.find((name) => parts[name]!.test(file));

export const isRealTime = (file: string): boolean => file.endsWith('.slow.test.ts');

export const slowFiles: readonly string[] = globSync(
  ['test/**/*.{long,isolated,vite,slow}.test.ts', 'examples/**/*.test.ts'],
  { cwd: root, exclude: ['**/node_modules'] },
);

/** Short tests of the core's main path, from the start of a command to a campaign's summary. They need no server. */
export const smokeTests: readonly string[] = [
  'test/harness/api/run.slow.test.ts',
  'test/harness/campaign/command-line.slow.test.ts',
  'test/harness/cli/startup.slow.test.ts',
  'test/harness/config/own-workload.slow.test.ts',
  'test/harness/run/run.slow.test.ts',
];

/** `word` names a part or a set of parts, or is a piece of a path with a slash. Throws if it selects nothing. */
export function filesOf(word: string): readonly string[] {
  if (word === 'all') return slowFiles;
  if (word === 'smoke') return smokeTests;
  if (word === 'ci') return slowFiles.filter((file) => ciParts.includes(partOf(file)!));
  // The emulated machine can take an hour, so the path of a directory above it leaves it out.
  const hasPath = (file: string): boolean =>
    file.includes(word) && (word.includes('arm64') || partOf(file) !== 'arm64');
  const files = slowFiles.filter((file) => (word.includes('/') ? hasPath(file) : partOf(file) === word));
  // A new extension may have only quick tests.
  if (files.length > 0 || partNames.includes(word)) return files;
  const known = [...partNames, 'smoke', 'ci', 'all', 'changed'].join(', ');
  throw new Error(`expected the path of slow tests, or one of ${known}; found '${word}'`);
}
