import { expect, test } from 'vitest';
import { missingField, namesIn } from '../../../harness/extensions/web-apps/system/field-paths.ts';
import { program } from '../../../system-under-test/define/compiler.ts';

test('$parse keeps two 64-bit ids apart, as in the JSON values of Redis', async () => {
  const rows = ['{"id":9007199254740992}', '{"id":9007199254740993}'];
  expect(await program('$count($distinct(rows.$parse($).id))')({ rows })).toBe(2);
});

test('an invariant may read the fields of JSON in a text, but only through $parse', () => {
  const data = { rows: ['{"id":1}', 'plain'] };
  expect(missingField(data, namesIn('rows.$parse($).id'))).toBeUndefined();
  expect(missingField(data, namesIn('rows.$parse($).di'))).toContain("no field 'di' (its fields: id)");
  expect(missingField(data, namesIn('rows.$string($).id'))).toContain("no field 'id'");
});
