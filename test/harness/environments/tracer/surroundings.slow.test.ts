/** The disk of a node beyond its directory, on a real overlay. */
import fs from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test } from 'vitest';
import { OverlayView } from '../../../../harness/environments/local/view/overlay-view.ts';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { removeTree } from '../../../../harness/support/locked-files.ts';
import { enteringWords } from '../../../../harness/support/view-entry.ts';
import { hasNamespaces } from '../namespaces/agents.ts';
import { call, callsOf, runs, treeOf } from './file-calls.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

const original = { a: 'old a', b: 'old b', d: '/', 'd/a': 'old d/a' };

/** The program works in a project that has the `original` files. */
async function start(sharedNames: readonly string[] = []) {
  const dataRoot = scratchDirectory();
  const project = scratchDirectory();
  const directory = join(dataRoot, 'n1');
  fs.mkdirSync(directory);
  for (const [name, text] of Object.entries(original))
    text === '/' ? fs.mkdirSync(join(project, name)) : fs.writeFileSync(join(project, name), text);
  const view = await OverlayView.open({ dataRoot, folder: project, store: dataRoot, shared: [], parent: [] });
  onTestFinished(() => view.close().then(() => removeTree(dataRoot)));
  const disk = new TracedDisk(directory, true, {
    reach: (path) => view.reach(path),
    isPrivate: (path) => view.isPrivate(path),
    isShared: (path) => sharedNames.some((name) => path === join(project, name)),
  });
  const program = await startTraced([...enteringWords(view.entry, project), ...python], directory, disk);
  const seen = view.reach(project);
  async function losePower(random = () => 0) {
    await program.kill();
    disk.cache.losePower(random);
    expect(treeOf(project)).toEqual(original);
    return treeOf(seen);
  }
  return { ...program, disk, project, seen, losePower };
}

describe.runIf(canTrace && hasNamespaces)('outside the directory', () => {
  test("a power loss returns to the last synced state or keeps the latest one, and spares the machine's files", () =>
    fc.assert(
      fc.asyncProperty(callsOf(call), fc.nat(10), fc.boolean(), async (lines, syncedLines, keeps) => {
        const { ask, disk, seen, losePower } = await start();
        for (const line of lines.slice(0, syncedLines)) await ask(line);
        await disk.beginLoad();
        const synced = treeOf(seen);
        for (const line of lines.slice(syncedLines)) await ask(line);
        const latest = treeOf(seen);
        expect(await losePower(() => (keeps ? 0.7 : 0))).toEqual(keeps ? latest : synced);
      }),
      runs,
    ));

  test('an absolute symlink leads to the file in the view', async () => {
    const { ask, disk, project, losePower } = await start();
    await ask(`os.symlink('${project}/d', 'link')`);
    await disk.beginLoad();
    await ask("os.write(file('link/a', os.O_TRUNC), b'new'); file('link/b')");
    expect(await losePower()).toEqual({ ...original, link: `-> ${project}/d` });
  });

  test('a sync keeps a file', async () => {
    const { ask, losePower } = await start();
    await ask("os.write(file('a', os.O_TRUNC), b'new'); sync('a'); os.write(file('b'), b'new')");
    expect(await losePower()).toEqual({ ...original, a: 'new' });
  });

  test('a sync keeps a removal or a truncation, although it gives an older file a new inode number', async () => {
    const { ask, losePower } = await start();
    await ask("os.unlink('d/a'); sync('d'); os.truncate('a', 3); sync('a')");
    expect(await losePower()).toEqual({ a: 'old', b: 'old b', d: '/' });
  });

  test('a power loss spares a file that another node uses, and a directory with its files', async () => {
    const { ask, disk, project, seen, losePower } = await start(['a']);
    await ask("os.write(file('a'), b'new'); os.write(file('b'), b'new'); os.mkdir('e'); file('e/own')");
    fs.writeFileSync(join(seen, 'e/other'), 'theirs');
    expect(await losePower()).toEqual({ ...original, a: 'new a', e: '/', 'e/other': 'theirs' });
    expect([...disk.cache.spared]).toEqual([join(project, 'a')]);
  });

  test('writes fail, and so do the reads of files that the node has written', async () => {
    const { ask, disk } = await start();
    await ask("os.write(file('a'), b'new')");
    await disk.fail({ calls: 'writes', code: 'ENOSPC' });
    expect(await ask("os.write(file('a'), b'x')")).toBe('ENOSPC');
    await disk.fail({ calls: 'reads', code: 'EIO' });
    expect([await ask("open('a').read()"), await ask("open('b').read()")]).toEqual(['EIO', 'ok']);
  });
});
