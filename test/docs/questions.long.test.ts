import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { models } from '../../checkers/models/models.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { transactionModels } from '../../checkers/transactions/model.ts';

const root = join(import.meta.dirname, '..', '..');
const page = readFileSync(join(root, 'docs/reference/models-and-properties.md'), 'utf8');

test('the page has every model and property', () => {
  for (const name of [...models.keys(), ...transactionModels, ...properties.keys()])
    expect(page).toContain(`\`${name}\``);
});

test('its example prints what it says', () => {
  const example = /```ts\n([\s\S]*?)```/.exec(page)![1]!;
  const printed = /```text\n([\s\S]*?)```/.exec(page)![1]!;
  // Beside package.json, as a reader would put it; Node strips types only outside node_modules.
  const folder = mkdtempSync(join(root, '.readme-example-'));
  try {
    writeFileSync(join(folder, 'example.ts'), example.replace("'faultline/checkers'", "'../checkers/index.ts'"));
    expect(execFileSync(process.execPath, [join(folder, 'example.ts')], { encoding: 'utf8' })).toBe(printed);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
