import { expect, test } from 'vitest';
import { LogScanner, maxArrivals } from '../../../../harness/environments/cluster/log-errors.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';

function search(system: Partial<System>, ...pieces: string[]) {
  const scanner = new LogScanner('n1', system as System);
  for (const [atNs, text] of pieces.entries()) scanner.write(text, atNs);
  return LogScanner.finish([scanner]).matches;
}

test('a line matches in pieces, in colour, with CRLF and without its line break, and secrets are hidden', () => {
  const system = {
    logPatterns: { errors: ['^wal failed: \\w+$'] },
    redact: (text: string) => text.replace('hunter2', '***'),
  };
  expect(search(system, 'ready\r\n\x1b[31mwal fai', 'led: hunter2\x1b[0m\r\n', 'wal failed: again')).toEqual([
    { node: 'n1', atNs: 1, lineNumber: 2, line: 'wal failed: ***', count: 2, lastNs: 2 },
  ]);
});

test.each([0, 8997, 9997, 18_997, 50_000])(
  'a long line is searched at offset %i, also if it arrives in pieces',
  (at) => {
    const pieces = ['x'.repeat(at), 'fai', 'led', 'x'.repeat(20_000), '\n'];
    expect(search({ logPatterns: { errors: ['failed'] } }, ...pieces)).toMatchObject([{ lineNumber: 1, count: 1 }]);
    expect(search({ logPatterns: { errors: ['^failed'] } }, ...pieces)).toHaveLength(at === 0 ? 1 : 0);
  },
);

test('the message of a panic in Rust is on the next line', () => {
  const heading = "thread 'wal' panicked at src/wal.rs:2:5:\n";
  expect(search({}, heading, 'No space left on device\n', heading, 'bad index\n')).toEqual([
    expect.objectContaining({ lineNumber: 1, namesDiskError: true }),
    expect.not.objectContaining({ namesDiskError: true }),
  ]);
});

test.each([
  ['panic: runtime error: index out of range [3] with length 3', 1],
  ["thread 'main' (71) panicked at src/main.rs:2:5:", 1],
  ['Exception in thread "sync" java.lang.IllegalStateException', 1],
  ["server: wal.c:12: append: Assertion `size > 0' failed.", 1],
  ['    exception error: no function clause matching store:put(1)', 1],
  ['Node.js v24.21.0', 1],
  ['listening, on Node.js v24.21.0', 0],
  ['    exception exit: {shutdown,connection_closed}', 0],
  ['Exception in thread "sync" java.lang.RuntimeException: java.lang.InterruptedException', 0],
  ['JVM arguments: -XX:AbortVMOnException=java.lang.OutOfMemoryError', 0],
  ['error: no leader; no need to panic: retrying', 0],
])('without patterns, %s matches %i times', (line, count) => {
  expect(search({}, `${line}\n`)).toHaveLength(count);
  expect(search({ logPatterns: { errors: [] } }, `${line}\n`)).toEqual([]);
});

test('a long log keeps a bounded number of true times of arrival', () => {
  const scanner = new LogScanner('n1', { logPatterns: { errors: [] } } as unknown as System);
  for (let line = 1; line <= 50_000; line++) scanner.write('text\n', 10 * line);
  const { arrivals } = LogScanner.finish([scanner]).nodes.n1!;
  expect(arrivals.length).toBeLessThanOrEqual(maxArrivals);
  expect(arrivals.filter(([line, atNs]) => atNs !== 10 * line)).toEqual([]);
  expect([arrivals[0]![0], arrivals.at(-1)![0]]).toEqual([1, 50_000]);
});
