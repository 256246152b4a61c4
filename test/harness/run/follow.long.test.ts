import { appendFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { Follower } from '../../../checkers/follow/follower.ts';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { type FollowResult, followFile } from '../../../harness/run/follow/follow.ts';
import { FileChanged } from '../../../harness/run/follow/tail.ts';
import { temporaryStore } from '../../support/command-line.ts';

const directory = temporaryStore();
afterAll(() => directory.remove());

let files = 0;
let path = '';
beforeEach(() => {
  path = join(directory.path, `${++files}.jsonl`);
});

const write = (process: number, value: number): LooseEvent[] => [
  { process, type: 'invoke', f: 'write', value },
  { process, type: 'ok', f: 'write', value },
];
const read = (process: number, value: number | null): LooseEvent[] => [
  { process, type: 'invoke', f: 'read' },
  { process, type: 'ok', f: 'read', value },
];
const lines = (...events: LooseEvent[][]): string =>
  events
    .flat()
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');

interface Started {
  readonly follower: Follower;
  readonly over: () => void;
  readonly interrupt: () => void;
  readonly ended: Promise<FollowResult>;
}

function start(options: { readonly idleMs?: number } = {}): Started {
  const follower = new Follower([linearizable('kv')]);
  const interrupted = new AbortController();
  const over = new AbortController();
  const ended = followFile(path, {
    follower,
    signal: interrupted.signal,
    isOver: () => Promise.resolve(over.signal.aborted),
    memoryBytes: 2 ** 30,
    ...options,
  });
  return { follower, over: () => over.abort(), interrupt: () => interrupted.abort(), ended };
}

const untilSeen = async (follower: Follower, operations: number): Promise<void> => {
  while (follower.counts.operations < operations) await pause(10);
};

test('checks a growing file until it is complete, with writes split at any byte', async () => {
  writeFileSync(path, '');
  const { follower, over, ended } = start();
  const bytes = Buffer.from(lines(write(0, 1), read(1, 1), [{ process: 0, type: 'invoke', f: 'write', value: 'ü' }]));
  for (let at = 0; at < bytes.length; at += 37) {
    appendFileSync(path, bytes.subarray(at, at + 37));
    await pause(5);
  }
  await untilSeen(follower, 2);
  over();
  expect(await ended).toMatchObject({ end: 'over', verdict: { kind: 'pass' } });
  expect(follower.counts).toEqual({ operations: 3, keys: 1 });
});

test('stops at a violation while the file is still growing and a call is pending', async () => {
  writeFileSync(path, lines([{ process: 9, type: 'invoke', f: 'cas', value: [0, 7] }], write(0, 1), write(0, 2)));
  const { follower, ended } = start();
  await untilSeen(follower, 3);
  appendFileSync(path, lines(read(1, 1)));
  expect(await ended).toMatchObject({ end: 'violation', verdict: { kind: 'violation' } });
});

test('stops when interrupted or idle, treating pending operations as indeterminate', async () => {
  writeFileSync(path, lines(write(0, 1), [{ process: 0, type: 'invoke', f: 'write', value: 2 }], read(1, 2)));
  const one = start();
  await untilSeen(one.follower, 3);
  one.interrupt();
  expect(await one.ended).toMatchObject({ end: 'interrupted', verdict: { kind: 'pass' } });
  expect(await start({ idleMs: 50 }).ended).toMatchObject({ end: 'idle', verdict: { kind: 'pass' } });
});

test('ignores an incomplete last line, and is undecided on a malformed one', async () => {
  writeFileSync(path, `${lines(write(0, 1), read(1, 1))}{"process":1,"ty`);
  expect(await start({ idleMs: 50 }).ended).toMatchObject({ verdict: { kind: 'pass' } });
  appendFileSync(path, 'pe":"invoke"\n');
  const why = expect.stringContaining('line 5');
  expect(await start({ idleMs: 50 }).ended).toMatchObject({ verdict: { kind: 'undecided', why } });
});

test('a truncated or replaced file is an error', async () => {
  writeFileSync(path, lines(write(0, 1), write(0, 2)));
  const short = start();
  await untilSeen(short.follower, 2);
  truncateSync(path, 10);
  await expect(short.ended).rejects.toThrow(FileChanged);
  const replaced = start();
  await pause(150);
  writeFileSync(`${path}.new`, lines(write(0, 1), write(0, 2)));
  renameSync(`${path}.new`, path);
  await expect(replaced.ended).rejects.toThrow(/was replaced/);
});
