import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../checkers/history/format.ts';
import { checkLinearizability } from '../../checkers/linearizability/linearizability.ts';
import { kv } from '../../checkers/models/kv.ts';
import { models } from '../../checkers/models/models.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { transactionModels } from '../../checkers/transactions/model.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/reference/history-files.md'), 'utf8');

test('the example of JSON lines is a history without a warning', () => {
  const example = /```json\n([\s\S]*?)```/.exec(page)![1]!;
  const read = readHistory(example);
  expect(read).toMatchObject({ kind: 'history', warnings: [], history: { length: 3 } });
  if (read.kind === 'history') expect(checkLinearizability(kv, read.history).verdict.kind).toBe('pass');
});

test('the examples of tables and of operations are correct histories without a warning', () => {
  const examples = [...page.matchAll(/```(?:csv|json)\n([\s\S]*?)```/g)].slice(1);
  expect(examples).toHaveLength(3);
  for (const [, example] of examples) {
    const read = readHistory(example!);
    expect(read).toMatchObject({ kind: 'history', warnings: [] });
    if (read.kind === 'history') expect(checkLinearizability(kv, read.history).verdict.kind).toBe('pass');
  }
});

test('every model that the table names exists', () => {
  const rows = page.split('\n').filter((row) => row.startsWith('| ') && !row.startsWith('| tool'));
  const known = [...models.keys(), ...properties.keys(), ...transactionModels];
  const table = rows.slice(
    0,
    rows.findIndex((row) => row.startsWith('| field')),
  );
  const named = table.flatMap((row) => [...row.split('|')[3]!.matchAll(/`([a-z][a-z-]+)`/g)].map(([, name]) => name));
  expect(named.length).toBeGreaterThan(15);
  expect(known).toEqual(expect.arrayContaining(named));
});
