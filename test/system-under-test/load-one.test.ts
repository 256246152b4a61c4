import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { systems } from '../../system-under-test/catalogue.ts';
import { loadReferenceSystem, referenceNames } from '../../system-under-test/load-one.ts';

test('every reference system can be loaded alone', () => {
  expect(referenceNames).toEqual(Object.keys(systems));
  for (const [name, system] of Object.entries(systems)) expect(loadReferenceSystem(name), name).toBe(system);
});

test.each(['etcd', 'constructor'])('%s is no reference system', (name) => {
  expect(loadReferenceSystem(name)).toBeUndefined();
});

test('a campaign imports no reference system but raft-kv', () => {
  const root = join(import.meta.dirname, '../..');
  const files = new Set(['harness/cli/campaign.ts', 'harness/run/plan.ts', 'harness/run/verdict/verdict.ts']);
  const staticImport = /^(?:import|export) (?!type )[^;=]* from '(\.[^']+)';/gm;
  // The loop also visits the files that it adds.
  for (const file of files)
    for (const [, path] of readFileSync(join(root, file), 'utf8').matchAll(staticImport))
      files.add(join(dirname(file), path!));
  const imported = [...files].flatMap((file) => /reference\/([\w-]+)\/system\.ts$/.exec(file)?.[1] ?? []);
  expect(imported).toEqual(['raft-kv']);
});
