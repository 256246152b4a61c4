import fs from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { TracedDisk } from '../../../../harness/environments/tracer/disk/traced-disk.ts';
import { PointGate } from '../../../../harness/extensions/crash-points/nodes/point-gate.ts';
import type { CrashTarget } from '../../../../harness/extensions/crash-points/point-syntax.ts';
import { canTrace, python, scratchDirectory, startTraced } from './traced.ts';

async function start(contents: string, hasPoints: boolean) {
  const directory = scratchDirectory();
  fs.writeFileSync(join(directory, 'a'), contents);
  const disk = new TracedDisk(directory, false);
  const points = new PointGate(() => disk.cache.possibleLosses());
  if (hasPoints) disk.operationGate = points;
  const program = await startTraced(python, directory, disk);
  async function askAll(...lines: string[]): Promise<string[]> {
    const replies: string[] = [];
    for (const line of lines) replies.push(await program.ask(line));
    return replies;
  }
  const arm = (step: string, effect: CrashTarget['effect'], moment: CrashTarget['moment'] = 'before') =>
    new Promise<void>((resolve) => points.arm({ phase: 'load', moment, step, occurrence: 1, effect }, resolve));
  return { ...program, disk, points, askAll, arm, read: () => fs.readFileSync(join(directory, 'a'), 'latin1') };
}

describe.runIf(canTrace).each(['in a run', 'at a crash point'])('a sync that fails %s', (where) => {
  async function startFailing(step: string) {
    const started = await start('old', where === 'at a crash point');
    if (started.disk.operationGate === undefined) await started.disk.fail({ calls: 'syncs', code: 'EIO' });
    else void started.arm(step, 'error');
    return started;
  }
  const afterWrite = 'sync of a (after its overwrite)';
  const withinWrite = 'sync within the overwrite of a';
  const write = "os.pwrite(a, b'new', 0)";
  const writeAndSync = `a = file('a'); ${write}; os.fsync(a)`;
  const synchronous = `a = file('a', os.O_DSYNC); ${write}`;
  const mapped = "m = mmap.mmap(file('a'), 3); m[:] = b'new'; m.flush()";

  test.each([
    [afterWrite, writeAndSync, 'os.fsync(a)', 'old'],
    [afterWrite, writeAndSync, "os.close(a); sync('a')", 'old'],
    [afterWrite, writeAndSync, `${write}; os.fsync(a)`, 'new'],
    [withinWrite, synchronous, 'os.fsync(a)', 'old'],
    [withinWrite, synchronous, write, 'new'],
    ['sync of a', mapped, 'm.flush()', 'old'],
  ])('%s: after %s, %s succeeds and leaves %s', async (step, failing, retry, left) => {
    const { askAll, kill, read } = await startFailing(step);
    expect(await askAll(failing, retry)).toEqual(['EIO', 'ok']);
    expect(read()).toBe('new');
    await kill();
    expect(read()).toBe(left);
  });

  test.each([
    ["m[:1] = b'N'", 'New', undefined],
    ["m[:] = b'new'", 'old', 'a'],
  ])('in a mapping: after %s, a retry leaves %s, and the doubt is %s', async (rewrite, left, doubt) => {
    const { askAll, kill, read, disk } = await startFailing('sync of a');
    expect(await askAll(mapped, `${rewrite}; m.flush()`)).toEqual(['EIO', 'ok']);
    await kill();
    expect([read(), disk.cache.retriedMapping]).toEqual([left, doubt]);
  });

  test('is reported once to each description that was open', async () => {
    const { askAll } = await startFailing(afterWrite);
    await askAll("other = file('a'); duplicate = os.dup(other)");
    const replies = await askAll(writeAndSync, 'os.fsync(other)', 'os.fsync(duplicate)');
    expect(replies).toEqual(['EIO', 'EIO', 'ok']);
  });

  test('does not advance the offset of a synchronous write', async () => {
    const { askAll, kill, read } = await startFailing(withinWrite);
    const again = "os.write(a, b'new')";
    expect(await askAll(`a = file('a', os.O_DSYNC); ${again}`, again)).toEqual(['EIO', 'ok']);
    await kill();
    expect(read()).toBe('new');
  });
});

describe.runIf(canTrace)('a crash point of a synchronous write', () => {
  const write = "os.write(file('a', os.O_DSYNC), b'n' * 8192)";
  const old = 'o'.repeat(4096);
  const fresh = 'n'.repeat(4096);

  test.each(["os.write(file('a', os.O_SYNC), b'n' * 8192)", "os.pwritev(file('a'), [b'n' * 8192], 0, os.RWF_DSYNC)"])(
    'tears %s, which does not return',
    async (line) => {
      const { ask, arm, kill, disk, read } = await start(old + old, true);
      const reached = arm('sync within the overwrite of a', 'tear');
      const reply = ask(line);
      await reached;
      await kill();
      expect(await reply).toBe('undefined');
      disk.cache.losePowerAsPlanned('tear');
      expect(read()).toBe(fresh + old);
    },
  );

  test.each([
    ['before', old + old],
    ['after', fresh + fresh],
  ] as const)('%s the write includes its sync', async (moment, left) => {
    const { ask, arm, kill, disk, read } = await start(old + old, true);
    const reached = arm('overwrite of a', 'lose-all', moment);
    void ask(write);
    await reached;
    await kill();
    disk.cache.losePowerAsPlanned('lose-all');
    expect(read()).toBe(left);
  });

  test('is observed with the losses before its sync', async () => {
    const { ask, points } = await start(old + old, true);
    await ask(write);
    expect(points.takeSteps()).toMatchObject([
      { step: 'overwrite of a', before: [] },
      { step: 'sync within the overwrite of a', before: expect.arrayContaining(['lose-all', 'tear']), after: [] },
    ]);
  });
});
