import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { changesInClone } from '../../../../harness/config/code/code-version.ts';
import { projectOf, sourceDigest } from '../../../../harness/config/code/source-digest.ts';

const scratch = mkdtempSync(join(tmpdir(), 'faultline-code-'));
afterAll(() => rmSync(scratch, { recursive: true }));

function checkout(files: Record<string, string>, directory = mkdtempSync(join(scratch, 'copy-'))): string {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

const sources = {
  'test/faultline.config.ts': 'a\nb\n',
  'test/system.json': '{}\n',
  'src/store/server.py': 'c\n',
  'package-lock.json': '{}\n',
};

function digestOf(directory: string, limits?: { entries: number; bytes: number }): string {
  const files = ['test/faultline.config.ts', 'test/system.json'].map((name) => join(directory, name));
  return sourceDigest(projectOf(files[0]!), { files, directories: files.map(projectOf) }, limits);
}

test('copies of a checkout have one digest, whatever their line endings, dependencies and results', () => {
  const other = checkout({
    ...Object.fromEntries(Object.entries(sources).map(([name, text]) => [name, text.replaceAll('\n', '\r\n')])),
    '.git/hooks/a.sh': '',
    'node_modules/a/a.js': '',
    'store/a-b-c/20261120T093630.123Z-1/n1.conf': '',
    'junit.xml': '',
    'results.json': '',
  });
  symlinkSync(other, join(other, 'src/loop'));
  expect(digestOf(other)).toBe(digestOf(checkout(sources)));
});

test('every changed or added source file changes the digest', () => {
  const changed = [...Object.keys(sources), 'src/new.go'].map((name) => checkout({ ...sources, [name]: 'changed' }));
  expect(new Set([checkout(sources), ...changed].map((one) => digestOf(one))).size).toBe(changed.length + 1);
});

test.each([
  { entries: 3, bytes: 1000 },
  { entries: 1000, bytes: 3 },
])('a project beyond %j is refused with the remedy', (limits) => {
  expect(() => digestOf(checkout(sources), limits)).toThrow('set FAULTLINE_CODE_VERSION');
});

test('in a clone, only uncommitted changes to the sources count', () => {
  const clone = checkout({ 'harness/a.ts': 'a' });
  const withoutGit = changesInClone(clone);
  expect(withoutGit).not.toBe(changesInClone(checkout({ 'harness/a.ts': 'b' })));
  const settings = ['user.name=a', 'user.email=a@example.com', 'commit.gpgsign=false'].flatMap((one) => ['-c', one]);
  for (const args of [['init'], ['add', '.'], ['commit', '-m', 'a']])
    execFileSync('git', [...settings, ...args], { cwd: clone, stdio: 'ignore' });
  expect(changesInClone(checkout({ 'test/a.ts': '' }, clone))).toBeUndefined();
  const digests = [{ 'harness/a.ts': 'b' }, { 'harness/a.ts': 'c' }, { 'nemesis/new/b.ts': '' }].map((files) =>
    changesInClone(checkout(files, clone)),
  );
  expect(new Set([undefined, ...digests]).size).toBe(4);
});
