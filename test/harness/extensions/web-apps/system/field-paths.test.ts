import { expect, test } from 'vitest';
import { missingField, namesIn } from '../../../../../harness/extensions/web-apps/system/field-paths.ts';

test('an invariant may read the fields of JSON in a text, but only through $parse', () => {
  const data = { rows: ['{"id":1}', 'plain'] };
  expect(missingField(data, namesIn('rows.$parse($).id'))).toBeUndefined();
  expect(missingField(data, namesIn('rows.$parse($).di'))).toContain("no field 'di' (its fields: id)");
  expect(missingField(data, namesIn('rows.$string($).id'))).toContain("no field 'id'");
});
