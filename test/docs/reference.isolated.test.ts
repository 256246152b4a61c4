import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import { expect, test, vi } from 'vitest';
import { pages, writtenPages } from './reference.ts';

const root = join(import.meta.dirname, '../..');
const texts = pages.map(({ path }) => readFileSync(join(root, path), 'utf8'));

test('the reference says what the types and their comments say; if not: npx node test/docs/lists.ts', () => {
  expect(texts).toEqual(writtenPages());
});

const sections = texts.flatMap((text) => text.split(/^## /m).slice(1));
const exampleIn = (section: string): string | undefined => /```ts\n(import [\s\S]*?)```/.exec(section)?.[1];

test('every section has an example', () => {
  const without = sections.filter((section) => exampleIn(section) === undefined);
  expect(without.map((section) => section.split('\n')[0])).toEqual([]);
});

/** Starts a cluster, or belongs into a test file: only its types are checked (`test/harness/config/docs.isolated.test.ts`). */
const takesMore = /await run\(|await testKeptFindings|from 'vitest'/;
const sources: Readonly<Record<string, string>> = Object.assign({}, ...pages.map(({ modules }) => modules));

test('the examples print what they say', async () => {
  const folder = mkdtempSync(join(root, '.reference-'));
  const log = vi.spyOn(console, 'log').mockReturnValue();
  try {
    const results: [name: string, printed: readonly string[], said: readonly string[]][] = [];
    for (const section of sections) {
      const example = exampleIn(section)!;
      if (takesMore.test(example)) continue;
      const name = section.split('\n')[0]!;
      const file = join(folder, `${name}.ts`);
      writeFileSync(
        file,
        example.replaceAll(/(?<= from ')faultline[^']*/g, (module) => join(root, sources[module]!)),
      );
      log.mockClear();
      await import(file);
      const said = [...example.matchAll(/console\.log\(.*\); \/\/ (.*)/g)].map((match) => match[1]!);
      results.push([name, log.mock.calls.map((call) => format(...call)), said]);
    }
    expect(results.map(([name, printed]) => [name, ...printed])).toEqual(
      results.map(([name, , said]) => [name, ...said]),
    );
  } finally {
    log.mockRestore();
    rmSync(folder, { recursive: true });
  }
});
