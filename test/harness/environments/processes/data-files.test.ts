import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { DataFiles } from '../../../../harness/environments/processes/data-files/data-files.ts';
import { damageKinds } from '../../../../nemesis/cluster.ts';
import { intBetween, stream } from '../../../../nemesis/random.ts';

function setUp() {
  const root = fs.mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const directory = join(root, 'n1');
  fs.mkdirSync(directory);
  const files = new DataFiles({ directory, backupDirectory: join(root, 'backup'), whileDown: (act) => act() });
  return { files, at: (path: string) => join(directory, path) };
}

const records = 'key 12345\n'.repeat(50);

test.each([1, 2, 3, 4, 5, 6])(
  'flips hit only the reported bytes, between baseline and mark (seed %i)',
  async (seed) => {
    const { files, at } = setUp();
    const random = stream(seed, 'log');
    const content = Buffer.alloc(40_000);
    let length = 0;
    const append = (): number => {
      for (let left = intBetween(random, 10, 9000); left > 0; left--) content[length++] = intBetween(random, 1, 255);
      const isPreallocated = seed % 2 === 0;
      fs.writeFileSync(at('wal.log'), isPreallocated ? content : content.subarray(0, length));
      return length;
    };
    const from = append();
    await files.markBaseline();
    const to = append();
    expect(await files.markLiveData()).toBe(true);
    expect(await files.hasWrittenMore()).toBe(false);
    append();
    expect(await files.hasWrittenMore()).toBe(true);
    const damaged = await files.damageFiles({ how: 'flip', bits: 16, seed });
    const offsets = [...fs.readFileSync(at('wal.log'))].flatMap((byte, index) =>
      byte === content[index] ? [] : index,
    );
    expect(damaged).toEqual([{ path: 'wal.log', offsets, bytes: offsets.length }]);
    expect(offsets[0]).toBeGreaterThanOrEqual(from);
    expect(offsets.at(-1)).toBeLessThan(to);
  },
);

test('a quarter of the flips hit the last tenth of a log, whose records are still current', async () => {
  const { files, at } = setUp();
  await files.markBaseline();
  const log = 'key 12345\n'.repeat(10_000);
  fs.writeFileSync(at('wal.log'), log);
  await files.markLiveData();
  const [damaged] = await files.damageFiles({ how: 'flip', bits: 600, seed: 1 });
  const offsets = damaged!.offsets!;
  expect(offsets.filter((offset) => offset >= 0.9 * log.length).length / offsets.length).toBeGreaterThan(0.23);
});

test('logs, pid files, zeros and unchanged files are not live data', async () => {
  const { files, at } = setUp();
  fs.writeFileSync(at('config'), records);
  await files.markBaseline();
  fs.writeFileSync(at('node.pid'), '123');
  fs.writeFileSync(at('LOG'), '2024/01/01-10:00:00 compacting\n');
  fs.writeFileSync(at('app.log'), '{"level":"info"}\n');
  fs.writeFileSync(at('segment'), Buffer.alloc(9000));
  expect(await files.markLiveData()).toBe(false);
  fs.writeFileSync(at('data.log'), '{"at":"10:00:00","value":1}\n');
  expect(await files.markLiveData()).toBe(true);
});

test.each(damageKinds)('%s follows no link, and a rollback undoes it', async (how) => {
  const { files, at } = setUp();
  for (const path of ['../outside', 'db']) fs.mkdirSync(at(path), { mode: 0o700 });
  const outside = ['../outside/a', '../outside/b'].map(at);
  for (const path of outside) fs.writeFileSync(path, records);
  fs.writeFileSync(at('db/data'), records, { mode: 0o400 });
  fs.symlinkSync(at('../outside'), at('directory'));
  fs.symlinkSync(outside[0]!, at('soft'));
  fs.linkSync(outside[1]!, at('hard'));
  await files.markLiveData();
  expect(await files.damageFiles({ how, bits: 4, seed: 1 })).toMatchObject([{ path: 'db/data' }]);
  expect(fs.existsSync(at('db')) && fs.readFileSync(at('db/data'), 'utf8')).not.toBe(records);
  for (const path of outside) expect(fs.readFileSync(path, 'utf8')).toBe(records);
  fs.writeFileSync(at('leftover'), 'x');
  await files.rollBackFiles();
  expect(fs.readdirSync(at('.')).sort()).toEqual(['db', 'directory', 'hard', 'soft']);
  expect(fs.readFileSync(at('db/data'), 'utf8')).toBe(records);
  expect(['db', 'db/data'].map((path) => fs.statSync(at(path)).mode & 0o777)).toEqual([0o700, 0o400]);
});

test('undoing flips keeps later writes', async () => {
  const { files, at } = setUp();
  for (const path of ['appended', 'replaced']) fs.writeFileSync(at(path), records);
  await files.markLiveData();
  expect(await files.damageFiles({ how: 'flip', bits: 16, seed: 1 })).toHaveLength(2);
  fs.appendFileSync(at('appended'), 'more');
  fs.writeFileSync(at('replaced'), 'x'.repeat(500));
  await files.unflipFiles();
  expect(fs.readFileSync(at('appended'), 'utf8')).toBe(`${records}more`);
  expect(fs.readFileSync(at('replaced'), 'utf8')).toBe('x'.repeat(500));
});
