import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { extensionNames, filesOf, partNames, partOf, root, slowFiles, smokeTests } from './support/parts.ts';
import { describeSelection, selectChanged, selectionOf } from './support/selection.ts';

const selectionFor = (...paths: string[]) => selectChanged({ base: 'a commit', paths });
const read = (file: string): string => readFileSync(join(root, file), 'utf8');

describe('the parts', () => {
  test('have every slow test once, and CI omits only third-party and arm64', () => {
    expect(partNames.flatMap(filesOf).sort()).toEqual(slowFiles.toSorted());
    expect(['ci', 'third-party', 'arm64'].flatMap(filesOf).sort()).toEqual(slowFiles.toSorted());
    expect(filesOf('core')).toEqual(expect.arrayContaining([...smokeTests]));
  });

  test('the emulated machine runs only if a path names it', () => {
    expect(filesOf('environments/tracer/').map(partOf)).not.toContain('arm64');
    expect(filesOf('tracer/arm64/')).toEqual(filesOf('arm64'));
  });

  test('a misspelled part or path is an error', () => {
    expect(() => filesOf('checker')).toThrow(/one of .*checkers, .*found 'checker'/);
    expect(() => filesOf('test/nowhere')).toThrow("found 'test/nowhere'");
  });

  test('are listed in CONTRIBUTING.md', () => {
    const ofCore = partNames.filter((name) => !extensionNames.includes(name));
    expect(ofCore.filter((name) => !read('CONTRIBUTING.md').includes(`| \`${name}\` |`))).toEqual([]);
  });

  test('.ci/prepare names only parts that exist', () => {
    const lists = read('.ci/prepare').matchAll(/^ *(?:if )?needs ([\w -]+?)(?: &&|;)/gm);
    const named = [...lists].flatMap(([, list]) => list!.split(' '));
    expect(named).toContain('core');
    expect(named.filter((name) => name !== 'extensions' && !partNames.includes(name))).toEqual([]);
  });
});

describe('the selection is that of ci', () => {
  const { files, whole } = selectionOf(['ci']);

  test('if the base is unknown', () => {
    expect(selectChanged('of a reason')).toMatchObject({ files, whole });
  });

  test.each([
    'package-lock.json',
    '.ci/prepare',
    'test/support/command-line.ts',
    'test/testdata/image-store/main.go',
    'examples/gift-cards/server.js',
    'nemesis/faults/link.ts',
    'harness/run/deleted.ts',
    'harness/extensions/list.ts',
    'harness/extensions/deleted/index.ts',
  ])('after a change to %s', (path) => {
    const selection = selectionFor('docs/guide/ci.md', path);
    expect(selection).toMatchObject({ files, whole });
    expect(selection.reasons.at(-1)).toBe(`everything, for ${path}`);
  });

  test('if all tests have changed', () => {
    expect(selectionFor(...slowFiles)).toMatchObject({ files, whole });
  });
});

test.each(extensionNames)('a change to %s runs its tests and the smoke tests, and says what it leaves out', (name) => {
  const selection = selectionFor(`harness/extensions/${name}/index.ts`);
  expect([...selection.files]).toEqual(expect.arrayContaining([...filesOf(name), ...smokeTests]));
  const others = [...selection.files].filter(
    (file) =>
      ![name, 'docs'].includes(partOf(file)!) &&
      !file.includes('/linters.') &&
      !read(file).includes(`extensions/${name}/`),
  );
  expect(others).toEqual(smokeTests);
  expect(describeSelection(selection)).toMatch(/^left out:$.*^ {2}core, \d+ of \d+ files$/ms);
});

test.each([
  ['checkers/models/register.ts', 'test/checkers/models/models.long.test.ts'],
  ['docs/guide/ci.md', 'test/docs/tutorial.slow.test.ts'],
  ['docs/guide/clients-in-any-language.md', 'test/harness/config/client-program.slow.test.ts'],
])('a change to %s runs %s, but no containers', (path, file) => {
  const { files } = selectionFor(path);
  expect(files).toContain(file);
  expect(filesOf('environments/docker/').filter((other) => files.has(other))).toEqual([]);
});

test('a changed test runs alone and whole, also if its part runs only at night', () => {
  const files = new Set([filesOf('third-party')[0]!, filesOf('core')[0]!]);
  expect(selectionFor(...files)).toMatchObject({ files, whole: files });
});
