import { deepStrictEqual } from 'node:assert';
import realFs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { integer, pick, randomFrom } from '../../../../../../harness/support/random.ts';
import { type Fs, onVolume } from './on-volume.ts';

function temporaryDirectory(): string {
  const path = realFs.realpathSync(realFs.mkdtempSync(join(tmpdir(), 'faultline-test-')));
  onTestFinished(() => realFs.rmSync(path, { recursive: true }));
  return path;
}

/** Makes random calls under `root`, and returns their results. No path or link leads out of it. */
function randomCalls(fs: Fs, root: string, seed: number): string[] {
  const random = randomFrom(seed, 'calls');
  const name = () => Array.from({ length: pick(random, [1, 1, 1, 2, 2, 3]) }, () => pick(random, [...'abc'])).join('/');
  const path = () => `${root}/${name()}${random() < 0.05 ? '/' : ''}`;
  const small = () => integer(random, 0, 12);
  const position = () => (random() < 0.5 ? null : small());
  const fds = [fs.openSync(`${root}/first`, 'w+')];
  const fd = () => pick(random, fds);
  const summary = (stats: realFs.Stats) => (stats.isDirectory() ? 'directory' : [stats.size, stats.nlink]);
  const calls: Record<string, () => unknown> = {
    open: () => fds.push(fs.openSync(path(), pick(random, ['r', 'r+', 'w', 'wx', 'w+', 'a', 'a+', 'ax+']))),
    write: () => fs.writeSync(fd(), 'x'.repeat(small()) + small(), position()),
    read() {
      const buffer = Buffer.alloc(small() + 1);
      return [fs.readSync(fd(), buffer, 0, buffer.length, position()), buffer.toString()];
    },
    ftruncate: () => fs.ftruncateSync(fd(), small()),
    fstat: () => summary(fs.fstatSync(fd())),
    stat: () => summary(fs.statSync(path())),
    lstat: () => summary(fs.lstatSync(path())),
    readFile: () => fs.readFileSync(path()).toString(),
    appendFile: () => fs.appendFileSync(path(), `${small()}`),
    copyFile: () => fs.copyFileSync(`${root}/first`, path()),
    mkdir: () => fs.mkdirSync(path()),
    mkdirTop: () => fs.mkdirSync(`${root}/${pick(random, [...'abc'])}`),
    rmdir: () => fs.rmdirSync(path()),
    unlink: () => fs.unlinkSync(path()),
    rename: () => fs.renameSync(path(), path()),
    link: () => fs.linkSync(path(), path()),
    symlink: () => fs.symlinkSync(name(), path()),
    readlink: () => fs.readlinkSync(path()),
    realpath: () => fs.realpathSync.native(path()),
    readdir: () => fs.readdirSync(path()),
  };
  const results = Array.from({ length: 150 }, () => {
    const [label, call] = pick(random, Object.entries(calls));
    try {
      return `${label} ${JSON.stringify(call())}`;
    } catch (error) {
      return `${label} ${(error as Error).message}`;
    }
  });
  for (const open of fds) fs.closeSync(open);
  return results.map((result) => result.replaceAll(root, ''));
}

test.runIf(process.platform === 'linux')('random calls give the same results as on the real file system', async () => {
  for (let seed = 1; seed <= Number(process.env.FAULTLINE_SWEEP ?? 20); seed++) {
    const results = await onVolume(seed, ({ run }) => run((fs) => randomCalls(fs, '/faultline/n1', seed)));
    expect(results, `seed ${seed}`).toEqual(randomCalls(realFs, temporaryDirectory(), seed));
  }
});

test("changes to the host's files stay in the volume", async () => {
  const host = temporaryDirectory();
  for (const name of 'abc') realFs.writeFileSync(join(host, name), name);
  const contents = (fs: Fs) => fs.readdirSync(host).map((name) => `${name}=${fs.readFileSync(join(host, name))}`);
  const seen = await onVolume(1, async ({ run }) => {
    await run((fs) => {
      fs.appendFileSync(join(host, 'a'), '+');
      fs.unlinkSync(join(host, 'b'));
      fs.renameSync(join(host, 'c'), join(host, 'd'));
    });
    return run(contents);
  });
  expect(seen).toEqual(['a=a+', 'd=c']);
  expect(contents(realFs)).toEqual(['a=a', 'b=b', 'c=c']);
});

function syncPath(fs: Fs, path: string): void {
  fs.fsyncSync(fs.openSync(path, 'r'));
}

describe('power loss', () => {
  /** The distinct contents of the file `f`, which was durably "old", after `work` and a power loss. */
  const outcomes = (work: (fs: Fs) => unknown, waitMs = 0) =>
    onVolume(1, async ({ run, volume, sleep }) => {
      const seen = new Set<string>();
      for (let round = 0; round < 60; round++) {
        await run((fs) => {
          for (const name of fs.readdirSync('.')) fs.rmSync(name, { recursive: true });
          fs.writeFileSync('f', 'old', { flush: true });
          syncPath(fs, '.');
          return work(fs);
        });
        await sleep(waitMs);
        deepStrictEqual(volume.powerLoss(), { synced: true, unsynced: false });
        seen.add(await run((fs) => (fs.existsSync('f') ? fs.readFileSync('f', 'latin1') : 'missing')));
      }
      return [...seen].sort();
    });
  const replace = (flush: boolean, syncsDirectory: boolean) => (fs: Fs) => {
    fs.writeFileSync('t', 'new', { flush });
    fs.renameSync('t', 'f');
    if (syncsDirectory) syncPath(fs, '.');
  };
  async function appendDuringSync(fs: Fs): Promise<void> {
    const file = await fs.promises.open('f', 'a');
    await file.write('1');
    setTimeout(() => fs.writeSync(file.fd, '2'), 3);
    await file.sync();
  }
  function createInNewDirectory(fs: Fs): void {
    fs.mkdirSync('d/e', { recursive: true });
    fs.writeFileSync('d/e/g', 'new', { flush: true });
    fs.unlinkSync('f');
    fs.symlinkSync('d/e/g', 'f');
    syncPath(fs, '.');
  }

  test.each<[string, (fs: Fs) => unknown, string[]]>([
    ['write, sync, rename, sync', replace(true, true), ['new']],
    ['no sync of the file', replace(false, true), ['', 'new']],
    ['no sync of the directory', replace(true, false), ['new', 'old']],
    ['no sync at all', replace(false, false), ['', 'new', 'old']],
    ['an overwrite', (fs) => fs.writeFileSync('f', 'new'), ['', 'new', 'old']],
    ['an unlink', (fs) => fs.unlinkSync('f'), ['missing', 'old']],
    ['an append with O_SYNC', (fs) => fs.appendFileSync('f', '1', { flag: 'as' }), ['old1']],
    ['an append during a sync', appendDuringSync, ['old1', 'old12']],
    ['a synced file in a new directory', createInNewDirectory, ['new']],
    [
      'a sync that has not completed',
      (fs) => {
        void fs.promises.appendFile('f', '1', { flush: true });
        return new Promise((resolve) => setTimeout(resolve, 3));
      },
      ['old', 'old1'],
    ],
  ])('after %s', async (_, work, expected) => expect(await outcomes(work)).toEqual(expected));

  test('a random tree that was synced completely is unchanged', async () => {
    function syncTree(fs: Fs, path: string): unknown {
      const stats = fs.lstatSync(path);
      if (stats.isSymbolicLink()) return fs.readlinkSync(path);
      syncPath(fs, path);
      if (stats.isFile()) return [stats.ino, stats.nlink, fs.readFileSync(path, 'latin1')];
      return fs.readdirSync(path).map((name) => [name, syncTree(fs, `${path}/${name}`)]);
    }
    for (let seed = 1; seed <= 20; seed++) {
      const [before, after] = await onVolume(seed, async ({ run, volume }) => {
        await run((fs) => randomCalls(fs, '/faultline/n1', seed));
        const synced = await run((fs) => syncTree(fs, '.'));
        volume.powerLoss();
        return [synced, await run((fs) => syncTree(fs, '.'))];
      });
      expect(after, `seed ${seed}`).toEqual(before);
    }
  });

  test('everything is written back after 30 s', async () => {
    expect(await outcomes(replace(false, false), 31_000)).toEqual(['new']);
  });

  test('an append is torn at a sector boundary', async () => {
    const seen = await outcomes((fs) => fs.appendFileSync('f', 'x'.repeat(1997)));
    const torn = seen.map(({ length }) => length).filter((length) => length !== 3 && length !== 2000);
    expect(new Set(torn.map((length) => length % 512))).toEqual(new Set([0]));
  });

  test('overwritten sectors survive in any order', async () => {
    const seen = await outcomes((fs) => {
      fs.writeFileSync('f', 'a'.repeat(4096), { flush: true });
      fs.writeFileSync('f', 'b'.repeat(4096), { flag: 'r+' });
    });
    for (const content of seen) expect(content).toMatch(/^(a{512}|b{512}){8}$/);
    expect(seen.some((content) => content.includes('ab'))).toBe(true);
  });
});

test('a kill during writeFile can leave an empty file', async () => {
  const left = await onVolume(1, async ({ run }) => {
    await run(async (fs) => {
      fs.writeFileSync('f', 'old');
      void fs.promises.writeFile('f', 'new');
      while (fs.statSync('f').size > 0) await new Promise(setImmediate);
    });
    return run((fs) => fs.readFileSync('f', 'utf8'));
  });
  expect(left).toBe('');
});

test('a slow disk delays syncs, and a full one rejects growth', async () => {
  const seen = await onVolume(1, async ({ run, volume }) => {
    volume.slowSync(100);
    const beforeMs = volume.syncMs;
    const elapsedMs = await run((fs) => {
      const start = Date.now();
      fs.writeFileSync('f', 'old', { flush: true });
      return Date.now() - start;
    });
    volume.isFull = true;
    const codeOf = (work: (fs: Fs) => void) => run(work).catch(({ code }) => code);
    const codes = [
      await codeOf((fs) => fs.appendFileSync('f', '1')),
      await codeOf((fs) => fs.mkdirSync('d')),
      await codeOf((fs) => fs.unlinkSync('f')),
    ];
    return { beforeMs, elapsedMs, afterMs: volume.syncMs, codes };
  });
  expect(seen).toEqual({ beforeMs: 0, elapsedMs: 105, afterMs: 105, codes: ['ENOSPC', 'ENOSPC', undefined] });
});

test('an unsupported function is refused with an alternative', async () => {
  await expect(onVolume(1, ({ run }) => run((fs) => fs.globSync('*')))).rejects.toThrow(
    /fs.globSync.*use the package glob/,
  );
});

describe('two nodes with a common path', () => {
  type Work = (fs: Fs) => unknown;
  const lasting = (work: Work) => (fs: Fs) => {
    work(fs);
    return new Promise((resolve) => setTimeout(resolve, 1000));
  };
  const both = (first: Work, second: Work) =>
    onVolume(1, async ({ run, runOnPeer, sleep }) => {
      await Promise.all([run(lasting(first)), sleep(10).then(() => runOnPeer(lasting(second)))]);
    });
  const write: Work = (fs) => fs.writeFileSync('../f', 'x');
  const append: Work = (fs) => fs.appendFileSync('../app.log', 'x');
  const lock: Work = (fs) => fs.mkdirSync('../f.lock');

  test.each<[string, Work, Work]>([
    ['reads /faultline/f', write, (fs) => fs.readFileSync('../f')],
    ['reads /faultline/n1/f', (fs) => fs.writeFileSync('f', ''), (fs) => fs.readFileSync('../n1/f')],
    ['reads /faultline/app.log', append, (fs) => [append(fs), fs.readFileSync('../app.log')]],
    ['checks /faultline/f', write, (fs) => fs.existsSync('../f')],
    ['checks /faultline/app.log', append, (fs) => fs.existsSync('../app.log')],
    ['lists /faultline/f', write, (fs) => fs.readdirSync('..')],
    ['locks /faultline/f', write, (fs) => fs.openSync('../f', 'wx')],
    ['locks /faultline/f.lock', lock, lock],
    ['writes /faultline/f', (fs) => fs.watch('..'), write],
  ])('are refused if one %s', async (what, first, second) => {
    await expect(both(first, second)).rejects.toThrow(new RegExp(`n2 ${what}, which n1 .*keep each node's files`));
  });

  test.each<[string, Work]>([
    ['append to a log', (fs) => fs.stat('../app.log', () => append(fs))],
    ['create a directory', (fs) => fs.existsSync('../a/b') || fs.mkdirSync('../a/b', { recursive: true })],
    ['generate the same file', (fs) => [write(fs), fs.readFileSync('../f')]],
    ['write and remove a file', (fs) => [write(fs), fs.rmSync('../f')]],
  ])('may both %s', async (_, work) => {
    await expect(both(work, work)).resolves.toBeUndefined();
  });
});
