import { expect, test } from 'vitest';
import { LogScanner, maxArrivals } from '../../../harness/cluster/log-errors.ts';
import type { System } from '../../../system-under-test/contract/system.ts';

function search(system: Partial<System>, ...pieces: string[]) {
  const scanner = new LogScanner('n1', system as System);
  for (const [atNs, text] of pieces.entries()) scanner.write(text, atNs);
  return LogScanner.finish([scanner]).matches;
}

test('a line matches in pieces, in colour, with CRLF and without its line break, and secrets are hidden', () => {
  const system = { logErrors: ['^wal failed: \\w+$'], redact: (text: string) => text.replace('hunter2', '***') };
  expect(search(system, 'ready\r\n\x1b[31mwal fai', 'led: hunter2\x1b[0m\r\n', 'wal failed: again')).toEqual([
    { node: 'n1', atNs: 1, lineNumber: 2, line: 'wal failed: ***', count: 2, lastNs: 2 },
  ]);
});

test('a line that is too long to search is reported, also if it arrives in pieces', () => {
  const scanner = new LogScanner('n1', { logErrors: ['failed'] } as unknown as System);
  for (const text of ['x'.repeat(10_000), 'failed', '\n']) scanner.write(text, 0);
  expect(LogScanner.finish([scanner])).toMatchObject({ matches: [], nodes: { n1: { state: 'cut' } } });
});

test.each([
  ['panic: runtime error: index out of range [3] with length 3', 1],
  ["thread 'main' (71) panicked at src/main.rs:2:5:", 1],
  ['Exception in thread "sync" java.lang.IllegalStateException', 1],
  ["server: wal.c:12: append: Assertion `size > 0' failed.", 1],
  ['=CRASH REPORT==== 1-Jan-2026::10:00:00 ===', 1],
  ['error: no leader; no need to panic: retrying', 0],
])('without patterns, %s matches %i times', (line, count) => {
  expect(search({}, `${line}\n`)).toHaveLength(count);
  expect(search({ logErrors: [] }, `${line}\n`)).toEqual([]);
});

test('a long log keeps a bounded number of true times of arrival', () => {
  const scanner = new LogScanner('n1', { logErrors: [] } as unknown as System);
  for (let line = 1; line <= 50_000; line++) scanner.write('text\n', 10 * line);
  const { arrivals } = LogScanner.finish([scanner]).nodes.n1!;
  expect(arrivals.length).toBeLessThanOrEqual(maxArrivals);
  expect(arrivals.filter(([line, atNs]) => atNs !== 10 * line)).toEqual([]);
  expect([arrivals[0]![0], arrivals.at(-1)![0]]).toEqual([1, 50_000]);
});
