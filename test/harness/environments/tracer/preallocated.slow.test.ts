import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

describe.runIf(canTrace)('a power loss undoes the truncation of a file that ends in a hole', () => {
  test.each([
    ['sparse', 'os.ftruncate(log, 2**23)'],
    ['preallocated', 'os.posix_fallocate(log, 0, 2**23)'],
  ])('%s', async (_, extend) => {
    const directory = scratchDirectory();
    const disk = new TracedDisk(directory, false);
    const { ask, kill } = await startTraced(python, directory, disk);
    await ask(`log = file('log'); ${extend}; os.pwrite(log, b'first', 0); os.pwrite(log, b'second', 2**20)`);
    expect(await ask("os.fsync(log); sync('.'); os.ftruncate(log, 2)")).toBe('ok');
    await kill();
    disk.cache.losePower(() => 0);

    const expected = Buffer.alloc(2 ** 23);
    expected.write('first');
    expected.write('second', 2 ** 20);
    expect(fs.readFileSync(join(directory, 'log')).equals(expected)).toBe(true);
  });
});
