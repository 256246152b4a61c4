import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { excerptOf } from '../../../harness/report/logs/excerpts.ts';
import { type LogOptions, readLogs } from '../../../harness/report/logs/read-logs.ts';
import { scratchDirectory } from '../../system-under-test/kit/world/scratch.ts';

const anchors = { culprits: [3.3e9], story: [3.3e9], others: [] };

async function read(lines: string[], options: Partial<LogOptions> = {}) {
  const directory = scratchDirectory();
  writeFileSync(join(directory, 'n1.log'), lines.join('\n'));
  const [log] = await readLogs(directory, {
    startedAt: '2026-12-22T14:39:00.000Z',
    anchors,
    maxLength: 1e6,
    ...options,
  });
  return log!;
}

/** 100 lines arrive every 20 ms, with timestamps that are an hour wrong. */
const busy = Array.from(
  { length: 50_000 },
  (_, at) => `2026-12-22T15:39:00.000Z ${at === 16_510 ? 'CACHE-HIT' : `request ${at}`}`,
);
const batches = Array.from({ length: 500 }, (_, at) => [100 * (at + 1), 20e6 * (at + 1)] as const);
const arrivals = { n1: { state: 'read', arrivals: batches } } as const;

test('a log over the limit keeps the lines that arrived around the violation, and its excerpt the unusual one', async () => {
  const log = await read(busy, { arrivals, maxLength: 100_000 });
  expect(log).toMatchObject({ clock: 'harness', total: 50_000 });
  expect(log.lines.length).toBeGreaterThan(1000);
  expect(log.lines.every(({ atNs }) => Math.abs(atNs! - 3.3e9) < 0.2e9)).toBe(true);
  expect(excerptOf(log, anchors)).toMatchObject({
    about: '25 of 50,000 lines, nearest to the violation',
    text: expect.stringMatching(/3\.320 s .* CACHE-HIT/),
  });
});

test('arrival times are not used for a log that has lost lines', async () => {
  expect(excerptOf(await read(busy.slice(10), { arrivals }), anchors).about).toContain("the node's own clock");
});

test.each([
  ['ISO 8601', (second: number) => `2026-12-22T14:39:0${second}.500Z info`],
  ['no zone, an hour ahead', (second: number) => `2026-12-22 15:39:0${second}.500111 I |`],
  ['with an offset', (second: number) => `2026-12-22T09:39:0${second}.5-05:00 INFO`],
  ['Redis', (second: number) => `71:M 22 Dec 2026 14:39:0${second}.500 *`],
  ['JSON with seconds', (second: number) => `{"level":"info","ts":${1797950340 + second}.5,"msg":"`],
  ['JSON with milliseconds', (second: number) => `{"level":30,"time":${1797950340 + second}500,"msg":"`],
])('without arrival times, timestamps date the lines: %s', async (_, stamp) => {
  const { lines } = await read([stamp(1), '    at some.frame', stamp(2)]);
  expect(lines.map(({ atNs }) => atNs)).toEqual([1.5e9, 1.5e9, 2.5e9]);
});

test('a timestamp in whole seconds covers its second', async () => {
  const lines = Array.from({ length: 900 }, (_, at) => `2026/12/22 14:39:0${Math.floor(at / 100)} line`);
  expect(new Set(excerptOf(await read(lines), anchors).text.match(/14:39:\d+/g))).toEqual(new Set(['14:39:03']));
});

test('a log without times keeps its end', async () => {
  const log = await read(
    Array.from({ length: 1000 }, (_, at) => `line ${at}`),
    { maxLength: 5000 },
  );
  expect(excerptOf(log, anchors).text).toMatch(/^line 975\n.*line 999$/s);
});

test('long lines are truncated, and control characters are escaped', async () => {
  const { lines } = await read(['x'.repeat(2 ** 20), '\x1b[31mred\x1b[0m\r', 'bell\x07\u202e', '', 'end']);
  expect(lines.map(({ text }) => text)).toEqual([`${'x'.repeat(1000)}…`, 'red', 'bell\\u0007\\u202e', '', 'end']);
});
