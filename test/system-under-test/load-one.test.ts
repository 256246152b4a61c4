import { expect, test } from 'vitest';
import { systems } from '../../system-under-test/catalogue.ts';
import { loadReferenceSystem } from '../../system-under-test/load-one.ts';

test('every reference system can be loaded alone', async () => {
  for (const [name, system] of Object.entries(systems)) expect(await loadReferenceSystem(name), name).toBe(system);
});

test.each(['etcd', 'constructor'])('%s is no reference system', async (name) => {
  expect(await loadReferenceSystem(name)).toBeUndefined();
});
