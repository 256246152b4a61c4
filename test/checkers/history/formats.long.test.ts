import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import { detectFormat, HistoryReader, readHistory } from '../../../checkers/history/format.ts';
import { EdnReader, writeEdn } from '../../../checkers/history/formats/edn.ts';
import { EdnParser } from '../../../checkers/history/formats/edn-reader.ts';
import {
  type EventSink,
  JsonLinesReader,
  serializeEvent,
  writeJsonLines,
} from '../../../checkers/history/formats/jsonl.ts';
import type { History } from '../../../checkers/history/history.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import type { Paired } from '../../../checkers/history/pairing.ts';
import type { Problem } from '../../../checkers/history/problem.ts';
import { anyHistory, anyValue, eventsOf } from './events.ts';

class Collector implements EventSink {
  readonly events: LooseEvent[] = [];
  readonly problems: Problem[] = [];
  readonly warnings: Problem[] = [];
  take(event: LooseEvent): void {
    this.events.push(event);
  }
  refuse(problem: Problem): void {
    this.problems.push(problem);
  }
  warn(problem: Problem): void {
    this.warnings.push(problem);
  }
}

const readers = { jsonl: JsonLinesReader, edn: EdnReader };

function read(format: keyof typeof readers, text: string, chunks = 1): Collector {
  const collector = new Collector();
  const reader = new readers[format](collector);
  const size = Math.max(1, Math.ceil(text.length / chunks));
  for (let at = 0; at < text.length; at += size) reader.push(text.slice(at, at + size));
  reader.end();
  return collector;
}

const history = (paired: Paired): History => {
  if (paired.kind === 'history') return paired.history;
  throw new Error(`malformed: ${JSON.stringify(paired.problems)}`);
};

describe('histories round-trip', () => {
  test('as JSON Lines, in any chunks', () => {
    fc.assert(
      fc.property(anyHistory, fc.integer({ min: 1, max: 50 }), (events, chunks) => {
        expect(read('jsonl', writeJsonLines(events), chunks)).toMatchObject({ events, problems: [], warnings: [] });
      }),
      { seed: 3, numRuns: 300 },
    );
  });

  test('as EDN, in any chunks', () => {
    fc.assert(
      fc.property(anyHistory, fc.integer({ min: 1, max: 50 }), fc.boolean(), (events, size, inVector) => {
        const text = inVector ? `[${writeEdn(events)}] ; all` : writeEdn(events);
        const collector = new Collector();
        const reader = new EdnReader(collector, 1);
        for (let at = 0; at < text.length; at += size) reader.push(text.slice(at, at + size));
        reader.end();
        expect(collector).toMatchObject({ events, problems: [], warnings: [] });
      }),
      { seed: 4, numRuns: 300 },
    );
  });

  test('as EDN, split anywhere in forms that JSON lacks', () => {
    const forms =
      '#{1} #:a{:b \\newline} #<A b> #"a\\"b" #\'a/b #object[A 0xff "a"] 1/3 ##NaN "\\u00e9\\"" ^{:a 1} [] #_ (3) 12N';
    const text = `#_{:f 1} {:process 0, :type :invoke, ; one }\n :f :read, :value [${forms}]}`;
    const whole = read('edn', text);
    expect(whole.problems).toEqual([]);
    for (let cut = 1; cut < text.length; cut++) {
      const collector = new Collector();
      const reader = new EdnReader(collector, 1);
      reader.push(text.slice(0, cut));
      reader.push(text.slice(cut));
      reader.end();
      expect(collector, `cut at ${cut}`).toEqual(whole);
    }
  });

  test('as UTF-8 bytes split anywhere', () => {
    fc.assert(
      fc.property(anyHistory, fc.integer({ min: 1, max: 7 }), (events, size) => {
        const bytes = new TextEncoder().encode(writeJsonLines(events));
        const reader = new HistoryReader({ format: 'jsonl' });
        for (let at = 0; at < bytes.length; at += size) reader.push(bytes.subarray(at, at + size));
        const again = history(reader.end());
        // Lone surrogates are escaped by JSON, so bytes lose nothing.
        expect(again.eventCount).toBe(events.length);
        const first = events.find(({ type }) => type === 'invoke');
        if (again.length > 0) expect(again.operation(0)).toMatchObject({ f: first!.f, process: first!.process });
      }),
      { seed: 5, numRuns: 100 },
    );
  });

  test('every value in EDN', () => {
    fc.assert(
      fc.property(anyValue, (value) => {
        const [event] = eventsOf([[0, 'invoke', 'write', { value }]]);
        expect(read('edn', writeEdn([event!])).events[0]?.value).toEqual(value);
      }),
      { seed: 6, numRuns: 1000 },
    );
  });
});

test('one event is one line with its fields in order', () => {
  const event = {
    phase: 'final',
    error: 'e',
    node: 'n1',
    result: true,
    value: [1, 'a\n'],
    key: 'x',
    f: 'cas',
    type: 'ok',
    process: 3,
    time: 7,
    index: 2,
  } as const;
  expect(serializeEvent(event)).toBe(
    '{"index":2,"time":7,"process":3,"type":"ok","f":"cas","key":"x","value":[1,"a\\n"],"result":true,"node":"n1","error":"e","phase":"final"}',
  );
  expect(serializeEvent({ index: 0, time: 1, process: 'nemesis', type: 'info', f: 'kill' })).toBe(
    '{"index":0,"time":1,"process":"nemesis","type":"info","f":"kill"}',
  );
});

describe('JSON Lines errors', () => {
  const good = '{"process":0,"type":"invoke","f":"read"}\n';
  const cases: readonly [text: string, line: number, what: RegExp, right: RegExp][] = [
    [`${good}{"process":0,\n`, 2, /^not JSON/, /one JSON object/],
    [`${good}\n\nnonsense\n${good}`, 4, /^not JSON/, /one JSON object/],
    ['[1]\n', 1, /^\[1\] is not an event/, /process, type and f/],
    ['null\n', 1, /^null is not an event/, /process, type and f/],
    ['{"process":0,"f":"read"}\n', 1, /no type/, /process, type and f/],
    ['{"process":0,"type":"ok"}\n', 1, /no f/, /process, type and f/],
    ['{"process":0,"type":"done","f":"read"}\n', 1, /type is "done"/, /invoke, ok, fail or info/],
    ['{"process":-1,"type":"ok","f":"read"}\n', 1, /process is -1/, /an integer from 0/],
    ['{"process":1.5,"type":"ok","f":"read"}\n', 1, /process is 1.5/, /an integer from 0/],
    ['{"process":0,"type":"ok","f":7}\n', 1, /f is 7/, /names the operation/],
    ['{"process":0,"type":"ok","f":"read","time":"soon"}\n', 1, /time is "soon"/, /nanoseconds/],
    ['{"process":0,"type":"ok","f":"read","index":"third"}\n', 1, /index is "third"/, /integer/],
    ['{"process":0,"type":"ok","f":"read","value":[1e400]}\n', 1, /value has a number beyond/, /as strings/],
    [`{"process":0,"type":"ok","f":"read","value":${'['.repeat(600)}${']'.repeat(600)}}\n`, 1, /nested/, /levels/],
  ];
  test.each(cases)('%j', (text, line, what, right) => {
    const { problems } = read('jsonl', text);
    expect(problems).toHaveLength(1);
    expect(problems[0]!.line).toBe(line);
    expect(problems[0]!.what).toMatch(what);
    expect(problems[0]!.right).toMatch(right);
  });

  test('a truncated file is read up to its last complete line, with a warning if a fragment was dropped', () => {
    const events = eventsOf([
      [0, 'invoke', 'write', { value: 'ä"}{' }],
      [1, 'invoke', 'read'],
      [0, 'ok', 'write', { value: 'ä"}{' }],
    ]);
    const bytes = new TextEncoder().encode(writeJsonLines(events));
    for (let cut = 0; cut <= bytes.length; cut++) {
      const paired = readHistory(bytes.subarray(0, cut), { format: 'jsonl' });
      const whole = new TextDecoder().decode(bytes.subarray(0, cut)).split('\n');
      const last = whole.pop()!;
      const dropped = last !== '' && !isJson(last);
      expect(paired, `cut at ${cut}`).toMatchObject({ kind: 'history' });
      expect(history(paired).eventCount).toBe(whole.length + (last !== '' && !dropped ? 1 : 0));
      expect(paired.kind === 'history' && paired.warnings.length).toBe(dropped ? 1 : 0);
    }
  });

  test('unknown fields are reported once each', () => {
    const line = '{"process":0,"type":"info","f":"x","vlaue":1,"process2":3}\n';
    expect(read('jsonl', line + line).warnings.map(({ line, what }) => [line, what])).toEqual([
      [1, 'the field "vlaue" is not read'],
      [1, 'the field "process2" is not read'],
    ]);
  });

  test('bytes that are not UTF-8', () => {
    const bytes = new Uint8Array([...new TextEncoder().encode('{"process":0,"f":"'), 0xff, 0xfe, 0x0a]);
    expect(readHistory(bytes)).toMatchObject({ kind: 'malformed', problems: [{ what: /UTF-8/ }] });
  });

  test('bytes that are not UTF-8, in EDN', () => {
    const bytes = new Uint8Array([...new TextEncoder().encode('{:process 0, :type :invoke, :f "'), 0xff, 0x22, 0x7d]);
    expect(readHistory(bytes)).toMatchObject({ kind: 'malformed', count: 1, problems: [{ what: /UTF-8/ }] });
  });

  test('bytes that are not UTF-8, in a file that is not a history', () => {
    const png = new Uint8Array([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]);
    expect(readHistory(png)).toMatchObject({ kind: 'malformed', count: 1, problems: [{ what: /UTF-8/ }] });
  });

  test('mixing text and bytes throws', () => {
    const reader = new HistoryReader();
    reader.push('{');
    expect(() => reader.push(new Uint8Array([0x22]))).toThrow('cannot mix text and bytes');
    const other = new HistoryReader({ format: 'jsonl' });
    other.push(new Uint8Array([0x7b]));
    expect(() => other.push('"')).toThrow('cannot mix text and bytes');
  });

  test('a byte order mark and carriage returns are ignored', () => {
    const text = '\uFEFF{"process":0,"type":"invoke","f":"read"}\r\n{"process":0,"type":"ok","f":"read"}\r\n';
    expect(history(readHistory(text)).length).toBe(1);
    expect(history(readHistory(new TextEncoder().encode(text))).length).toBe(1);
  });
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

describe('EDN', () => {
  const forms: readonly [text: string, value: unknown][] = [
    ['nil', null],
    ['true false', true],
    ['42', 42],
    ['-42', -42],
    ['+7', 7],
    ['0', 0],
    ['17N', 17],
    ['9007199254740993', '9007199254740993'],
    ['9007199254740993N', '9007199254740993'],
    ['1.5', 1.5],
    ['-1e3', -1000],
    ['1.5M', 1.5],
    ['0.1000000000000000055M', '0.1000000000000000055'],
    ['"a\\n\\"\\\\\\u00e9 ;x"', 'a\n"\\é ;x'],
    [':timed-out', 'timed-out'],
    [':a.b/c', 'a.b/c'],
    ['symbol', 'symbol'],
    ['-', '-'],
    ['\\a', 'a'],
    ['\\newline', '\n'],
    ['\\u00e9', 'é'],
    ['\\(', '('],
    ['[1,2 ,, 3]', [1, 2, 3]],
    ['(1 (2) [])', [1, [2], []]],
    ['#{3 1 2}', [1, 2, 3]],
    ['#{:b "a"}', ['a', 'b']],
    ['{:a 1, "b" {2 [3]}}', { a: 1, b: { 2: [3] } }],
    ['{}', {}],
    ['#inst "2020-01-01"', '2020-01-01'],
    ['#jepsen.history.Op{:index 0}', { index: 0 }],
    ['[1 #_2 #_ #_ 3 4 5]', [1, 5]],
    ['[1 ; one\n 2]', [1, 2]],
    ['{"__proto__" 1}', JSON.parse('{"__proto__":1}')],
    ['1/2', 0.5],
    ['-3/4', -0.75],
    ['1/3', '1/3'],
    ['0x1a2b3c', 0x1a2b3c],
    ['-0xFF', -255],
    ['0x20000000000001', '9007199254740993'],
    ['[##NaN ##Inf ##-Inf]', ['NaN', 'Infinity', '-Infinity']],
    ['#object[my.Timeout 0x1f "my.Timeout: no answer"]', ['my.Timeout', 31, 'my.Timeout: no answer']],
    ['[#<Timeout no answer> 1]', ['Timeout no answer', 1]],
    ['[#"a\\d\\"" 1]', ['a\\d\\"', 1]],
    ["[#'my.space/name 1]", ['my.space/name', 1]],
    ['#:acct{:id 1, :other/id 2, :_/id 3, "name" 4}', { 'acct/id': 1, 'other/id': 2, id: 3, name: 4 }],
    ['^{:line 1} [1 ^:fast 2]', [1, 2]],
    [
      '#error{:cause "no", :via [{:type java.lang.Exception}]}',
      { cause: 'no', via: [{ type: 'java.lang.Exception' }] },
    ],
  ];
  test.each(forms)('%s', (text, value) => {
    const reader = new EdnParser(text);
    expect(reader.more()).toBe(true);
    expect(reader.next()).toEqual(value);
  });

  const wrong: readonly [text: string, line: number, column: number, what: RegExp][] = [
    ['[{:f :read\n  :type :ok', 2, 12, /ends inside/],
    ['{:process 0\n :type ]', 2, 8, /unexpected \]/],
    ['{:process 0 :type}', 1, 18, /no value/],
    ['{:a 1 :a 2}', 1, 11, /two entries for a/],
    ['{:value "abc', 1, 13, /inside a string/],
    ['{:value "a\\q"}', 1, 12, /\\q is not an escape/],
    ['{:value "\\u12"}', 1, 11, /without four digits/],
    ['{:value 1/0}', 1, 9, /1\/0 is not EDN/],
    ['{:value #:a 1}', 1, 12, /without a map/],
    ['{:value 012}', 1, 9, /012 is not EDN/],
    ['{:value ##Nan}', 1, 14, /##Nan is not EDN/],
    ['{:value ::a}', 1, 9, /::a is not EDN/],
    ['{:value \\nope}', 1, 14, /not a character/],
    ['{:value #"x}', 1, 10, /inside a pattern/],
    [`{:value ${'['.repeat(600)}`, 1, 509, /nested/],
    ['[{:f :read}\n {:f 1', 2, 7, /ends inside/],
  ];
  test.each(wrong)('%s', (text, line, column, what) => {
    const { problems } = read('edn', text);
    const last = problems.at(-1)!;
    expect(last.what).toMatch(what);
    expect([last.line, last.column]).toEqual([line, column]);
  });

  test('an invalid event is reported at its first line', () => {
    const { problems } = read(
      'edn',
      '[{:process 0, :type :invoke, :f :read}\n\n {:process 0,\n :type :okay, :f :read}]',
    );
    expect(problems).toEqual([{ line: 3, what: 'type is "okay"', right: 'expected invoke, ok, fail or info' }]);
  });

  test('events in sequence, in a vector, in a list, and with comments', () => {
    const one = '{:process 0, :type :invoke, :f :read, :key "x", :value nil} ; a read\n';
    const two = '#_{:process 0 :type :ok} {:process :nemesis, :type :info, :f :start}';
    const events = [
      { process: 0, type: 'invoke', f: 'read', key: 'x', value: null },
      { process: 'nemesis', type: 'info', f: 'start' },
    ];
    for (const text of [one + two, `[${one}${two}]`, `; history\n(${one}${two})\n`]) {
      expect(read('edn', text)).toMatchObject({ events, problems: [], warnings: [] });
    }
  });

  test('pairs tagged as tuples are a key and a value', () => {
    const text = '{:process 0, :type :invoke, :f :cas, :value [3 [1 2]]}';
    const tagged = '{:process 0, :type :invoke, :f :cas, :value #jepsen.independent/tuple [3 [1 2]]}';
    expect(read('edn', text).events[0]).toMatchObject({ value: [3, [1, 2]] });
    expect(read('edn', tagged).events[0]).toMatchObject({ key: 3, value: [1, 2] });
  });

  test('transactions are written as Jepsen writes them', () => {
    const [event] = eventsOf([
      [
        0,
        'ok',
        'txn',
        {
          value: [
            ['append', 'x', 1],
            ['r', 'y', [1, null]],
          ],
        },
      ],
    ]);
    expect(writeEdn([event!])).toBe(
      '{:index 0, :time 0, :type :ok, :process 0, :f :txn, :value [[:append "x" 1] [:r "y" [1 nil]]]}\n',
    );
  });
});

test('get and put become read and write, unless a custom model may use them', () => {
  const events = eventsOf([
    [0, 'invoke', 'put', { key: 'x', value: 1 }],
    [0, 'ok', 'put', { key: 'x', value: 1 }],
    [0, 'invoke', 'get', { key: 'x' }],
  ]);
  const names = (text: string, plainNames?: boolean) => {
    const { f, names } = history(readHistory(text, plainNames === undefined ? {} : { plainNames }));
    return [...f].map((name) => names.get(name));
  };
  for (const text of [writeJsonLines(events), JSON.stringify(events), writeEdn(events)]) {
    expect(names(text, true)).toEqual(['write', 'read']);
    expect(names(text, false)).toEqual(['put', 'get']);
  }
  expect(names(writeJsonLines(events))).toEqual(['put', 'get']);
  expect(names(writeEdn(events))).toEqual(['write', 'read']);
});

describe('the format is detected from the content, then from the name', () => {
  test.each([
    ['{"process":0', '', 'jsonl'],
    ['\n { "process":0', 'x.log', 'jsonl'],
    ['{:process 0', 'x.jsonl', 'edn'],
    ['[{"process" 0', '', 'edn'],
    ['#:op{:process 0', '', 'edn'],
    ['[{"process": 0', 'x.edn', 'json'],
    ['{\n  "process": 0', 'x.jsonl', 'json'],
    ['[]', '', 'json'],
    ['[{:process 0', '', 'edn'],
    ['; comment {"a":1}\n({:process 0', '', 'edn'],
    ['#jepsen.history.Op{:index 0', '', 'edn'],
    ['[#jepsen.history.Op{:index 0', '', 'edn'],
    ['INFO  jepsen.util - 0\t:invoke\t:read\tnil', '', 'jepsen-log'],
    ['Starting\n0 :invoke :read nil\n', 'x.edn', 'jepsen-log'],
    ['', 'history.jsonl', 'jsonl'],
    ['', 'history.EDN', 'edn'],
    ['', 'x.log', 'jepsen-log'],
    ['hello', 'x.doc', undefined],
    ['', '', undefined],
  ])('%j named %j is %s', (prefix, name, format) => {
    expect(detectFormat(prefix, name)).toBe(format);
  });

  test('if detection fails, the error lists the formats', () => {
    expect(readHistory('hello')).toMatchObject({ kind: 'malformed', problems: [{ right: /jsonl, edn, jepsen-log/ }] });
  });

  test('a file that starts with a lot of other text, in chunks', () => {
    const reader = new HistoryReader();
    reader.push('x'.repeat(40_000));
    reader.push(`\n0 :invoke :write 1\n${'y'.repeat(40_000)}`);
    reader.push('\n0 :ok :write 1\n');
    expect(history(reader.end()).length).toBe(1);
  });
});

test('a serialized event equals its JSON, whatever its time and values', () => {
  const time = fc.oneof(
    fc.maxSafeNat(),
    fc.double({ noNaN: true }),
    fc.nat(99).map((seconds) => seconds * 1e9),
  );
  fc.assert(
    fc.property(time, fc.jsonValue(), fc.jsonValue(), (time, key, value) => {
      fc.pre(Number.isFinite(time));
      const event = { index: 0, time, process: 0, type: 'ok', f: 'read', key, value, result: value } as HistoryEvent;
      expect(serializeEvent(event)).toBe(JSON.stringify(event));
    }),
    { seed: 1, numRuns: 1000 },
  );
});
