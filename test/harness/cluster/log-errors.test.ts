import { expect, test } from 'vitest';
import { LogScanner, maxArrivals } from '../../../harness/cluster/log-errors.ts';
import { logCheckers } from '../../../harness/run/verdict/logs.ts';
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

test('a full disk excuses the panics of its node, but no earlier or later one', () => {
  function findingOf(node: string, ...seconds: number[]) {
    const guarantees = { logErrors: ['PANIC'], needs: { serving: [node] } };
    const scanner = new LogScanner(node, guarantees as unknown as System);
    for (const second of seconds) scanner.write('PANIC\n', second * 1e9);
    const schedule = { actions: [{ kind: 'fill-disk', node: 'n1', atMs: 2000, untilMs: 4000 }] };
    const observations = { guarantees, logs: LogScanner.finish([scanner]) };
    const [checker] = logCheckers(observations as never, { schedule, beganNs: 10e9 } as never);
    return checker!.check(undefined as never, undefined as never);
  }
  expect(findingOf('n1', 13, 15)).toMatchObject({
    verdict: { kind: 'pass' },
    details: { notes: [expect.stringContaining('n1 logged at 13.000 s (n1.log:1): PANIC (and 1 more)')] },
  });
  expect(findingOf('n1', 13, 20).verdict).toMatchObject({
    kind: 'violation',
    why: expect.stringContaining('n1.log:2'),
  });
  expect(findingOf('n1', 11).verdict.kind).toBe('violation');
  expect(findingOf('n2', 13).verdict.kind).toBe('violation');
});
