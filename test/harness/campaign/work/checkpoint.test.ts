import { appendFileSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Checkpoint } from '../../../../harness/campaign/work/checkpoint.ts';
import { commandCode } from '../../../../harness/campaign/work/command-code.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const folder = temporaryStore();
afterAll(() => folder.remove());

const notes: string[] = [];
const optionsIn = (name: string, code = 'a', settings: unknown = 1) => ({
  ...{ store: join(folder.path, name), settings, code: { ...commandCode([], () => undefined), version: () => code } },
  notify: (line: string) => void notes.push(line),
});

test('a checkpoint survives a torn line and a second interruption, and only fits its own command', async () => {
  const options = optionsIn('torn');
  const first = new Checkpoint(options);
  first.choices.seed = 7;
  first.add('u1', { n: 1 });
  first.save();
  const directory = join(options.store, '.resume');
  appendFileSync(join(directory, readdirSync(directory)[0]!), '{"unit":"u2","ela');
  (await Checkpoint.resume(options))!.add('u3', { n: 3 });
  const third = (await Checkpoint.resume(options))!;
  expect([third.id, third.choices, Object.fromEntries(third.earlier)]).toEqual([
    first.id,
    { seed: 7 },
    { u1: { n: 1 }, u3: { n: 3 } },
  ]);
  expect(await Checkpoint.resume(optionsIn('torn', 'a', 2))).toBeUndefined();
  third.remove();
  expect(readdirSync(options.store)).toEqual([]);
});

test('a checkpoint without the state of its code opens, and its version decides', async () => {
  const options = optionsIn('earlier');
  new Checkpoint(options).save();
  const directory = join(options.store, '.resume');
  const lines = [
    { version: 1, id: 'old', startedAt: '2026-01-01T00:00:00.000Z', code: 'a', choices: {} },
    { unit: 'u1', elapsedMs: 5, result: 1 },
  ];
  writeFileSync(join(directory, readdirSync(directory)[0]!), lines.map((line) => JSON.stringify(line)).join('\n'));
  expect((await Checkpoint.resume(options))!.earlier).toEqual(new Map([['u1', 1]]));
  await expect(Checkpoint.resume(optionsIn('earlier', 'b'))).rejects.toThrow('was done with a, but this is b');
});

test('a store that only the checkpoint needed is removed with it', () => {
  const checkpoint = new Checkpoint(optionsIn('new'));
  expect(checkpoint.save()).toBe(true);
  checkpoint.remove();
  expect(existsSync(optionsIn('new').store)).toBe(false);
});

test('a store that cannot be written is reported once', () => {
  const options = optionsIn('blocked');
  mkdirSync(options.store);
  writeFileSync(join(options.store, '.resume'), '');
  const checkpoint = new Checkpoint(options);
  expect([checkpoint.save(), checkpoint.save()]).toEqual([false, false]);
  expect(notes).toEqual([expect.stringContaining('--resume will not be possible')]);
});
