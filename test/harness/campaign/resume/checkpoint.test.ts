import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Checkpoint } from '../../../../harness/campaign/resume/checkpoint.ts';
import { commandCode } from '../../../../harness/campaign/resume/command-code.ts';
import { temporaryStore } from '../../../support/command-line.ts';

const folder = temporaryStore();
afterAll(() => folder.remove());

const notes: string[] = [];
const optionsIn = (name: string, code = 'a', settings: unknown = 1) => ({
  store: join(folder.path, name),
  settings,
  code: { ...commandCode([], () => undefined), version: () => code },
  onUnwritable: (why: string) => void notes.push(why),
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

test('a checkpoint of release 0.1.0 opens whole, and its version decides', async () => {
  const text = readFileSync(new URL('./stored-checkpoint.jsonl', import.meta.url), 'utf8');
  const [header, ...entries] = text
    .replaceAll('"liveness"', '"progress"')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const given = {
    workload: 'set',
    nemesis: 'kill',
    nodes: 3,
    timeLimit: '2s',
    system: 'raft-kv',
    bugs: [],
    options: {},
  };
  const settings = ['simulate', JSON.stringify([false, given, 50]), 1];
  const options = optionsIn('stored', header.code, settings);
  mkdirSync(join(options.store, '.resume'), { recursive: true });
  writeFileSync(join(options.store, '.resume', `cccc4a4a8c388ce1-${header.id}.jsonl`), text);
  const { id, startedAt, earlierMs, earlier } = (await Checkpoint.resume(options))!;
  expect([id, startedAt.toISOString(), earlierMs, earlier.size]).toEqual([header.id, header.startedAt, 9668, 2]);
  expect(earlier).toEqual(new Map(entries.map(({ unit, result }) => [unit, result])));
  await expect(Checkpoint.resume(optionsIn('stored', 'b', settings))).rejects.toThrow(
    'was done with faultline 0.1.0 (3433437), but this is b',
  );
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
  expect(notes).toEqual([expect.stringContaining('.resume')]);
});

test.runIf(existsSync('/dev/full'))('a full disk costs only the results that it rejects', async () => {
  const options = optionsIn('full');
  const checkpoint = new Checkpoint(options);
  checkpoint.add('u1', 1);
  checkpoint.save();
  const directory = join(options.store, '.resume');
  const path = join(directory, readdirSync(directory)[0]!);
  renameSync(path, join(folder.path, 'saved'));
  symlinkSync('/dev/full', path);
  checkpoint.add('u2', 2);
  expect(checkpoint.save()).toBe(true);
  renameSync(join(folder.path, 'saved'), path);
  checkpoint.add('u3', 3);
  expect([...(await Checkpoint.resume(options))!.earlier.keys()]).toEqual(['u1', 'u3']);
});
