import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { memoryPages, validateXML } from 'xmllint-wasm';
import { junitOf } from '../../../../harness/report/ci/junit.ts';
import { printable } from '../../../../harness/support/printable.ts';
import { hostileTexts, resultsWith } from './hostile.ts';

const schema = readFileSync(join(import.meta.dirname, 'junit.xsd'), 'utf8');

const problemsOf = async (xml: string): Promise<string[]> => {
  const { errors } = await validateXML({
    xml: [{ fileName: 'junit.xml', contents: xml }],
    schema: [schema],
    initialMemoryPages: 32 * memoryPages.MiB,
  });
  return errors.map(({ message }) => message);
};

/** The characters in the hostile texts that XML 1.0 cannot represent. */
const unwritable = ['\u0000', '\u0007', '\u001b', '\ufffe'];

/** Decodes character references and entities. */
const read = (xml: string): string =>
  xml
    .replaceAll(/&#(\d+);/g, (_, code) => String.fromCodePoint(Number(code)))
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&amp;', '&');

describe('JUnit XML', () => {
  test.each(hostileTexts.map((text, i) => [i, text] as const))('is valid for hostile text %i', async (_, text) => {
    const xml = junitOf(resultsWith(text));
    expect(await problemsOf(xml)).toEqual([]);
    const shown = unwritable.reduce(
      (shown, character) => shown.replaceAll(character, '\ufffd'),
      printable(text).toWellFormed(),
    );
    const [, message, content] = /<failure type="violation" message="([^"]*)">([^<]*)<\/failure>/.exec(xml)!;
    expect(read(message!)).toBe(shown);
    expect(read(content!)).toBe([shown, shown, shown].join('\n'));
  });

  test('escapes characters that control a terminal or reorder text', () => {
    expect(junitOf(resultsWith('\u009b\u202e'))).not.toMatch(/[\u009b\u202e]/);
  });

  test('counts violations as failures and undecided cases as errors', async () => {
    const xml = junitOf(resultsWith('x'));
    expect(xml).toContain('<testsuites name="x" tests="3" failures="1" errors="1" time="1236.068">');
    expect(xml).toContain('<error type="undecided" message="x">x</error>');
    expect(xml).toContain('timestamp="2026-11-20T09:36:30"');
  });

  test('gives a repeated run a unique name, because GitLab hides duplicates', async () => {
    const results = resultsWith('x');
    const [failed, , passed] = results.cases;
    const xml = junitOf({ ...results, cases: [passed!, { ...failed!, name: 'third' }, passed!] });
    expect(await problemsOf(xml)).toEqual([]);
    expect([...xml.matchAll(/<testcase classname="x" name="([^"]*)"/g)].map(([, name]) => name)).toEqual([
      'third',
      'third (2)',
      'third (3)',
    ]);
  });

  test('the schema rejects missing and duplicate names', async () => {
    const xml = junitOf(resultsWith('x'));
    expect(await problemsOf(xml.replace(' name="other"', ''))).not.toEqual([]);
    expect(await problemsOf(xml.replace('"other"', '"third"'))).not.toEqual([]);
  });
});
