import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { HistoryReader, readHistory } from '../../../checkers/history/format.ts';
import type { Paired } from '../../../checkers/history/pairing.ts';
import { formatProblem } from '../../../checkers/history/problem.ts';
import { checkLinearizability } from '../../../checkers/linearizability/linearizability.ts';
import { kv } from '../../../checkers/models/kv.ts';
import { operations } from './dump.ts';

function accepted(paired: Paired) {
  if (paired.kind === 'malformed') throw new Error(paired.problems.map(formatProblem).join('\n'));
  return paired;
}

const read = (text: string) => accepted(readHistory(text)).history;
const verdictOf = (text: string) => checkLinearizability(kv, read(text)).verdict.kind;
const warningsOf = (text: string) => accepted(readHistory(text)).warnings.map(formatProblem).join('\n');

function errorOf(text: string): string {
  const paired = readHistory(text, { name: 'history.csv' });
  return paired.kind === 'malformed' ? formatProblem(paired.problems[0]!) : 'accepted';
}

const events = `process,type,f,key,value,time
3,invoke,write,k,2.5,10
3,ok,write,k,2.5,20
4,invoke,read,k,,30
4,ok,read,k,,40
`;

describe('a row per event', () => {
  test('is read', () => {
    expect(operations(read(events))).toMatchObject([
      { process: 3, f: 'write', key: 'k', input: 2.5, outcome: 'ok', invokedNs: 10, completedNs: 20 },
      { process: 4, f: 'read', key: 'k', output: null, outcome: 'ok' },
    ]);
    expect(verdictOf(events)).toBe('violation');
    expect(warningsOf(events)).toBe('');
  });

  const [header, ...rows] = events.trimEnd().split('\n') as [string, ...string[]];
  const aligned = (line: string) => ` ${line.replaceAll(',', '  | ')} `;
  test.each([
    ['tabs', events.replaceAll(',', '\t')],
    ['semicolons and decimal commas', events.replaceAll(',', ';').replaceAll('.', ',')],
    ['quoted decimal commas', events.replaceAll('2.5', '"2,5"')],
    ['a sep= line', `sep=^\n${events.replaceAll(',', '^')}`],
    ['all cells quoted', events.replace(/^.+$/gm, (line) => `"${line.replaceAll(',', '","')}"`)],
    ['synonyms', events.replace(header, 'Client ID,Status,OPERATION,Key,Val,Timestamp (ns)')],
    ['upper case', events.toUpperCase().replaceAll(',K,', ',k,')],
    ['titles and empty rows', `Run 7, second try,,,,\n,,,,,\n\n${header}\n${rows.join('\n,,,,,\n\n')}`],
    ['CRLF and a byte-order mark', `\uFEFF${events.replaceAll('\n', '\r\n')}`],
    ['CR', events.replaceAll('\n', '\r')],
    ['a repeated header and a comment', events.replace('4,invoke', `${header}\n# second client\n4,invoke`)],
    ['psql', [aligned(header), '----+----+---', ...rows.map(aligned), '(4 rows)', ''].join('\n')],
    ['mysql', ['+--+', `|${aligned(header)}|`, '+--+', ...rows.map((row) => `|${aligned(row)}|`), '+--+'].join('\n')],
    ['NULL', events.replace(',,30', ',NULL,30').replace(',,40', ',\\N,40')],
  ])('with %s is the same history', (_, text) => {
    expect(operations(read(text))).toEqual(operations(read(events)));
  });

  test.each([
    ['7', 7],
    ['+7.50', 7.5],
    ['\u22127', -7],
    ['1\u00A0200', 1200],
    ['007', '007'],
    ['TRUE', true],
    ['12345678901234567891', '12345678901234567891'],
    ['"1,234.5"', 1234.5],
    ['"[1,""a""]"', [1, 'a']],
    ['"""7"""', '7'],
    ['""""""', ''],
    ['"two\nlines"', 'two\nlines'],
    ['null', null],
  ])('the cell %s is %j', (cell, value) => {
    expect(read(events.replaceAll('2.5', cell)).operation(0).input).toEqual(value);
  });

  test('an unknown column is reported, and a missing value is not null', () => {
    const text = events.replace('value', 'payload');
    expect(warningsOf(text)).toContain('the column "payload" is not read');
    expect(verdictOf(text)).toBe('undecided');
  });

  test('a truncated last row is dropped', () => {
    const text = events.slice(0, -6);
    expect(warningsOf(text)).toContain('line 5: the last row is incomplete');
    expect(read(text).operation(1).outcome).toBe('unknown');
  });

  test('chunks of any size yield the same history as the equivalent JSON Lines', () => {
    const value = fc.oneof(fc.integer(), fc.string(), fc.array(fc.string({ unit: fc.constantFrom(...'a,;"\n') })));
    const separator = fc.constantFrom(',', ';', '\t', '|');
    fc.assert(
      fc.property(
        fc.array(value, { minLength: 1 }),
        separator,
        fc.integer({ min: 50, max: 9000 }),
        (values, between, size) => {
          const written = Array.from({ length: 300 }, (_, at) => values[at % values.length]).flatMap((value) =>
            ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'write', value })),
          );
          const quoted = (value: unknown) => `"${JSON.stringify(value, undefined, 1).replaceAll('"', '""')}"`;
          const lines = written.map(({ type, value }) =>
            [0, type, 'write', quoted(value), '~x'.repeat(100)].join(between),
          );
          const text = [['process', 'type', 'f', 'value', 'note'].join(between), ...lines, ''].join('\r\n');
          const readInPieces = (whole: string) => {
            const reader = new HistoryReader({ keyed: false });
            for (let at = 0; at < whole.length; at += size) reader.push(whole.slice(at, at + size));
            return reader.end();
          };
          const expected = readHistory(written.map((event) => JSON.stringify(event)).join('\n'), { keyed: false });
          expect(operations(accepted(readInPieces(text)).history)).toEqual(operations(accepted(expected).history));
          expect(readInPieces(`${text}oops\r\n`)).toMatchObject({ problems: [{ line: text.split('\n').length }] });
        },
      ),
      { seed: 31, numRuns: 15 },
    );
  });
});

describe('a row per operation', () => {
  const table = (...rows: string[]) => ['client,op,key,value,start,end', ...rows, ''].join('\n');

  test('is sorted by time, and operations that touch are concurrent unless one client did both', () => {
    expect(verdictOf(table('1,read,k,,3,4', '0,write,k,1,1,2'))).toBe('violation');
    expect(verdictOf(table('1,read,k,,2,4', '0,write,k,1,1,2'))).toBe('pass');
    expect(verdictOf(table('0,read,k,,2,4', '0,write,k,1,1,2'))).toBe('violation');
    expect(verdictOf(table('0,read,k,,2,2', '0,write,k,1,2,2'))).toBe('pass');
    expect(warningsOf(table('0,read,k,,2,4', '0,write,k,1,1,3'))).toContain('line 2: this operation of client 0');
  });

  test('a correct register passes however coarse the clock is', () => {
    const step = fc.record({ isWrite: fc.boolean(), client: fc.nat(2), after: fc.nat(25) });
    fc.assert(
      fc.property(
        fc.array(step, { minLength: 1, maxLength: 20, size: 'max' }),
        fc.integer({ min: 1, max: 40 }),
        (steps, tick) => {
          const free = [0, 0, 0];
          let now = 0;
          let held = '';
          const rows = steps.map(({ isWrite, client, after }, at) => {
            const start = free[client]!;
            now = Math.max(now, start) + 1;
            free[client] = now + after;
            if (isWrite) held = String(at);
            return [
              client,
              isWrite ? 'write' : 'read',
              'k',
              held,
              Math.floor(start / tick),
              Math.floor((now + after) / tick),
            ].join();
          });
          expect(verdictOf(table('3,read,other,,0,0', ...rows.reverse()))).toBe('pass');
        },
      ),
      { seed: 31, numRuns: 300 },
    );
  });

  test('has outcomes, inputs and outputs', () => {
    const text = `client;op;input;output;status;start;end
      a;write;1;;success;1;2
      a;cas;[1,2];f;ok;3;4
      a;write;3;;timeout;5;6
      a;write;4;;failed;7;8
      b;write;5;;;9;
      a;read;;3;ok;10;11`;
    expect(operations(read(text))).toMatchObject([
      { processName: 'a', input: 1, outcome: 'ok' },
      { input: [1, 2], result: false },
      { outcome: 'unknown' },
      { process: 0, outcome: 'failed' },
      { outcome: 'unknown' },
      { process: 0, output: 3 },
    ]);
  });

  test('a fraction without a unit gets a warning', () => {
    expect(warningsOf(table('0,write,k,1,0.5,2'))).toContain('start is "0.5", which is read as nanoseconds');
  });

  test('a column named result has outcomes or responses', () => {
    const text = 'pid,type,value,result,start,end\n1,write,5,timeout,1,2\n2,read,,5,3,4\n';
    expect(operations(read(text))).toMatchObject([{ f: 'write', outcome: 'unknown' }, { output: 5 }]);
    expect(warningsOf(text)).toContain('read as the outcome');
  });

  test.each([
    ['start,end', '1790000000.000000001,1790000000.000000003', 2],
    ['start,end', '1790000000000000001,1790000000000000004', 3],
    ['start_ms,End (s)', '1.5,2', 1_998_500_000],
    ['start,end', '2026-03-01T10:00:00Z,2026-03-01T11:00:00.25+01:00', 250_000_000],
    ['start,end', '2026-03-01 10:00:00+00,2026-03-01 12:00:00.000001 +0200 EET', 1000],
    ['start,end', '9:59:59.5,10:00:00', 500_000_000],
  ])('%s of %s are %i ns apart', (names, times, ns) => {
    expect(read(`f,value,${names}\nwrite,1,${times}\n`).operation(0)).toMatchObject({ invokedNs: 0, completedNs: ns });
  });

  test.each([
    [table('0,write,k,1,5,4'), /line 2: the operation ends at 4, before its start at 5/],
    [
      table('', '0,write,k,1,01/02/2026 10:00:00,'),
      /line 3: start is "01\/02\/2026 10:00:00", a date that does not begin with the year/,
    ],
    [table('0,write,k,1,2026-03-01 10:00:00,2026-03-01 10:00:01Z'), /with a time zone, but line 2 has a date without/],
    [table('0,write,k,1,23:59:59,00:00:01'), /midnight/],
    [table('0,write,k,1,1.79E+18,1.79E+18'), /a spreadsheet has rounded/],
    [table('0,write,k,"1,234",1,2'), /line 2: value is "1,234", where "," may be a decimal mark or a thousands/],
    ['f;value;start;end\nwrite;1.234;1;2\nwrite;0,5;3;4\n', /line 2: value is "1.234"/],
    [table('0,cas,k,[1,2],1,2'), /line 2: .* has 7 cells, but the header has 6; put a cell .* in double quotes/],
    [table('0,read,k,1,2'), /line 2: .* has 5 cells/],
    [table('0,cas,k,"{1,2}",1,2'), /line 2: value is "\{1,2\}", which is not valid JSON/],
    [table('0,read,k,1,1,2', '0,write,k,"a,3,4'), /line 3: .* a quote that is never closed/],
    [table('0,write,k,"a,1,2', '0,write,k,b",3,4'), /line 2: .* closing quote is probably missing/],
    [`${table('0,read,k,1,1,2')}0,write,k`, /line 3: the last row is incomplete/],
    ['f,status,start,end\nread,error,1,2\n', /line 2: status is "error"; expected invoke, ok/],
    ['client,thread,f,start,end\n', /"client" and "thread" both mean process/],
    ['process,f,value,start\n', /has no column for end/],
    ['0,invoke,read\n0,ok,read\n', /no header row/],
    ['process  type    f\n0  invoke  read\n', /separated by spaces/],
  ])('%j is rejected', (text, message) => {
    expect(errorOf(text)).toMatch(message);
  });
});
