import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test, vi } from 'vitest';
import { monotonicMs } from '../../../../checkers/parallel/runtime.ts';
import { maelstromKafka } from '../../../../checkers/properties/queues/kafka.ts';
import { Budget } from '../../../../harness/cli/check/budget.ts';
import { readWithin } from '../../../../harness/cli/check/read.ts';
import { historyPath } from '../../../../harness/cli/history-path.ts';
import { unlimited } from '../../../checkers/properties/check-helpers.ts';

const root = mkdtempSync(join(tmpdir(), 'faultline-kafka-files-'));
afterAll(() => rmSync(root, { recursive: true }));

type Call = readonly [process: number, f: string, input: string, output: string, fields?: string];

const load: Call[] = [
  [0, 'send', '[[:send "4" 8]]', '[[:send "4" [0 8]]]'],
  [0, 'send', '[[:send "4" 9]]', '[[:send "4" [1 9]]]'],
  [1, 'assign', '["4"]', '["4"]'],
  [1, 'poll', '[[:poll]]', '[[:poll {"4" [[0 8]]}]]'],
];

const eventsOf = (calls: readonly Call[]) =>
  calls.flatMap(([process, f, input, output, fields = '']) =>
    Object.entries({ invoke: input, ok: output }).map(([type, value]) => ({ process, type, f, value, fields })),
  );

const edn = eventsOf([
  ...load,
  [2, 'assign', '[4]', '[4]', ':seek-to-beginning? true'],
  [2, 'poll', '[[:poll]]', '[[:poll]]', ':poll-ms 1000'],
])
  .map(
    ({ process, type, f, value, fields }) =>
      `{:process ${process} :type :${type} :f :${f} :value ${value} ${fields}}\n`,
  )
  .join('');

const textWith = (records: string): string =>
  eventsOf([...load, [2, 'assign', '["4"]', '["4"]'], [2, 'poll', '[[:poll]]', `[[:poll {"4" [${records}]}]]`]])
    .map(({ process, type, f, value }) => `${process}\t:${type}\t:${f}\t${value}\n`)
    .join('');

const text = textWith('[0 8] [1 9]');

function stored(files: Record<string, string | Uint8Array>): string {
  const directory = mkdtempSync(join(root, 'run-'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content);
  return directory;
}

async function check(argument: string): Promise<{ kind: string; stderr: string }> {
  const limits = { timeMs: 1e6, sinceMs: monotonicMs(), memoryBytes: 2 ** 40 };
  const budget = new Budget({ ...limits, signal: new AbortController().signal, onSigint: () => undefined });
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  try {
    const read = await readWithin(historyPath(argument, join(root, 'store')), {}, budget);
    if (!read.done) throw new Error(read.why);
    return { kind: maelstromKafka().check(read.result, unlimited).verdict.kind, stderr: write.mock.calls.join('') };
  } finally {
    write.mockRestore();
  }
}

test('every name of a store reads both files', async () => {
  const complete = stored({ 'history.edn': edn, 'history.txt': text });
  // Only the seek in one file and the records in the other show that the final poll skipped a record.
  const skipping = stored({ 'history.edn': edn, 'history.txt': textWith('[1 9]') });
  for (const name of ['', 'history.edn', 'history.txt']) {
    expect(await check(join(complete, name))).toEqual({ kind: 'pass', stderr: expect.stringContaining('using the') });
    expect((await check(join(skipping, name))).kind).toBe('violation');
  }
  mkdirSync(join(root, 'store'));
  symlinkSync(complete, join(root, 'store', 'latest'), 'junction');
  expect((await check('latest')).kind).toBe('pass');
});

test('the other file may be compressed', async () => {
  expect((await check(stored({ 'history.edn': edn, 'history.txt.gz': gzipSync(text) }))).kind).toBe('pass');
});

test('history.edn alone is undecided', async () => {
  expect(await check(stored({ 'history.edn': edn }))).toEqual({ kind: 'undecided', stderr: '' });
});

test.each([
  ['the result of the operation at index 2 differs', text.replace('[1 9]', '[5 9]')],
  ['the result of the operation at index 6 differs', text.replace('[[0 8]]}', '[]}')],
  ['the argument of the operation at index 4 differs', text.replace('["4"]', '["5"]')],
  ['the outcome of the operation at index 0 differs', text.replace(':ok', ':fail')],
  ['history.edn has 6 operations, and history.txt has 4', text.slice(0, text.indexOf('2\t:invoke'))],
  ['no line is an operation', 'something else\n'],
])('files that disagree are not combined: %s', async (why, other) => {
  const { kind, stderr } = await check(stored({ 'history.edn': edn, 'history.txt': other }));
  expect(stderr).toContain(why);
  expect(kind).toBe('undecided');
});
