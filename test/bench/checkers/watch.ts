/**
 * Checks change feeds of two sizes, each in a process of its own, to show how time and memory grow.
 *
 *     node test/bench/checkers/watch.ts [EVENTS]
 *
 * EVENTS is the number of delivered events in the larger history, 1,000,000 by default. The smaller has a tenth.
 */
import { execFileSync } from 'node:child_process';
import { closeSync, createReadStream, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HistoryReader, watch } from '../../../checkers/index.ts';
import { keys, watcherCount } from '../../../harness/workloads/watch/watchers.ts';
import type { WatchEvent } from '../../../system-under-test/contract/watch.ts';
import { print } from '../print.ts';

const writesPerRound = 20;

/** Puts, deletes and batches. Half of the watchers subscribe again in every fifth round. */
function writeFeed(path: string, eventCount: number): void {
  const file = openSync(path, 'w');
  let index = 0;
  let position = 0;
  let value = 0;
  let lines = '';
  const add = (call: object, result: unknown): void => {
    for (const part of [{ type: 'invoke' }, { type: 'ok', result }])
      lines += `${JSON.stringify({ index, time: 1000 * index++, process: 0, ...call, ...part })}\n`;
  };
  for (let round = 0, delivered = 0; delivered < eventCount; round++) {
    const after = position;
    const messages = Array.from({ length: writesPerRound }, (_, at) => {
      position++;
      const events = (at % 7 === 0 ? [0, 1] : [0]).map(
        (offset): WatchEvent => ({
          position,
          key: keys[(position + offset) % keys.length]!,
          value: at % 4 === 3 ? null : ++value,
        }),
      );
      const { key, value: put } = events[0]!;
      if (events.length > 1) add({ f: 'batch', value: events.map((it) => [it.key, it.value]) }, position);
      else add(put === null ? { f: 'delete', key } : { f: 'put', key, value: put }, position);
      return { events };
    });
    for (let watcher = 0; watcher < watcherCount; watcher++) {
      if (round === 0 || (watcher % 2 === 1 && round % 5 === 0))
        add({ f: 'subscribe', key: 'w/', value: { watcher, after } }, { after });
      add({ f: 'watch', value: { watcher } }, [...messages, { progress: position }]);
      delivered += messages.flatMap(({ events }) => events).length;
    }
    writeSync(file, lines);
    lines = '';
  }
  closeSync(file);
}

async function measure(path: string): Promise<Record<string, number>> {
  const peakMb = (): number => process.resourceUsage().maxRSS / 1024;
  const idleMb = peakMb();
  const beganMs = performance.now();
  const reader = new HistoryReader();
  for await (const chunk of createReadStream(path)) reader.push(chunk);
  const read = reader.end();
  if (read.kind !== 'history') throw new Error(`cannot read ${path}: ${read.problems[0]?.what}`);
  const readMb = peakMb();
  const readMs = performance.now();
  const { verdict, details } = watch().check(read.history, { timeMs: 1e9, memoryBytes: 1e12, now: () => 0 });
  if (verdict.kind !== 'pass') throw new Error(`expected a pass, got ${verdict.kind}: ${verdict.why}`);
  return {
    events: details!.events as number,
    'read, ms': readMs - beganMs,
    'check, ms': performance.now() - readMs,
    'peak after reading, MB': readMb - idleMb,
    'peak after checking, MB': peakMb() - idleMb,
  };
}

function compare(eventCount: number): void {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    const [small, large] = [eventCount / 10, eventCount].map((count) => {
      const path = join(folder, 'history.jsonl');
      writeFeed(path, count);
      const output = execFileSync(process.execPath, [import.meta.filename, '--measure', path], { encoding: 'utf8' });
      return JSON.parse(output) as Record<string, number>;
    });
    const rows = Object.entries(small!).map(([name, first]) => ({
      measure: name,
      small: Math.round(first),
      large: Math.round(large![name]!),
      ratio: Number((large![name]! / first).toFixed(1)),
    }));
    print('Checking a change feed; memory is the resident set above that of the idle process', rows);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const [first = '1000000', path] = process.argv.slice(2);
if (first === '--measure') console.log(JSON.stringify(await measure(path!)));
else if (first === 'small') compare(100_000);
else if (Number(first) >= 10) compare(Number(first));
else throw new Error(`expected a number of events, at least 10, got "${first}"`);
