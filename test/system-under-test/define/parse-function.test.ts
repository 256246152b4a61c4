import { expect, test } from 'vitest';
import { program } from '../../../system-under-test/define/compiler.ts';

test('$parse keeps two 64-bit ids apart, as in the JSON values of Redis', async () => {
  const rows = ['{"id":9007199254740992}', '{"id":9007199254740993}'];
  expect(await program('$count($distinct(rows.$parse($).id))')({ rows })).toBe(2);
});
