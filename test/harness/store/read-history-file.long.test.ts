import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { writeEdn } from '../../../checkers/history/formats/edn.ts';
import { writeJsonLines } from '../../../checkers/history/formats/jsonl.ts';
import { isPlainFile, readHistoryFile, readHistoryStream } from '../../../harness/store/read-history-file.ts';
import { dumpPaired } from '../../checkers/history/dump.ts';
import { recorded } from '../../checkers/history/recorded.ts';
import { Random } from '../../checkers/linearizability/random.ts';

const directory = mkdtempSync(join(tmpdir(), 'faultline-read-'));
afterAll(() => rmSync(directory, { recursive: true }));

function file(name: string, contents: string): string {
  const path = join(directory, name);
  writeFileSync(path, contents);
  return path;
}

test.each([
  ['history.jsonl', writeJsonLines],
  ['history.edn', writeEdn],
])('%s in several chunks parses the same as from memory', (name, write) => {
  const text = write(recorded(new Random(1), 10_000, { wrong: 0 }));
  expect(text.length).toBeGreaterThan(3 * 256 * 1024);
  const fromFile = readHistoryFile(file(name, text));
  const fromMemory = readHistory(text);
  expect(JSON.stringify(dumpPaired(fromFile))).toBe(JSON.stringify(dumpPaired(fromMemory)));
});

test.each(['empty.jsonl', 'empty.edn', 'empty'])('an empty file is a history without events: %s', (name) => {
  expect(readHistoryFile(file(name, ''))).toMatchObject({ kind: 'history', history: { length: 0 } });
});

describe('compressed files', () => {
  const text = writeJsonLines(recorded(new Random(2), 5000, { wrong: 0 }));
  const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');
  const stream = (name: string, bytes: Uint8Array) => {
    const path = join(directory, name);
    writeFileSync(path, bytes);
    expect(isPlainFile(path)).toBe(false);
    return readHistoryStream(path, {}, () => undefined, new AbortController().signal);
  };

  test.each([
    ['gzip', 'a.jsonl.gz', gzipSync(text)],
    ['gzip in two parts', 'b.jsonl.gz', Buffer.concat([gzipSync(text.slice(0, 9999)), gzipSync(text.slice(9999))])],
    ['zstd', 'c.jsonl.zst', zstdCompressSync(text)],
    ['UTF-16, compressed', 'f.jsonl.gz', gzipSync(utf16)],
  ])('%s', async (_, name, bytes) => {
    const found = dumpPaired(await stream(name, bytes));
    expect(JSON.stringify(found)).toBe(JSON.stringify(dumpPaired(readHistory(text))));
  });

  test('reads a truncated compressed file as far as possible, with a warning', async () => {
    const whole = gzipSync(text);
    const found = await stream('cut.jsonl.gz', whole.subarray(0, whole.length / 2));
    expect(found).toMatchObject({
      kind: 'history',
      warnings: expect.arrayContaining([expect.objectContaining({ what: 'the last line is incomplete' })]),
    });
    expect(found.kind === 'history' && found.history.length).toBeGreaterThan(1000);
  });

  test.each([
    ['damaged.gz', Uint8Array.of(0x1f, 0x8b, 8, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9), /cannot decompress .*damaged\.gz/],
    ['plain.gz', Buffer.from(text), /incorrect header check; try gzip -dcf/],
    ['frames.zst', Buffer.concat([zstdCompressSync(text), zstdCompressSync(text)]), /several frames; try zstd -dcf/],
  ])('%s is rejected', async (name, bytes, message) => {
    await expect(stream(name, bytes)).rejects.toThrow(message);
  });
});

test('options take precedence over the file name', () => {
  const path = file('lines.edn', '{"process":0,"type":"invoke","f":"read"}\n');
  expect(readHistoryFile(path, { format: 'jsonl' })).toMatchObject({ kind: 'history', history: { length: 1 } });
});

test('a missing file throws a file system error', () => {
  expect(() => readHistoryFile(join(directory, 'absent'))).toThrow('ENOENT');
});
