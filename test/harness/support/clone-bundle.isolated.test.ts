import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { currentBundle } from '../../../harness/support/clone-bundle.ts';
import { cloneBundles } from '../../../harness/support/installation.ts';
import { temporaryStore } from '../../support/command-line.ts';

/** A clone whose bundler copies one source file, after executing `before`. */
function smallClone(before = '') {
  const directory = temporaryStore();
  onTestFinished(directory.remove);
  const clone = realpathSync(directory.path);
  for (const name of ['checkers', 'harness/package', 'nemesis', 'system-under-test'])
    mkdirSync(join(clone, name), { recursive: true });
  const source = join(clone, 'nemesis/fault.ts');
  writeFileSync(source, 'one');
  utimesSync(source, 1000, 1000);
  const bundler = `
    const fs = process.getBuiltinModule('node:fs');
    const source = ${JSON.stringify(source)};
    ${before}
    fs.copyFileSync(source, process.argv[2] + '/main.js');`;
  writeFileSync(join(clone, 'harness/package/bundle-clone.ts'), bundler);
  return { clone, source };
}

const codeIn = (bundle: string | undefined) => readFileSync(join(bundle!, 'main.js'), 'utf8');

test('a bundle is reused until a source changes, even if its size and modification time stay', async () => {
  const { clone, source } = smallClone();
  const first = await currentBundle(clone);
  appendFileSync(join(first!, 'main.js'), ', built once');
  expect(codeIn(await currentBundle(clone))).toBe('one, built once');
  writeFileSync(source, 'two');
  utimesSync(source, 1000, 1000);
  expect(codeIn(await currentBundle(clone))).toBe('two');
  expect(codeIn(first), 'a running command keeps its code').toBe('one, built once');
});

test('a change of the installed packages leads to a new bundle, and one that was unused for days goes', async () => {
  const { clone } = smallClone();
  const first = await currentBundle(clone);
  utimesSync(first!, 1000, 1000);
  writeFileSync(join(clone, 'node_modules/.package-lock.json'), '{}');
  expect(codeIn(await currentBundle(clone))).toBe('one');
  expect(existsSync(first!)).toBe(false);
});

test.each([
  ['cannot be bundled', "throw new Error('syntax');"],
  ['change during the build', "fs.writeFileSync(source, 'edited');"],
])('there is no bundle of sources that %s', async (_, before) => {
  const { clone } = smallClone(before);
  expect(await currentBundle(clone)).toBeUndefined();
  expect(readdirSync(join(clone, cloneBundles))).toEqual([]);
});

test('a clone does not take the bundle of another that shares its node_modules', async () => {
  const other = smallClone();
  await currentBundle(other.clone);
  const { clone } = smallClone();
  rmSync(join(clone, 'node_modules'), { recursive: true, force: true });
  symlinkSync(join(other.clone, 'node_modules'), join(clone, 'node_modules'));
  expect(await currentBundle(clone)).toBeUndefined();
});
