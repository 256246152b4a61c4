import { describe, expect, test } from 'vitest';
import { formats, readHistory } from '../../../checkers/history/format.ts';
import { operations } from './dump.ts';

function read(lines: readonly string[]) {
  const found = readHistory(lines.join('\n'), { format: 'jsonl' });
  if (found.kind === 'malformed') throw new Error(JSON.stringify(found.problems));
  return { history: found.history, warnings: found.warnings, ops: operations(found.history) };
}

const plain = [
  '{"process":1,"type":"invoke","f":"write","value":1,"node":"2","time":5}',
  '{"process":1,"type":"ok","f":"write","value":1,"node":"2","time":9}',
];

describe('events in the notations of other tools', () => {
  test.each<[string, (line: string) => string]>([
    ['a node that is a number', (line) => line.replace('"2"', '2')],
    ['fields that say null', (line) => line.replace('{', '{"key":null,"index":null,"phase":null,')],
    ['an index of -1', (line) => line.replace('{', '{"index":-1,')],
    ['types in capitals, or as Clojure shows them', (line) => line.replace('"ok"', '"OK"').replace('"in', '":in')],
    ['whole numbers as text', (line) => line.replace(/"time":(\d+)/, '"time":"$1"')],
    ['the comma behind the lines of an array', (line) => `${line},`],
    ['a comma behind the last field', (line) => line.replace('}', ',}')],
    ['Windows line ends', (line) => `${line}\r`],
  ])('%s', (_, rewritten) => {
    const { ops, warnings } = read(plain.map(rewritten));
    expect(ops).toEqual(read(plain).ops);
    expect(warnings).toEqual([]);
  });

  test.each([
    ['nanoseconds since 1970', '1700000000073308289', '1700000000073308500'],
    ['a date', '"2026-01-31T12:00:00.000000100Z"', '"2026-01-31T13:00:00.000000311+01:00"'],
  ])('times as %s keep their differences', (_, from, to) => {
    const { history } = read([plain[0]!.replace('5}', `${from}}`), plain[1]!.replace('9}', `${to}}`)]);
    expect(history.timed).toBe(true);
    expect(history.completedNs[0]! - history.invokedNs[0]!).toBe(211);
  });

  test('a time of -1 means no time', () => {
    const { history, warnings } = read(plain.map((line) => line.replace(/"time":\d/, '"time":-1')));
    expect(history.timed).toBe(false);
    expect(warnings).toEqual([]);
  });

  test('a missing key and a null key are the same', () => {
    const { history } = read([plain[0]!.replace('{', '{"key":null,'), plain[1]!]);
    expect(history.keys.size).toBe(0);
  });
});

test('clients may have names, and only the nemesis is not a client', () => {
  const named = plain.map((line) => line.replace('"process":1', '"process":"client-1"'));
  const nemesis = '{"process":":nemesis","type":"info","f":null,"time":9}';
  const { history, ops } = read([...named, ...plain, nemesis]);
  expect(ops.length).toBe(2);
  expect([0, 1].map((op) => history.processName(op))).toEqual(['client-1', 1]);
  expect(history.process[0]).not.toBe(history.process[1]);
  expect(ops[0]).toMatchObject({ processName: 'client-1' });
  expect(history.named).toMatchObject([{ process: 'nemesis', f: 'nil' }]);
});

test('a named process that only logs info events is not a client', () => {
  const remark = '{"process":"monitor","type":"info","f":"leader","value":"n1","time":9}';
  const { history, warnings } = read([...plain, remark, remark]);
  expect(history.length).toBe(1);
  expect(history.named).toMatchObject([{ process: 'monitor' }, { process: 'monitor' }]);
  expect(warnings).toMatchObject([{ line: 3, what: expect.stringContaining('process monitor') }]);
});

test('a file without processes has a single client', () => {
  const nameless = plain.map((line) => line.replace('"process":1,', ''));
  expect(read(nameless).history.processName(0)).toBe(0);
  expect(readHistory([...plain, ...nameless].join('\n'), { format: 'jsonl' })).toMatchObject({
    kind: 'malformed',
    problems: [{ line: 3, what: 'the event has no process' }],
  });
});

test('a number too large for a column is a name', () => {
  const { history } = read(plain.map((line) => line.replace('"process":1', '"process":140735340871680')));
  expect(history.processName(0)).toBe('140735340871680');
});

test('reads marked as final are in the final phase', () => {
  const { history } = read(plain.map((line) => line.replace('{', '{"final?":true,')));
  expect(history.phase(0)).toBe('final');
});

test('records that are not events are skipped, counted and reported', () => {
  const remark = '{"level":"info","message":"connected"}';
  const { ops, warnings } = read([remark, ...plain, remark]);
  expect(ops).toEqual(read(plain).ops);
  expect(warnings).toMatchObject([{ line: 1, what: expect.stringContaining('and 1 more like it') }]);
  expect(readHistory(remark, { format: 'jsonl' })).toMatchObject({ kind: 'malformed', problems: [{ line: 1 }] });
});

test('a carriage return ends a line', () => {
  expect(read([`${plain.join('\r')}\r`]).ops).toEqual(read(plain).ops);
});

test('comments are skipped, and so are trailing commas', () => {
  const lines = ['# measured on Monday', ...plain.map((line) => line.replace('"value":1', '"value":[1,"a,]",0,]'))];
  const { history, warnings } = read(lines);
  expect(history.operation(0).input).toEqual([1, 'a,]', 0]);
  expect(warnings).toHaveLength(1);
});

test.each(formats)('a web page is rejected as %s', (format) => {
  expect(readHistory('<html>\n<p>Not found</p>\n</html>\n', { format }).kind).toBe('malformed');
});

test('an invalid last line counts as incomplete only if it follows a valid line or starts like an event', () => {
  const cut = plain[0]!.slice(0, 30);
  expect(read([cut])).toMatchObject({ ops: [], warnings: [{ what: 'the last line is incomplete' }] });
  expect(read([...plain, 'Killed']).warnings).toHaveLength(1);
  expect(readHistory('<html>no</html>', { format: 'jsonl' })).toMatchObject({ kind: 'malformed' });
});
