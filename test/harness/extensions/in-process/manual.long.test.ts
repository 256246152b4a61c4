import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../../..');

test('the example of docs/guide/in-process-objects.md fails with the message that the page shows', async () => {
  const page = readFileSync(join(root, 'docs/guide/in-process-objects.md'), 'utf8');
  const example = /```ts\n([\s\S]*?)```/.exec(page)![1]!;
  const message = /```text\n([\s\S]*?)```/.exec(page)![1]!;
  expect(message).toContain('is not linearizable');
  // Node strips types only outside node_modules.
  const folder = mkdtempSync(join(root, '.objects-example-'));
  try {
    writeFileSync(join(folder, 'example.ts'), example.replace("'faultline'", "'../harness/api/index.ts'"));
    const run = promisify(execFile)(process.execPath, [join(folder, 'example.ts')]);
    await expect(run).rejects.toMatchObject({ stderr: expect.stringContaining(message.trim()) });
  } finally {
    rmSync(folder, { recursive: true });
  }
});
