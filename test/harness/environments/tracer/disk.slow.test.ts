import fs from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { processState } from '../../../../harness/support/process-table.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { call, callsOf, path, runs, treeOf } from './file-calls.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

const losesAll = () => 0;
const keepsAll = () => 0.7;
const patiently = { timeout: 30_000 };

async function start(files: Record<string, string> = {}) {
  const directory = scratchDirectory();
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(join(directory, name), text);
  const disk = new TracedDisk(directory, true);
  const program = await startTraced(python, directory, disk);
  async function losePower(random = losesAll) {
    await program.kill();
    disk.cache.losePower(random);
    return treeOf(directory);
  }
  return { ...program, directory, disk, losePower };
}

describe.runIf(canTrace)('a traced disk', () => {
  test('can return to the last synced state, or keep the latest one', () =>
    fc.assert(
      fc.asyncProperty(callsOf(call), callsOf(call), fc.boolean(), async (earlier, later, keeps) => {
        const { ask, directory, disk, losePower } = await start();
        for (const line of ["os.mkdir('d')", ...earlier]) await ask(line);
        await disk.beginLoad();
        const synced = treeOf(directory);
        for (const line of later) await ask(line);
        const latest = treeOf(directory);
        expect(await losePower(keeps ? keepsAll : losesAll)).toEqual(keeps ? latest : synced);
      }),
      runs,
    ));

  test('keeps a file that was synced with its directories, whatever else is lost', () => {
    const mixed = fc.oneof(
      { weight: 6, arbitrary: call },
      path.map((one) => `sync(${one})`),
    );
    return fc.assert(
      fc.asyncProperty(callsOf(mixed), fc.nat(), async (lines, seed) => {
        const { ask, directory, losePower } = await start();
        for (const line of ["os.mkdir('d')", ...lines]) await ask(line);
        const files = Object.entries(treeOf(directory)).filter(([, text]) => !/^[-/]/.test(text));
        const chosen = files.filter((_, at) => at === seed % (files.length + 2));
        const parts = chosen.flatMap(([name]) => ['.', ...name.split('/')]);
        for (const at of parts.keys()) await ask(`sync('${parts.slice(0, at + 1).join('/')}')`);
        expect(await losePower(randomFrom(seed, 'power'))).toMatchObject(Object.fromEntries(chosen));
      }),
      runs,
    );
  });

  const write = "os.write(file('a'), b'new')";
  const mapped = "m = mmap.mmap(file('a'), 3); m[:] = b'new'";
  const replace = "os.write(file('t'), b'new'); sync('t'); os.rename('t', 'a')";
  test.each([
    [write, { a: 'old' }],
    [`${write}; sync('.')`, { a: 'old' }],
    [`${write}; libc.sync_file_range(file('a'), ctypes.c_long(0), ctypes.c_long(0), 7)`, { a: 'old' }],
    [`${write}; sync('a')`, { a: 'new' }],
    [`${write}; os.system('sync a')`, { a: 'new' }],
    [`${write}; libc.syncfs(file('a'))`, { a: 'new' }],
    [`${write}; os.chmod('a', 0o400)`, { a: 'old' }],
    ["os.write(file('a', os.O_SYNC), b'new')", { a: 'new' }],
    ["os.write(file('a', os.O_DSYNC), b'new')", { a: 'new' }],
    ["os.pwritev(file('a'), [b'new'], 0, os.RWF_DSYNC)", { a: 'new' }],
    ["os.system('echo new > a')", { a: 'old' }],
    [mapped, { a: 'old' }],
    [`${mapped}; m.flush()`, { a: 'new' }],
    [`${mapped}; m.close(); sync('a')`, { a: 'new' }],
    [replace, { a: 'old', t: 'new' }],
    [`${replace}; file('b'); sync('b')`, { a: 'new', b: '' }],
    ["os.write(file('a', os.O_TRUNC), b'new'); file('b'); sync('b')", { a: '', b: '' }],
    [`${replace}; sync('.')`, { a: 'new' }],
    ["os.write(file('t'), b'new'); os.rename('t', 'a'); sync('.')", { a: '' }],
    ["os.rename('a', b'\\xff')", { a: 'old' }],
  ])('%s leaves %j', async (line, expected) => {
    const { ask, losePower } = await start({ a: 'old' });
    expect(await ask(line)).toBe('ok');
    expect(await losePower()).toEqual(expected);
  });

  test('tears a write at sector boundaries, and reports the bytes', async () => {
    const { ask, kill, disk, directory } = await start({ a: 'o'.repeat(4096) });
    await ask("os.write(file('a'), b'n' * 4096)");
    await kill();
    const survival = { latestAt: (sector: number) => (sector === 512 || sector === 1536 ? 0 : Infinity) };
    expect(disk.cache.losePowerWith(() => ({ journal: 0, survivalOf: () => survival })).discarded).toEqual([
      { what: '1024 bytes of a from offset 512', bytes: 1024 },
    ]);
    expect(treeOf(directory).a).toBe([...'nononnnn'].map((letter) => letter.repeat(512)).join(''));
  });

  test('loses no acknowledged append of concurrent threads, which are killed at any point', async () => {
    const acknowledged = join(scratchDirectory(), 'acknowledged');
    const { ask, losePower } = await start();
    await ask(
      `for l in b'wxyz': threading.Thread(target=append_forever, args=(bytes([l]), file('${acknowledged}', os.O_APPEND))).start()`,
    );
    await expect.poll(() => fs.statSync(acknowledged).size, patiently).toBeGreaterThan(100);
    const { log } = await losePower();
    expect(log).toMatch(/^((\w)\2{6})+$/);
    const count = (text: string, letter: string) => text.split(letter).length - 1;
    for (const letter of 'wxyz')
      expect(count(log!, letter) / 7).toBeGreaterThanOrEqual(count(fs.readFileSync(acknowledged, 'utf8'), letter));
  });

  test('changes nothing outside its directory, whatever leads there', async () => {
    const outside = scratchDirectory();
    const { ask, disk, losePower } = await start();
    await ask(`os.mkdir('d'); os.write(file('d/moved'), b'3'); os.rename('d', '${outside}/d')`);
    await ask(`os.symlink('${outside}', 'link'); os.write(file('link/soft'), b'1')`);
    await ask("os.write(file('hard'), b'2'); os.link('hard', 'link/hard')");
    await losePower();
    expect(treeOf(outside)).toEqual({ soft: '1', hard: '2', d: '/', 'd/moved': '3' });
    expect([...disk.outside.keys()]).toContain(join(outside, 'soft'));
  });

  test.each([
    [undefined, 'old'],
    ['edited', 'edited'],
  ])('unsynced writes outlive a kill, unless the files are then changed to %s', async (edit, expected) => {
    const { ask, kill, disk, directory, losePower } = await start({ a: 'old' });
    await ask(write);
    await kill();
    if (edit) fs.writeFileSync(join(directory, 'a'), edit);
    const second = await startTraced(python, directory, disk);
    expect(await second.ask("result = open('a').read()")).toBe(edit ?? 'new');
    await second.kill();
    expect(await losePower()).toEqual({ a: expected });
  });

  test.each([
    ['syncs', ['ok', 'EIO', 'ok'], 'old'],
    ['writes', ['EIO', 'ok', 'ok'], 'old'],
    ['reads', ['ok', 'ok', 'EIO'], 'new'],
  ] as const)('fails only %s', async (calls, replies, a) => {
    const { ask, kill, disk, directory } = await start({ a: 'old' });
    await disk.fail({ calls, code: 'EIO' });
    expect([await ask(write), await ask("sync('a')"), await ask("os.read(file('a'), 1)")]).toEqual(replies);
    await kill();
    expect(treeOf(directory)).toEqual({ a });
  });

  test('a process can be paused, also while its sync is blocked', async () => {
    const { ask, disk, pid } = await start({ a: 'old' });
    await disk.setStalled(true);
    const reply = ask("sync('a')");
    await expect.poll(() => disk.gate.waitingMs, patiently).toBeGreaterThan(0);
    expect(processState(pid)).toBe('running');
    process.kill(pid, 'SIGSTOP');
    expect(processState(pid)).toBe('stopped');
    await disk.setStalled(false);
    await expect.poll(() => processState(pid), patiently).toBe('stopped');
    process.kill(pid, 'SIGCONT');
    expect(await reply).toBe('ok');
    await expect.poll(() => processState(pid), patiently).toBe('running');
  });

  test('denies io_uring', async () => {
    const { ask, disk } = await start();
    expect(await ask('libc.syscall(SYS.io_uring_setup, 1, 0); result = errno.errorcode[ctypes.get_errno()]')).toBe(
      'ENOSYS',
    );
    expect([...disk.refused]).toEqual(['io_uring']);
  });
});

describe.runIf(canTrace)('the power loss of a crash point', () => {
  const replacement = "os.write(file('new'), b'new'); os.rename('new', 'a'); sync('.')";

  test.each([
    ['lose-all', replacement, { a: 'new' }, false],
    ['empty-rename', replacement, { a: '' }, true],
    ['lose-all', "os.write(file('new'), b'new'); os.rename('new', 'a')", { a: 'old' }, false],
    ['reorder', "os.write(file('b'), b'new'); os.unlink('a')", { b: '' }, false],
    ['reorder', "os.write(file('a'), b'new'); os.write(file('b'), b'commit')", { a: 'old', b: 'commit' }, false],
    ['tear', "os.write(file('a', os.O_TRUNC), b'x' * 5000)", { a: 'x'.repeat(4096) }, false],
    ['tear', "os.write(file('a', os.O_TRUNC), b'x' * 600)", { a: 'x'.repeat(512) }, true],
    ['zero-tail', "os.write(file('a', os.O_TRUNC), b'x' * 600)", { a: 'x'.repeat(512).padEnd(600, '\0') }, true],
  ] as const)('%s after %s', async (loss, line, expected, isWeaker) => {
    const { ask, kill, disk, directory } = await start({ a: 'old' });
    expect(await ask(line)).toBe('ok');
    await kill();
    expect(disk.cache.possibleLosses()).toContain(loss);
    expect(disk.cache.losePowerAsPlanned(loss).weakerThanExt4 !== undefined).toBe(isWeaker);
    expect(treeOf(directory)).toEqual(expected);
  });

  test('leaves each sector as it was at some time since its last sync', async () => {
    const write = fc.record({ size: fc.integer({ min: 1, max: 3000 }), at: fc.nat(30_000), syncs: fc.nat(5) });
    const loss = fc.constantFrom('lose-all', 'reorder', 'tear');
    let changed = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(write, { minLength: 6 }), loss, async (writes, kind) => {
        const { ask, kill, disk, directory } = await start({ a: '.'.repeat(24_000) });
        let versions = [treeOf(directory).a!];
        for (const [index, { size, at, syncs }] of writes.entries()) {
          await ask(`os.pwrite(file('a'), bytes([${65 + index}]) * ${size}, ${at})${syncs === 3 ? "; sync('a')" : ''}`);
          versions = [...(syncs === 3 ? [] : versions), treeOf(directory).a!];
        }
        await kill();
        disk.cache.losePowerAsPlanned(kind);
        const left = treeOf(directory).a!;
        if (kind !== 'lose-all' && left !== versions.at(-1)) changed++;
        expect(left.length).toBeGreaterThanOrEqual(versions[0]!.length);
        for (let at = 0; at < left.length; at += 512) {
          const sectorOf = (text: string) => text.slice(at, at + 512).padEnd(512, '\0');
          expect(versions.map(sectorOf)).toContain(sectorOf(left));
        }
      }),
      { ...runs, numRuns: Math.max(25, runs.numRuns) },
    );
    expect(changed).toBeGreaterThan(3);
  });
});
