/** The named parts of the slow tests. `affected-parts.ts` has the sources that each one covers. */
import { globSync } from 'node:fs';
import { join } from 'node:path';

/** Path prefixes. A file belongs to the part with its longest prefix. */
export const parts: Readonly<Record<string, readonly string[]>> = {
  core: ['test/'],
  checkers: [
    'examples/in-process/',
    'test/checkers/',
    'test/harness/cli/check/',
    'test/harness/extensions/in-process/',
  ],
  simulator: ['test/harness/extensions/simulation/simulator/'],
  'plug-ins': [
    'test/harness/cli/init/',
    'test/harness/config/',
    'test/harness/run/system-check/',
    'test/system-under-test/define/',
    'test/system-under-test/plug-in/',
  ],
  containers: [
    'test/harness/environments/compose',
    'test/harness/environments/docker',
    'test/harness/environments/engine/',
    'test/harness/environments/further-ports.',
    'test/harness/environments/hits/',
    'test/harness/environments/namespaces/',
    'test/harness/environments/roles.',
  ],
  tracer: [
    'test/harness/extensions/crash-points/search/',
    'test/harness/environments/file-damage/',
    'test/harness/environments/tracer/',
  ],
  applications: [
    'test/harness/extensions/web-apps/jobs/',
    'test/harness/environments/services/',
    'test/harness/environments/compose/race.',
    'test/harness/environments/safety/',
    'test/harness/extensions/web-apps/race/',
    'test/harness/extensions/web-apps/report/',
    'test/harness/run/applications.',
  ],
  'remote-hosts': [
    'test/harness/extensions/fleets/',
    'test/harness/campaign/work/',
    'test/harness/cli/existing-clusters.',
    'test/harness/cli/exit-and-heal.',
    'test/harness/environments/external.',
    'test/harness/environments/ssh/',
  ],
  package: ['examples/', 'test/harness/package/'],
  docs: ['test/docs/'],
  arm64: ['test/harness/environments/tracer/arm64/'],
  'third-party': [
    'test/harness/package/applications.',
    'test/harness/package/package-managers.',
    'test/harness/package/peers.',
    'test/harness/extensions/web-apps/race/derive/tests/npm-frameworks.',
    'test/harness/extensions/web-apps/race/jobs/libraries.',
    'test/harness/extensions/web-apps/race/sources/libraries.',
    'test/harness/extensions/simulation/simulator/runtime/contract-versions.',
    'test/system-under-test/plug-in/consul.',
    'test/system-under-test/plug-in/databases.',
    'test/system-under-test/plug-in/ready-to-run.',
  ],
};

export const partNames = Object.keys(parts);

/** The others run at night, or by name. */
export const ciParts = partNames.filter((name) => name !== 'third-party' && name !== 'arm64');

const partSets: Readonly<Record<string, readonly string[]>> = { all: partNames, ci: ciParts };

/** Every part depends on the sources of `core`, so it also takes a short real run from each of these. */
export const samples: readonly string[] = [
  'test/harness/extensions/crash-points/search/restarts.slow.test.ts',
  'test/harness/campaign/work/other-code.slow.test.ts',
  'test/harness/config/own-workload.slow.test.ts',
  'test/harness/environments/docker/raft-kv.slow.test.ts',
  'test/harness/environments/external.slow.test.ts',
  'test/harness/extensions/web-apps/race/scope.slow.test.ts',
  'test/harness/run/applications.slow.test.ts',
];

export const isRealTime = (file: string): boolean => file.endsWith('.slow.test.ts');

export const slowFiles: readonly string[] = globSync(
  ['test/**/*.{long,isolated,vite,slow}.test.ts', 'examples/**/*.test.ts'],
  {
    cwd: join(import.meta.dirname, '../..'),
    exclude: ['**/node_modules'],
  },
);

const longestFirst = Object.entries(parts)
  .flatMap(([name, prefixes]) => prefixes.map((prefix) => ({ name, prefix })))
  .sort((a, b) => b.prefix.length - a.prefix.length);

export const partOf = (file: string): string | undefined =>
  longestFirst.find(({ prefix }) => file.startsWith(prefix))?.name;

export const isInPart = (file: string, part: string): boolean =>
  partOf(file) === part || (part === 'core' && samples.includes(file));

/** `word` names a part or a set of parts, or is a piece of a path with a slash. Throws if it selects nothing. */
export function filesOf(word: string): string[] {
  const names = partSets[word] ?? [word];
  const isSelected = (file: string): boolean =>
    word.includes('/') ? file.includes(word) : names.some((name) => isInPart(file, name));
  const files = slowFiles.filter(isSelected);
  if (files.length > 0) return files;
  const known = [...partNames, ...Object.keys(partSets), 'changed'].join(', ');
  throw new Error(`expected the path of slow tests, or one of ${known}; found '${word}'`);
}
