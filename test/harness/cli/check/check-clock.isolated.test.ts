import { execFileSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { monotonicMs } from '../../../../checkers/parallel/runtime.ts';
import { Budget } from '../../../../harness/cli/check/budget.ts';
import { readWithin } from '../../../../harness/cli/check/read.ts';

const clockOf = (timeMs: number): Budget =>
  new Budget({
    timeMs,
    sinceMs: monotonicMs(),
    memoryBytes: 2 ** 40,
    signal: new AbortController().signal,
    onSigint: () => undefined,
  });

test('aborts work only after the deadline, so a partial file is never treated as complete', async () => {
  for (let run = 0; run < 50; run++) {
    const clock = clockOf(2 + run / 50);
    const leftMs = clock.withinAsync(
      (signal) => new Promise<number>((resolve) => signal.addEventListener('abort', () => resolve(clock.msLeft))),
    );
    expect(await leftMs).toEqual({ done: true, result: 0 });
  }
});

test('times out on a pipe that is never closed', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-pipe-'));
  const path = join(directory, 'pipe');
  execFileSync('mkfifo', [path]);
  const writer = openSync(path, 'r+');
  try {
    writeSync(writer, '{"process":0,"type":"invoke","f":"read"}\n');
    expect(await readWithin(path, {}, clockOf(100))).toEqual({
      done: false,
      why: 'out of time while reading the history',
    });
  } finally {
    closeSync(writer);
    rmSync(directory, { recursive: true });
  }
});
