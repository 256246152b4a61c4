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
