import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { partsAffectedBy, sourcesOfParts, withoutSlowTests } from './support/affected-parts.ts';
import { filesIn } from './support/changes.ts';
import { ciParts, filesOf, partNames } from './support/parts.ts';
import { describeSelection, referencesOfClone, selectChanged } from './support/selection.ts';

const root = join(import.meta.dirname, '..');
const references = referencesOfClone();
const everything = new Set(filesOf('ci'));

/** It is the turn of `checkers`, which none of the cases below relies on. */
const selectionFor = (paths: string[], commits = ciParts.indexOf('checkers')) =>
  selectChanged({ base: 'a commit', paths, commits }, references);

describe('everything runs', () => {
  test('if the base is unknown', () => {
    expect(selectChanged('of a reason').files).toEqual(everything);
  });

  test.each([
    'package-lock.json',
    'vitest.config.ts',
    '.ci/prepare',
    'test/support/command-line.ts',
    'harness/support/time.ts',
    'harness/new-directory/file.ts',
    'harness/environments/new/file.ts',
    'new-file',
  ])('after a change to %s', (path) => {
    const { files, reasons } = selectionFor(['docs/guide/ci.md', path]);
    expect(files).toEqual(everything);
    expect(reasons.at(-1)).toBe(`everything, because no rule limits the effect of ${path}`);
  });
});

test.each([
  // By a rule.
  ['harness/run/run.ts', 'harness/run/restarts.slow'],
  ['harness/run/run.ts', 'harness/environments/docker/raft-kv.slow'],
  ['harness/run/deleted.ts', 'docs/tutorial.slow'],
  ['nemesis/faults/link.ts', 'harness/environments/hits/hits.slow'],
  ['harness/extensions/web-apps/race/hooks/python.py', 'harness/package/linters.slow'],
  // By imports, also those of the CLI that the test starts.
  ['checkers/models/register.ts', 'harness/workloads/mutants.isolated'],
  ['harness/environments/network/in-memory/link-set.ts', 'harness/campaign/designs/designs.long'],
  ['harness/store/observations.ts', 'harness/environments/tracer/servers.slow'],
  // By a path in the test, or in a file that it names.
  ['docs/guide/clients-in-any-language.md', 'harness/config/client-program.slow'],
  ['docs/guide/roles.md', 'harness/config/docs.isolated'],
  ['examples/gift-cards/server.js', 'harness/extensions/web-apps/race/derive/command.slow'],
  ['test/testdata/image-store/main.go', 'harness/environments/docker/images.slow'],
  ['test/harness/extensions/web-apps/race/suite/sql.mjs', 'harness/extensions/web-apps/race/suite.slow'],
  // The changed test itself, also if its part runs only at night.
  ['test/harness/package/peers.slow.test.ts', 'harness/package/peers.slow'],
])('a change to %s runs %s', (path, name) => {
  expect(selectionFor([path]).files).toContain(`test/${name}.test.ts`);
  expect(selectionFor([]).files).not.toContain(`test/${name}.test.ts`);
});

test.each(['docs/guide/ci.md', 'checkers/models/register.ts', 'harness/run/run.ts'])(
  'a change to %s leaves out the races, and says so',
  (path) => {
    const selection = selectionFor([path]);
    expect(selection.files).not.toContain('test/harness/extensions/web-apps/race/suite.slow.test.ts');
    expect(describeSelection(selection)).toMatch(/^left out:$.*^ {2}applications, \d+ of \d+ files: no changed file/ms);
  },
);

test.each([0, 1234])('consecutive commits from number %d on run every file, although none has changed', (first) => {
  expect(new Set(ciParts.flatMap((_, at) => [...selectionFor([], first + at).files]))).toEqual(everything);
});

test('every prefix of a rule matches a file, and every source has a rule unless all parts use it', () => {
  const files = filesIn(root);
  const prefixes = [...Object.values(sourcesOfParts).flat(), ...withoutSlowTests];
  expect(prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
  expect(Object.keys(sourcesOfParts)).toEqual(ciParts);
  const unnamed = files.filter((file) => file.includes('/') && partsAffectedBy(file) === undefined);
  expect(unnamed.filter((file) => !/^(\.ci|harness\/support|test\/support)\//.test(file))).toEqual([]);
});

test('.ci/prepare names only parts that exist', () => {
  const lists = readFileSync(join(root, '.ci/prepare'), 'utf8').matchAll(/^ *(?:if )?needs ([\w -]+?)(?: &&|;)/gm);
  const named = new Set([...lists].flatMap(([, list]) => list!.split(' ')));
  expect(named).toEqual(new Set(partNames.filter((name) => name !== 'checkers')));
});
