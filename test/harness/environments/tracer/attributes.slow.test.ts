import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { removeTree } from '../../../../harness/support/locked-files.ts';
import { canTrace, python, sanitizedTracer, scratchDirectory, startTraced } from './traced.ts';

const setUp = [
  "os.mkdir('d', 0o750); os.write(file('d/a'), b'old'); os.symlink('a', 'd/link')",
  "for name in 'd', 'd/a': os.setxattr(name, 'user.name', name.encode())",
  "for name in 'd', 'd/a', 'd/link': os.utime(name, ns=(1, 1234567890123456789), follow_symlinks=False)",
  "os.geteuid() or os.chown('d/a', 12, 34)",
];
const describeFiles = `result = [(s.st_mode, s.st_uid, s.st_gid, s.st_mtime_ns, ${[
  "[os.getxattr(name, key) for key in os.listxattr(name, follow_symlinks=False) if key.startswith('user.')])",
  "for name in ('d', 'd/a', 'd/link') for s in [os.lstat(name)]]",
].join(' ')}`;

/** Describes the files at the start of the load, after the calls, and after a power loss that discards all it can. */
async function losePowerAfter(calls: string, canDescribe = true) {
  const directory = scratchDirectory();
  const disk = new TracedDisk(directory, false);
  const { ask, kill } = await startTraced(python, directory, disk);
  for (const line of setUp) expect(await ask(line)).toBe('ok');
  await disk.beginLoad();
  const synced = await ask(describeFiles);
  expect(await ask(calls)).toBe('ok');
  const latest = canDescribe ? await ask(describeFiles) : undefined;
  await kill();
  disk.cache.losePower(() => 0);
  const restarted = await startTraced(python, directory, disk);
  return { synced, latest, left: await restarted.ask(describeFiles), ask: restarted.ask };
}

describe.runIf(canTrace)('a power loss', () => {
  test('restores removed files with their attributes', async () => {
    const { synced, left } = await losePowerAfter("os.unlink('d/a'); os.unlink('d/link'); os.rmdir('d')", false);
    expect(synced).toContain("1234567890123456789, [b'd/a']");
    expect(left).toBe(synced);
  });

  test('gives no file a later time than it had', async () => {
    const { latest, left, ask } = await losePowerAfter("os.write(file('d/a'), b'new')");
    expect(left).toBe(latest);
    expect(await ask("result = open('d/a').read()")).toBe('old');
  });

  test('takes back the times of a lost truncation and creation', async () => {
    const { synced, left } = await losePowerAfter("os.write(file('d/a', os.O_TRUNC), b'new'); file('d/b')");
    expect(left).toBe(synced);
  });

  const change = "os.chmod('d/a', 0o600); os.utime(file('d/a')); os.utime('d/link', follow_symlinks=False)";

  test('takes back an unsynced chmod or utime', async () => {
    const { synced, latest, left } = await losePowerAfter(change);
    expect(latest).not.toBe(synced);
    expect(left).toBe(synced);
  });

  test('keeps a synced one', async () => {
    const { latest, left } = await losePowerAfter(`${change}; os.fchmod(file('d/a'), 0o400); sync('d/a')`);
    expect(left).toBe(latest);
  });

  const xattrs =
    "os.setxattr('d', 'user.new', b'1'); os.setxattr('d/link', 'user.name', b''); os.removexattr(file('d/a'), 'user.name')";

  test('takes back unsynced extended attributes, also of a removed file', async () => {
    const { synced, left } = await losePowerAfter(`${xattrs}; os.unlink('d/a')`, false);
    expect(left).toBe(synced);
  });

  test('keeps synced ones', async () => {
    const { synced, latest, left } = await losePowerAfter(`${xattrs}; sync('d/a')`);
    expect(latest).not.toBe(synced);
    expect(left).toBe(latest);
  });

  test('undoes changes in locked directories without the privileges of root', async () => {
    const directory = scratchDirectory();
    onTestFinished(() => removeTree(directory));
    const unprivileged = process.getuid!() === 0 ? ['setpriv', '--bounding-set=-all', '--inh-caps=-all'] : [];
    const script = join(import.meta.dirname, 'locked-directories.ts');
    const [program, ...words] = [...unprivileged, process.execPath, script, await sanitizedTracer(), directory];
    const { stdout } = await execa(program!, words);
    expect(JSON.parse(stdout)).toEqual({ hidden: '0', 'hidden/a': '400 old', sealed: '555', 'sealed/a': '0 old' });
  });
});
