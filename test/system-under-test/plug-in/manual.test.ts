import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bound } from './bound.ts';

const manual = ['guide/http-systems.md', 'guide/external-nodes.md', 'reference/system-file-rules.md']
  .map((page) => readFileSync(join(import.meta.dirname, '../../../docs', page), 'utf8'))
  .join('\n');
const examples = [...manual.matchAll(/```yaml\n([\s\S]*?)```/g)].map((match) => match[1]!);

test.each(examples)('this example is a whole file without mistakes:\n%s', (example) => {
  expect(Object.keys(bound(example, { LAB_TOKEN: 'sesame' }).operations).length).toBeGreaterThan(1);
});
