import { expect, test } from 'vitest';
import { workloadsFor } from '../../harness/workloads/catalogue.ts';
import { bound } from '../system-under-test/plug-in/bound.ts';
import { blocksOf, pages } from './commands.ts';

const page = pages.get('docs/guide/promises.md')!;
const files = blocksOf(page).filter(({ language }) => language === 'yaml');

test('the page has valid system files for a key-value store and a lock service', () => {
  const workloads = files.map(({ text }) => workloadsFor(bound(text), {}).map(({ name }) => name));
  expect(workloads).toEqual([expect.arrayContaining(['register', 'deletes']), expect.arrayContaining(['lock'])]);
});
