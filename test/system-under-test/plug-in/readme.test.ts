import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bound } from './bound.ts';

const readme = readFileSync(join(import.meta.dirname, '../../../system-under-test/plug-in/README.md'), 'utf8');
const examples = [...readme.matchAll(/```yaml\n([\s\S]*?)```/g)].map((match) => match[1]!);

test('there are examples', () => expect(examples).toHaveLength(5));

test.each(examples)('this example is a whole file without mistakes:\n%s', (example) => {
  expect(Object.keys(bound(example, { LAB_TOKEN: 'sesame' }).operations).length).toBeGreaterThan(1);
});
