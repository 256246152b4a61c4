import fc from 'fast-check';
import { expect, test } from 'vitest';
import { HistoryReader, readHistory } from '../../../checkers/history/format.ts';
import { maxEventLength } from '../../../checkers/history/formats/jsonl.ts';
import { JsonBytesReader } from '../../../checkers/history/formats/jsonl-bytes.ts';

const json = fc.oneof(
  fc.constantFrom('null', '1', '"a"', '[1, [ "b" ,true] ]', '{"a": [0.5, -1], "b": "\\n"}'),
  fc.json({ maxDepth: 2 }),
);
const optionalNames = ['value', 'result', 'error', 'node', 'phase', 'extra', 'extra', 'final'];
const line = fc.record({
  fields: fc.array(fc.tuple(fc.constantFrom(...optionalNames), json), { maxLength: 2 }),
  turn: fc.nat(8),
  ns: fc.nat(12_000),
});
const file = fc.record({
  lines: fc.array(line, { minLength: 2, maxLength: 8 }),
  space: fc.constantFrom('', ' ', '\t '),
  hasIndex: fc.boolean(),
  epoch: fc.constantFrom(undefined, 0n, 1_790_000_000_999_970_000n),
  key: fc.constantFrom('null', '"k"', '7'),
  damage: fc.option(fc.tuple(fc.noBias(fc.nat(1000)), fc.constantFrom('', ...'",:{}[]0.- \\\r')), { freq: 2 }),
});

function contentOf(input: string | Uint8Array) {
  const read = readHistory(input, { format: 'jsonl' });
  if (read.kind === 'malformed') return read;
  const { history, warnings } = read;
  return { warnings, timed: history.timed, operations: Array.from(history.f.keys(), (op) => history.operation(op)) };
}

test('bytes in any layout are read as JSON.parse reads their text', () => {
  fc.assert(
    fc.property(file, ({ lines, space, hasIndex, epoch, key, damage }) => {
      const texts = lines.map(({ fields, turn, ns }, at) => {
        const all = [['process', 0], ['type', at % 2 ? '"ok"' : '"invoke"'], ['f', '"call"'], ['key', key], ...fields];
        if (hasIndex) all.push(['index', at]);
        if (epoch !== undefined) all.push(['time', `${epoch + BigInt(10_000 * at + ns)}`]);
        const members = [...all.slice(turn), ...all.slice(0, turn)].map(
          ([name, value]) => `"${name}"${space}:${space}${value}`,
        );
        return `${space}{${space}${members.join(`${space},${space}`)}${space}}${space}\n`;
      });
      const characters = [...texts.join('')];
      if (damage) characters[damage[0] % characters.length] = damage[1];
      const text = characters.join('');
      expect(contentOf(Buffer.from(text))).toEqual(contentOf(text));
    }),
    { numRuns: 5000 },
  );
});

test('only the line that causes a warning needs the full parser', () => {
  const paths: string[] = [];
  const note = (path: string) => () => paths.push(path) > 0;
  const reader = new JsonBytesReader({
    take: note('parsed'),
    takeScanned: note('scanned'),
    warn: note('warning'),
    refuse: note('error'),
  });
  const event =
    '{"f": "cas", "value": [1, 2], "type": "ok", "process": 1, "time": 1790000000123456789, "tags": {"ms": 0.5}}\r\n';
  reader.push(Buffer.from(event.repeat(3)));
  expect(paths).toEqual(['warning', 'parsed', 'scanned', 'scanned']);
});

test('a deeply nested cell is refused', () => {
  const text = `process,type,f,value\n0,invoke,write,${'['.repeat(10_000)}${']'.repeat(10_000)}\n`;
  expect(readHistory(text)).toMatchObject({ problems: [{ line: 2, what: 'value is nested too deeply' }] });
});

test.each([
  ['an event', '{"process":0,"type":"invoke","f":"write","value":"', '"}\n'],
  ['a row', 'process,type,f,value\n0,invoke,write,', '\n'],
])('%s beyond the size limit is refused', (_, start, end) => {
  const reader = new HistoryReader();
  const piece = Buffer.alloc(2 ** 20, 'x');
  for (const chunk of [Buffer.from(start), ...Array(270).fill(piece), Buffer.from(end)]) reader.push(chunk);
  expect(reader.end()).toMatchObject({ problems: [{ what: expect.stringContaining(`more than ${maxEventLength}`) }] });
});
