import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HistoryReader, readHistory } from '../../../checkers/history/format.ts';
import { JsonSplitter } from '../../../checkers/history/formats/json-splitter.ts';
import { writeJsonLines } from '../../../checkers/history/formats/jsonl.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { dumpPaired } from './dump.ts';
import { anyHistory, anyValue } from './events.ts';

function inChunks(text: string, size: number, options: ReadOptions) {
  const reader = new HistoryReader(options);
  for (let at = 0; at < text.length; at += size) reader.push(text.slice(at, at + size));
  return reader.end();
}

/** Drops line numbers, which differ between formats. */
const withoutLines = (read: ReturnType<typeof readHistory>) =>
  JSON.parse(JSON.stringify(dumpPaired(read)), (name, value) => (name === 'line' ? 0 : value));

describe('JSON in any layout yields the same history as JSON Lines', () => {
  const shapes: readonly [name: string, write: (events: readonly object[]) => string][] = [
    ['an array', (events) => JSON.stringify(events)],
    ['an array with an event a line', (events) => `[${events.map((event) => JSON.stringify(event)).join(',\n')}\n]\n`],
    ['an indented array', (events) => JSON.stringify(events, undefined, 2)],
    [
      'indented objects one after the other',
      (events) => events.map((event) => JSON.stringify(event, undefined, 2)).join('\n'),
    ],
  ];
  test.each(shapes)('%s, in any chunks', (_, write) => {
    fc.assert(
      fc.property(anyHistory, fc.integer({ min: 1, max: 200 }), (events, size) => {
        const lines = readHistory(writeJsonLines(events), { format: 'jsonl' });
        expect(withoutLines(inChunks(write(events), size, { format: 'json' }))).toEqual(withoutLines(lines));
      }),
      { seed: 21, numRuns: 100 },
    );
  });
});

test('values are split at their ends, whatever they contain', () => {
  fc.assert(
    fc.property(
      fc.array(anyValue, { maxLength: 8 }),
      fc.integer({ min: 1, max: 9 }),
      fc.nat(3),
      (values, size, indent) => {
        const text = JSON.stringify(values, undefined, indent);
        const found: unknown[] = [];
        const cutter = new JsonSplitter((value) => found.push(JSON.parse(value)));
        for (let at = 0; at < text.length; at += size) cutter.push(text.slice(at, at + size));
        cutter.end();
        expect(found).toEqual(values);
        expect([cutter.unfinished, cutter.isOpen]).toEqual([undefined, false]);
      },
    ),
    { seed: 22, numRuns: 500 },
  );
});

describe('an error cites its line, or its position in a single-line file', () => {
  const good = '{"process":0,"type":"invoke","f":"read"}';
  test.each([
    [`[${good},\n{"process":0,"type":"ok"}]`, 2, /no f/],
    [`[${good},\n\n  7]`, 3, /7 is not an event/],
    [`[${good},\n{"process":0 "type"}]`, 2, /not JSON/],
    [`[${good}}`, 2, /not JSON/],
    [`[${good}, 7]`, 2, /7 is not an event/],
    ['[{"process":0', 1, /not JSON/],
  ])('%s', (text, line, what) => {
    expect(readHistory(text)).toMatchObject({
      kind: 'malformed',
      problems: [{ line, what: expect.stringMatching(what) }],
    });
  });

  test.each([
    [`[${good},\n{"process":0,"ty`, /last event is incomplete/],
    [`[${good},\n`, /array of events is not closed/],
  ])('a truncated file is read up to the truncation: %s', (text, what) => {
    const warnings = [{ line: 2, what: expect.stringMatching(what) }];
    expect(readHistory(text)).toMatchObject({ kind: 'history', history: { length: 1 }, warnings });
  });

  test.each([
    ['<!DOCTYPE html><p>Not found', /not JSON/],
    ['<html>404</html>', /not JSON/],
    ['<?xml version="1.0"?><Error/>', /not JSON/],
    ["[{'process': 0, 'type': 'invoke'}]", /not JSON/],
    ['name,age,city\nAda,36,London\n', /no header row/],
    ['JEPSEN\u0000\u0000\u0000\u0001', /test\.jepsen/],
  ])('%s', (text, what) => {
    expect(readHistory(text, { name: 'history.jsonl' })).toMatchObject({
      kind: 'malformed',
      problems: [{ what: expect.stringMatching(what) }],
    });
  });
});
