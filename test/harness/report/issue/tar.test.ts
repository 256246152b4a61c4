import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { tar } from '../../../../harness/report/export/tar.ts';

test('tar unpacks long names, any size, and links as links', async () => {
  const root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const deep = `${'é'.repeat(60)}/${'d'.repeat(200)}`;
  const sizes = [0, 1, 512, 70_000];
  mkdirSync(join(root, 'in', deep), { recursive: true });
  for (const size of sizes) writeFileSync(join(root, 'in', deep, String(size)), Buffer.alloc(size, size + 1));
  symlinkSync(deep, join(root, 'in/link'));
  const texts = Array.from({ length: 10 }, (_, at) => ({ name: `out/${'n'.repeat(82 + at)}`, text: `é${at}` }));
  const input = await buffer(tar([{ name: 'out', path: join(root, 'in') }, ...texts], 1e12));
  execFileSync('tar', ['-xf', '-', '-C', root], { input });
  for (const size of sizes)
    expect(readFileSync(join(root, 'out', deep, String(size))).equals(Buffer.alloc(size, size + 1))).toBe(true);
  for (const { name, text } of texts) expect(readFileSync(join(root, name), 'utf8')).toBe(text);
  expect(readlinkSync(join(root, 'out/link'))).toBe(deep);
});
