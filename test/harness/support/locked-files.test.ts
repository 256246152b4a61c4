import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DataFiles } from '../../../harness/environments/processes/data-files/data-files.ts';
import { relockTree, removeTree, unlockTree } from '../../../harness/support/locked-files.ts';

const modeOf = (...parts: string[]): number => fs.statSync(join(...parts)).mode & 0o777;

/** A read-only directory with an unreadable file, and a link to a read-only directory outside. */
function lockedTree() {
  const parent = fs.mkdtempSync(join(tmpdir(), 'faultline-locked-'));
  onTestFinished(() => removeTree(parent));
  const root = join(parent, 'node');
  fs.mkdirSync(join(root, 'sealed'), { recursive: true });
  fs.mkdirSync(join(parent, 'outside'), 0o500);
  fs.symlinkSync(join(parent, 'outside'), join(root, 'link'));
  fs.writeFileSync(join(root, 'sealed/data'), 'records', { mode: 0o200 });
  fs.chmodSync(join(root, 'sealed'), 0o500);
  return { parent, root, modes: () => [modeOf(root, 'sealed'), modeOf(root, 'sealed/data')] };
}

test('unlocks a tree and locks it again, without following links', () => {
  const { parent, root, modes } = lockedTree();
  const changed = unlockTree(root);
  expect([...modes(), modeOf(parent, 'outside')]).toEqual([0o700, 0o600, 0o500]);
  relockTree(root, changed);
  expect(modes()).toEqual([0o500, 0o200]);
  removeTree(root);
  expect(fs.readdirSync(parent)).toEqual(['outside']);
});

test('locked files keep their modes when they are wiped and rolled back', async () => {
  const { parent, root, modes } = lockedTree();
  const files = new DataFiles({ directory: root, backupDirectory: join(parent, 'backup'), whileDown: (act) => act() });
  expect(await files.damageFiles({ how: 'wipe', bits: 0, seed: 1 })).toMatchObject([{ path: 'sealed/data' }]);
  expect(fs.readdirSync(root)).toEqual(['link']);
  await files.rollBackFiles();
  expect(modes()).toEqual([0o500, 0o200]);
});
