/** The slow tests that a change can break, by the directory of the changed file. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { extensionNames, filesOf, isRealTime, root } from './parts.ts';

export interface Affected {
  readonly name: string;
  files(): readonly string[];
}

/** Tests elsewhere may import from a directory, or read its files. */
const naming = (directory: string): string[] =>
  filesOf('ci').filter((file) => readFileSync(join(root, file), 'utf8').includes(directory));

/** The first match counts. */
const rules: readonly (readonly [RegExp, Affected])[] = [
  [
    /\.test\.ts$|^(\.editorconfig|\.github\/|LICENSE|biome\.json|knip\.jsonc|test\/(bench\/|layers\.ts|lint\/))/,
    { name: 'no further tests', files: () => [] },
  ],
  [
    /^(test\/)?docs\/|^[A-Z]+\.md$|^harness\/.*\/README\.md$/,
    { name: 'the manual', files: () => [...filesOf('docs'), ...naming('docs/'), ...naming('README.md')] },
  ],
  // Checkers are pure, so further real clusters would show nothing new.
  [
    /^(test\/)?checkers\//,
    {
      name: 'the tests that only compute, the smoke tests and the manual',
      files: () => [
        ...filesOf('ci').filter((file) => !isRealTime(file)),
        ...['checkers', 'smoke', 'docs'].flatMap(filesOf),
      ],
    },
  ],
  ...extensionNames.map((name): [RegExp, Affected] => [
    new RegExp(`^(test/)?harness/extensions/${name}/`),
    {
      name: `${name}, the smoke tests and the manual`,
      files: () => [...[name, 'smoke', 'docs', 'package/linters.'].flatMap(filesOf), ...naming(`extensions/${name}/`)],
    },
  ]),
];

export const everything: Affected = { name: 'everything', files: () => filesOf('ci') };

export const affectedBy = (path: string): Affected => rules.find(([pattern]) => pattern.test(path))?.[1] ?? everything;
