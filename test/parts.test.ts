import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { filesOf, partNames, parts, samples, slowFiles } from './support/parts.ts';

const files = slowFiles.toSorted();

test('every slow test is in one part, the samples are also in core, and CI omits only third-party and arm64', () => {
  expect(partNames.flatMap(filesOf).sort()).toEqual([...files, ...samples].sort());
  expect(['ci', 'third-party', 'arm64'].flatMap(filesOf).sort()).toEqual(files);
});

test('every prefix matches a file', () => {
  const prefixes = Object.values(parts).flat();
  expect(prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
});

test('a misspelled part or path is an error', () => {
  expect(() => filesOf('container')).toThrow(/one of core, .*found 'container'/);
  expect(() => filesOf('test/nowhere')).toThrow("found 'test/nowhere'");
});

test('CONTRIBUTING.md lists every part', () => {
  const page = readFileSync(new URL('../CONTRIBUTING.md', import.meta.url), 'utf8');
  expect(partNames.filter((name) => !page.includes(`| \`${name}\` |`))).toEqual([]);
});
