/** What each kind of sync stores, and what it leaves to a power loss. */
import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Loss } from '../../../../harness/config/losses.ts';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

const page = 4096;

/** Starts with a file `a` of two pages of dots. Returns the files without dots, and with one `0` for each run of zeros. */
async function afterPowerLoss(line: string, loss: Loss = 'lose-all') {
  const directory = scratchDirectory();
  fs.writeFileSync(join(directory, 'a'), '.'.repeat(2 * page));
  const disk = new TracedDisk(directory, false);
  const { ask, kill } = await startTraced(python, directory, disk);
  const reply = await ask(line);
  await kill();
  const possible = disk.cache.possibleLosses();
  disk.cache.losePowerAsPlanned(loss);
  const read = (name: string) =>
    fs.readFileSync(join(directory, name), 'latin1').replaceAll('.', '').replaceAll(/\0+/g, '0');
  const files = Object.fromEntries(fs.readdirSync(directory).map((name) => [name, read(name)]));
  return { reply, files, possible, unmodeled: [...disk.cache.unmodeled] };
}

const data = `os.pwrite(file('a'), b'data', ${page})`;
const mapping = "m = mmap.mmap(file('a'), 0)";
const mappedData = `${mapping}; m[${page}:${page + 4}] = b'data'; m[:4] = b'head'`;
const newFile = "f = file('b'); os.write(f, b'new')";
const unnamedFile = "f = os.open('.', os.O_RDWR | os.O_TMPFILE); os.write(f, b'new')";
const link = "os.link(f'/proc/self/fd/{f}', 'b', src_dir_fd=f); sync('.')";
const renamed = `${newFile}; os.fsync(f); os.rename('b', 'c')`;
const readOnlyMapping =
  "libc.mmap.restype = ctypes.c_void_p; m = ctypes.c_void_p(libc.mmap(None, 4, 1, 1, file('a'), ctypes.c_long(0)))";
const protectedWrite = "libc.mprotect(m, 4, 3); ctypes.memmove(m, b'head', 4)";

describe.runIf(canTrace)('a power loss', () => {
  test.each([
    [`${data}; os.write(file('a', os.O_DSYNC), b'head')`, { a: 'head' }],
    [`${data}; os.pwritev(file('a'), [b'head'], 0, os.RWF_SYNC)`, { a: 'head' }],
    [`${data}; os.pwrite(file('a', os.O_DSYNC), b'near', ${page + 2000})`, { a: 'datanear' }],
    [`${newFile}; os.pwrite(file('b', os.O_DSYNC), b'far', ${page})`, { a: '', b: '0far' }],
    [`${mappedData}; m.flush(0, ${page})`, { a: 'head' }],
    [`${mappedData}; m.flush(${page}, 1)`, { a: 'data' }],
    [`${mapping}; ${data}; m[:4] = b'head'; m.flush(0, ${page})`, { a: 'head' }],
    [`${mappedData}; m.flush(); m[:4] = b'late'`, { a: 'headdata' }],
    [`${mappedData}; os.truncate('a', ${3 * page}); file('b'); sync('b')`, { a: '0', b: '' }],
    [`${readOnlyMapping}; ${protectedWrite}`, { a: '' }],
    [`${readOnlyMapping}; os.link('a', 'b'); os.unlink('a'); sync('.'); ${protectedWrite}`, { b: '' }],
    [`os.write(file('a'), b'head'); ${readOnlyMapping}; libc.msync(m, 4, 4)`, { a: 'head' }],
    [
      `os.write(file('a'), b'head'); ${readOnlyMapping.replace("file('a')", "os.open('a', 0)")}; libc.msync(m, 4, 4)`,
      { a: '' },
    ],
    [`${data}; libc.syncfs(os.open('/proc', 0))`, { a: '' }],
    ["os.mknod('b')", { a: '' }],
    [`${unnamedFile}; ${link}`, { a: '', b: '' }],
    [`${unnamedFile}; os.fsync(f); ${link}`, { a: '', b: 'new' }],
    [`${newFile}; os.truncate('b', 2); os.rename('b', 'c'); sync('.')`, { a: '', c: '0' }],
    [
      `${newFile}; os.fsync(f); os.truncate('b', 1); os.pwrite(file('b', os.O_DSYNC), b'far', ${page})`,
      { a: '', b: 'new0far' },
    ],
    [`${newFile}; mmap.mmap(f, 0); sync('.')`, { a: '', b: '' }],
    [`${renamed}; ${data}; os.fdatasync(file('a'))`, { a: 'data', b: 'new' }],
    [`${renamed}; os.pwrite(f, b'N', 0); os.fdatasync(f)`, { a: '', b: 'New' }],
    [`${renamed}; os.pwrite(f, b'N', 0); os.fsync(f)`, { a: '', c: 'New' }],
    [`${renamed}; os.write(file('a', os.O_APPEND), b'more'); os.fdatasync(file('a'))`, { a: 'more', c: 'new' }],
  ])('after %s leaves %j', async (line, expected) => {
    const { reply, files, unmodeled } = await afterPowerLoss(line);
    expect({ reply, files, unmodeled }).toEqual({ reply: 'ok', files: expected, unmodeled: [] });
  });

  test('can keep a header and lose the append before it', async () => {
    const line = "os.write(file('a', os.O_APPEND), b'data'); os.write(file('a'), b'head')";
    const { files, possible } = await afterPowerLoss(line, 'reorder');
    expect(possible).toContain('reorder');
    expect(files).toEqual({ a: 'head' });
  });

  test.for([
    ['+S a', data, { a: 'data' }],
    ['+S .', `${newFile}; os.rename('b', 'c')`, { a: '', c: 'new' }],
    ['+D .', `${newFile}; os.rename('b', 'c')`, { a: '', c: '' }],
  ])('respects chattr %s', async ([change, line, expected], { skip }) => {
    const { reply, files } = await afterPowerLoss(`result = os.system('chattr ${change}'); ${line}`);
    skip(reply !== '0', 'this needs chattr, and a temporary directory that supports it');
    expect(files).toEqual(expected);
  });

  test('names a mapped file that is too large to compare', async () => {
    const { unmodeled } = await afterPowerLoss(`os.truncate('a', 65 << 20); ${mapping}`);
    expect(unmodeled).toEqual(['writes through a mapping of over 64 MiB in a']);
  });
});
