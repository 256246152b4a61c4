import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

async function startFull(size: number) {
  const directory = scratchDirectory();
  fs.writeFileSync(join(directory, 'log'), 'o'.repeat(size));
  fs.writeFileSync(join(directory, 'source'), 'n'.repeat(200));
  const disk = new TracedDisk(directory, false);
  const program = await startTraced(python, directory, disk);
  await program.ask("log = file('log'); os.lseek(log, 0, os.SEEK_END)");
  await disk.fail({ calls: 'writes', code: 'ENOSPC' });
  return { ...program, disk, read: () => fs.readFileSync(join(directory, 'log'), 'latin1') };
}

describe.runIf(canTrace)('a full disk', () => {
  test.each([
    "os.write(log, b'n' * 200)",
    "os.pwrite(log, b'n' * 200, 4000)",
    "os.writev(log, [b'n' * 50, b'', b'n' * 100, b'n' * 50])",
    "os.pwritev(log, [b'n' * 200], 4000)",
    "os.sendfile(log, file('source'), 0, 200)",
    "os.copy_file_range(file('source'), log, 200, 0, 4000)",
  ])('lets %s fill the last page, and then fails it', async (call) => {
    const { ask, kill, disk, read } = await startFull(4000);
    expect([await ask(`result = ${call}`), await ask(call)]).toEqual(['96', 'ENOSPC']);
    expect(read()).toBe('o'.repeat(4000) + 'n'.repeat(96));
    await kill();
    disk.cache.losePower(() => 0);
    expect(read()).toBe('o'.repeat(4000));
  });

  test("leaves the program's iovec as it was", async () => {
    const { ask } = await startFull(4000);
    await ask('data = ctypes.create_string_buffer(200); part = (ctypes.c_long * 2)(ctypes.addressof(data), 200)');
    expect(await ask('result = libc.writev(log, part, 1), part[1]')).toBe('(96, 200)');
  });

  test.each([
    ['cuts an unaligned record', 90, 'os.write(log, bytes(18))', '8'],
    ['cuts a record of sectors between them', 1536, 'os.write(log, bytes(1536))', '512'],
    ['does not cut records that never cross a page', 128, 'os.write(log, bytes(64))', 'ENOSPC'],
    ['does not cut a small file', 0, 'os.write(log, bytes(18))', 'ENOSPC'],
    ['does not cut an overwrite', 9000, 'os.pwrite(log, bytes(8192), 0)', 'ENOSPC'],
  ])('%s', async (_, size, call, reply) => {
    const { ask } = await startFull(size);
    expect(await ask(`result = ${call}`)).toBe(reply);
  });
});
