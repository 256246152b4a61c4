import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { tar } from '../../../../harness/report/export/tar.ts';

test('tar unpacks long names, any size, and links as links, without their targets', async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const deep = `${'é'.repeat(60)}/${'d'.repeat(200)}`;
  const sizes = [0, 1, 512, 70_000];
  mkdirSync(join(root, 'in', deep), { recursive: true });
  for (const size of sizes) writeFileSync(join(root, 'in', deep, String(size)), Buffer.alloc(size, size + 1));
  symlinkSync(deep, join(root, 'in/link'));
  writeFileSync(join(root, 'secret'), 'planted');
  writeFileSync(join(root, 'in/unlisted'), 'planted');
  symlinkSync(join(root, 'secret'), join(root, 'in', deep, 'outside'));
  execFileSync('mkfifo', [join(root, 'in', deep, 'pipe')]);
  const texts = Array.from({ length: 10 }, (_, at) => ['n'.repeat(82 + at), `é${at}`] as const);
  const archive = tar({ top: 'out', directory: join(root, 'in'), names: ['é'.repeat(60), 'link'], texts });
  const input = await buffer(archive);
  expect(input.includes('planted')).toBe(false);
  execFileSync('tar', ['-xf', '-', '-C', root], { input });
  for (const size of sizes)
    expect(readFileSync(join(root, 'out', deep, String(size))).equals(Buffer.alloc(size, size + 1))).toBe(true);
  for (const [name, text] of texts) expect(readFileSync(join(root, 'out', name), 'utf8')).toBe(text);
  expect(readlinkSync(join(root, 'out/link'))).toBe(deep);
});
