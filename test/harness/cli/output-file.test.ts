import { lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { OutputFile } from '../../../harness/cli/output-file.ts';
import { junitOf } from '../../../harness/report/ci/junit.ts';
import { mergeResults } from '../../../harness/report/ci/results.ts';
import { plainPage } from '../../../harness/report/plain-page.ts';
import { UsageError } from '../../../harness/support/errors.ts';
import { temporaryStore } from '../../support/command-line.ts';

let folder: ReturnType<typeof temporaryStore>;
beforeEach(() => {
  folder = temporaryStore();
});
afterEach(() => folder.remove());

const at = (name: string): string => join(folder.path, name);
const read = (name: string): string => readFileSync(at(name), 'utf8');
const page = plainPage({ title: 'pass', message: 'a page' });
const junit = junitOf(mergeResults([]));

test.each([
  ['page', '{"process":0}\n'],
  ['page', '<!doctype html>\n<html lang="en"><head><title>My site</title></head></html>'],
  ['page', junit],
  ['junit', '<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="vitest tests">'],
  ['junit', page],
  ['summary', '{"process":0}\n'],
] as const)('a %s never changes a file of another kind (%#)', async (format, contents) => {
  const earlier = new OutputFile(at('a'), format, '--flag');
  writeFileSync(at('a'), contents);
  symlinkSync('a', at('link'));
  for (const name of ['a', 'link'])
    expect(() => new OutputFile(at(name), format, '--flag')).toThrow(`--flag: '${at(name)}' exists, and is not a`);
  await expect(earlier.write('new')).rejects.toThrow(UsageError);
  expect([read('a'), readdirSync(folder.path)]).toEqual([contents, ['a', 'link']]);
});

test.each([
  ['page', page],
  ['page', ''],
  ['junit', junit],
] as const)('a %s replaces its earlier version, also behind a link (%#)', async (format, contents) => {
  writeFileSync(at('a'), contents);
  symlinkSync('a', at('link'));
  await new OutputFile(at('link'), format, '--flag').write('new');
  expect([read('a'), lstatSync(at('link')).isSymbolicLink()]).toEqual(['new', true]);
});

test('a summary is appended to any Markdown file', async () => {
  writeFileSync(at('build.md'), '# Build\n');
  await new OutputFile(at('build.md'), 'summary', '--summary').write('more');
  expect(read('build.md')).toBe('# Build\nmore');
});

test('a broken link is refused', () => {
  symlinkSync('gone', at('link'));
  expect(() => new OutputFile(at('link'), 'page', '--report')).toThrow('is a broken link');
});
