import { describe, expect, test } from 'vitest';
import { HistoryReader, readHistory } from '../../../checkers/history/format.ts';
import { invalidText } from '../../../checkers/history/text-encoding.ts';
import { dumpPaired } from './dump.ts';

const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

describe.each([
  ['jsonl', '{"process":0,"type":"invoke","f":"write","value":"café"}\n'],
  ['json', '[{"process":0,"type":"invoke","f":"write","value":"café"}]\n'],
  ['edn', '{:process 0, :type :invoke, :f :write, :value "café"}\n'],
  ['jepsen-log', '0\t:invoke\t:write\t"café"\n'],
  ['csv', 'process,type,f,value\n0,invoke,write,café'],
] as const)('a history in %s', (format, text) => {
  test.each([
    ['UTF-8', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16LE', utf16(text)],
    ['UTF-16BE', utf16(text).swap16()],
  ])('is the same in %s with a byte-order mark, whole or byte by byte', (_, bytes) => {
    const expected = readHistory(text);
    expect(expected).toMatchObject({ kind: 'history', history: { length: 1 } });
    expect(dumpPaired(readHistory(bytes))).toEqual(dumpPaired(expected));
    const reader = new HistoryReader({ format });
    for (const byte of bytes) reader.push(Uint8Array.of(byte));
    expect(dumpPaired(reader.end())).toEqual(dumpPaired(expected));
  });

  test.each([
    ['Latin-1', Buffer.from(text, 'latin1')],
    ['UTF-16 with a lone surrogate', utf16(text.replace('é', '\uD800'))],
    ['UTF-16 that ends inside a character', utf16(text).subarray(0, -1)],
    ['UTF-16 without a byte-order mark', Buffer.from(text.replace('é', 'e'), 'utf16le')],
  ])('is rejected in %s', (_, bytes) => {
    expect(readHistory(bytes)).toMatchObject({ kind: 'malformed', problems: [invalidText] });
  });
});
