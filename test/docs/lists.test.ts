import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Command } from '../../harness/cli/command.ts';
import { commandSection } from './command-line-page.ts';
import { generatedPages, pagesWithLists, withLists } from './lists.ts';
import { fieldSections } from './system-file-page.ts';

test.each(pagesWithLists())('%s has current lists; if not: npx node test/docs/lists.ts', (page) => {
  const text = readFileSync(page, 'utf8');
  expect(text).toBe(withLists(text));
});

// Importing every command can exceed a test's timeout on a busy machine.
const generated = await Promise.all(generatedPages.map(async ([page, generate]) => [page, await generate()] as const));

test.each(generated)('%s is current; if not: npx node test/docs/lists.ts', (page, text) => {
  expect(readFileSync(page, 'utf8')).toBe(text);
});

test.each([
  ['fly', '`--speed` has no description'],
  ['fly <where>', '`where` has no description'],
])('the command %s is refused: %s', async (usage, message) => {
  const command: Command = { options: (argv) => argv.option('speed', { describe: 'default: 1' }), run: async () => 0 };
  const entry = { usage, summary: 'flies', examples: [], load: async () => command };
  await expect(commandSection(entry)).rejects.toThrow(message);
});

test('a nested field without a description is refused', () => {
  const wings = { description: 'the wings', items: { properties: { span: { type: 'number' } } } };
  expect(() => fieldSections({ properties: { wings } })).toThrow('`span` in wings has no description');
});

test('an unknown list is refused', () => {
  expect(() => withLists('<!-- list: dragons -->\n\n<!-- end of the list -->')).toThrow("there is no list 'dragons'");
});
