/** A case in a script file has a title, the lines of `script.ts`, and after `----` the verdict and phrases of its text. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { notesOf } from '../../../../harness/report/data/warnings.ts';
import { verdictOf } from '../../../../harness/run/verdict/verdict.ts';
import { describeDoubt } from '../../../../harness/store/doubts.ts';
import { evidenceOf } from './script.ts';

const directory = join(import.meta.dirname, '../../../testdata/verdicts');

describe.each(globSync('*.txt', { cwd: directory }))('%s', (file) => {
  const cases = readFileSync(join(directory, file), 'utf8')
    .trim()
    .split('\n\n')
    .map((text) => /^# (.*?)\n(.*)\n----\n(.*)$/s.exec(text)!.slice(1));

  test.each(cases)('%s', (_, script, expected) => {
    const [kind, ...phrases] = expected.split('\n');
    const verdict = verdictOf(evidenceOf(script), []);
    const text = [verdict.why, ...notesOf(verdict), ...(verdict.doubts ?? []).map(describeDoubt)].join('\n');
    expect(verdict.verdict, text).toBe(kind);
    for (const phrase of phrases) expect(text).toContain(phrase);
  });
});
