import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { canCheckQuickly } from '../../../harness/cli/quick-check.ts';

test.for([
  ['check h.jsonl --model kv', true],
  ['check --json --model=list-append a b', true],
  ['check latest', false],
  ['check h.jsonl --model', false],
  ['check h.jsonl --model ./mine.ts', false],
  ['check h.jsonl --model kv --model=mine.js', false],
  ['check h.jsonl --model kv --follow', false],
  ['check h.jsonl --model kv --report=r.html', false],
  ['check h.jsonl --model kv --config c.ts', false],
  ['check -- --model kv', false],
  ['run --model kv', false],
] as const)('%s: %s', ([line, expected]) => {
  expect(canCheckQuickly(line.split(' '), import.meta.dirname)).toBe(expected);
});

test('a config in the working directory needs the whole CLI', () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-quick-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'faultline.config.ts'), '');
  expect(canCheckQuickly(['check', 'h.jsonl', '--model', 'kv'], directory)).toBe(false);
});
