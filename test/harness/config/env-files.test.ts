import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { variablesOfEnvFiles } from '../../../harness/config/env-files.ts';

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

const valuesIn = (folder: string): string[] =>
  [...new Set(variablesOfEnvFiles(folder).map(([, value]) => value))].sort();

test.each([
  ['\ufeffA=one\r\nexport B="two words" # note\r\n', ['one', 'two words']],
  ['A=\nB=one\nstray line\nC=two\nC=three', ['', 'one', 'three', 'two']],
  ["A='one\ntwo'", ['one\ntwo']],
  ['A=one#two', ['one', 'one#two']],
  [Buffer.from('\ufeffA=one', 'utf16le'), ['one']],
])('the file %j has the values %j', (content, values) => {
  expect(valuesIn(folderWith({ '.env': content }))).toEqual(values);
});

test('relatives of .env are read, but no directory or pipe', () => {
  const folder = folderWith({ '.env.local': 'A=a', '.envrc': 'export B=b', 'app.env': 'C=c', 'env.js': 'D=d' });
  mkdirSync(join(folder, '.env'));
  execFileSync('mkfifo', [join(folder, '.env.pipe')]);
  expect(valuesIn(folder)).toEqual(['a', 'b', 'c']);
});
