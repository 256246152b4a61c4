import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { writeEdn } from '../../../checkers/history/formats/edn.ts';
import { writeJsonLines } from '../../../checkers/history/formats/jsonl.ts';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { operations } from './dump.ts';
import { eventsOf, type Short } from './events.ts';

/** Serializers for each format. */
const formats: Readonly<Record<string, (events: readonly HistoryEvent[]) => string>> = {
  jsonl: writeJsonLines,
  json: (events) => JSON.stringify(events),
  edn: writeEdn,
  'jepsen-log': (events) => events.map(asText).join('\n'),
};

/** Formats an event as in `history.txt`. */
function asText({ process, type, f, value }: HistoryEvent): string {
  const written = /:value (.*)\}$/.exec(
    writeEdn([{ index: 0, time: 0, process, type, f, value: value ?? null }]).trim(),
  )!;
  return `${process}\t:${type}\t:${f}\t${written[1]}`;
}

function read(text: string, options: ReadOptions = {}) {
  const paired = readHistory(text, options);
  if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
  const found = operations(paired.history) as { f: string; key?: Value; input?: Value; output?: Value }[];
  return {
    found: found.map(({ f, key, input, output }) => [f, key, input, output]),
    warnings: paired.warnings.map(({ what }) => what),
  };
}

/** A request and its response, with separate key and value. Calls run sequentially. */
interface Call {
  readonly f: string;
  readonly key: Value;
  readonly value: Value;
  readonly response: Value;
}

const inPairs = (calls: readonly Call[]): HistoryEvent[] =>
  eventsOf(
    calls.flatMap(({ f, key, value, response }): Short[] => [
      [0, 'invoke', f, { value: [key, value] }],
      [0, 'ok', f, { value: [key, response] }],
    ]),
  );

const key = fc.constantFrom<Value>(0, 1, 2, 'x', 'y');
const write = fc.record({ f: fc.constant('write'), key, value: fc.nat({ max: 5 }) });
const call: fc.Arbitrary<Call> = fc.oneof(
  write.map((written) => ({ ...written, response: written.value })),
  fc.record({ f: fc.constant('read'), key, value: fc.constant(null), response: fc.option(fc.nat({ max: 5 })) }),
  fc
    .record({ f: fc.constant('cas'), key, value: fc.tuple(fc.nat({ max: 5 }), fc.nat({ max: 5 })) })
    .map((swap) => ({ ...swap, response: swap.value })),
);
const keyedRead: Call = { f: 'read', key: 0, value: null, response: 3 };

describe('keys inside values', () => {
  test.each(Object.keys(formats))('are detected automatically in %s', (format) => {
    fc.assert(
      fc.property(fc.array(call, { maxLength: 20 }), fc.nat(), (others, at) => {
        const calls = others.toSpliced(at % (others.length + 1), 0, keyedRead);
        const { found, warnings } = read(formats[format]!(inPairs(calls)));
        expect(found).toEqual(calls.map(({ f, key, value, response }) => [f, key, value, response]));
        // The generated keys mix numbers and strings.
        expect(warnings.filter((what) => !what.includes('no key of that type'))).toEqual([]);
      }),
      { seed: 14, numRuns: 100 },
    );
  });

  test('--no-keyed leaves them where they are', () => {
    const { found } = read(writeEdn(inPairs([keyedRead])), { keyed: false });
    expect(found).toEqual([['read', undefined, [0, null], [0, 3]]]);
  });

  test('a response about another key is left unchanged', () => {
    const events = eventsOf([
      [0, 'invoke', 'read', { value: [1, null] }],
      [0, 'ok', 'read', { value: [2, 5] }],
    ]);
    expect(read(writeJsonLines(events)).found).toEqual([['read', 1, null, [2, 5]]]);
  });
});

describe('plain values that are pairs', () => {
  const plain: readonly [name: string, events: readonly Short[]][] = [
    [
      'of a cas-register',
      [
        [0, 'invoke', 'cas', { value: [1, 2] }],
        [0, 'ok', 'cas', { value: [1, 2] }],
        [0, 'invoke', 'read', { value: null }],
        [0, 'ok', 'read', { value: 2 }],
      ],
    ],
    [
      'of transactions with two steps',
      [
        [
          0,
          'invoke',
          'txn',
          {
            value: [
              ['r', 1, null],
              ['w', 1, 2],
            ],
          },
        ],
        [
          0,
          'ok',
          'txn',
          {
            value: [
              ['r', 1, null],
              ['w', 1, 2],
            ],
          },
        ],
      ],
    ],
    [
      'of transactions by another name',
      [
        [
          0,
          'invoke',
          'read',
          {
            value: [
              ['r', 1, null],
              ['r', 2, null],
            ],
          },
        ],
        [
          0,
          'ok',
          'read',
          {
            value: [
              ['r', 1, 7],
              ['r', 2, null],
            ],
          },
        ],
      ],
    ],
    [
      'of a queue',
      [
        [0, 'invoke', 'enqueue', { value: [1, null] }],
        [0, 'ok', 'enqueue', { value: [1, null] }],
        [0, 'invoke', 'dequeue'],
        [0, 'ok', 'dequeue', { value: 7 }],
      ],
    ],
    [
      'beside a key',
      [
        [0, 'invoke', 'read', { key: 'x', value: [1, null] }],
        [0, 'ok', 'read', { key: 'x', value: [1, 2] }],
      ],
    ],
    [
      'that only reads have found',
      [
        [0, 'invoke', 'read'],
        [0, 'ok', 'read', { value: [10, 40] }],
      ],
    ],
    [
      'of compare-and-set alone',
      [
        [0, 'invoke', 'cas', { value: [1, 2] }],
        [0, 'ok', 'cas', { value: [1, 2] }],
      ],
    ],
    [
      'of locks, which have none',
      [
        [0, 'invoke', 'acquire'],
        [0, 'ok', 'acquire'],
      ],
    ],
  ];
  test.each(plain)('%s are not split, and cause no warning', (_, shorts) => {
    const text = writeJsonLines(eventsOf(shorts));
    expect(read(text)).toEqual({ ...read(text, { keyed: false }), warnings: [] });
  });

  test('cause a warning if they may be [key, value], and --keyed splits them', () => {
    const events = eventsOf([
      [0, 'invoke', 'write', { value: ['x', 1] }],
      [0, 'ok', 'write', { value: ['x', 1] }],
      [0, 'invoke', 'read'],
      [0, 'ok', 'read', { value: ['x', 1] }],
    ]);
    const text = writeJsonLines(events);
    expect(read(text)).toMatchObject({ found: [['write', undefined, ['x', 1], ['x', 1]], {}], warnings: [/--keyed/] });
    expect(read(text, { keyed: true })).toEqual({
      found: [
        ['write', 'x', 1, 1],
        ['read', 'x', undefined, 1],
      ],
      warnings: [],
    });
  });

  test('among keyed values are left unchanged, with a warning', () => {
    const events = eventsOf([
      [0, 'invoke', 'read', { value: [1, null] }],
      [0, 'ok', 'read', { value: [1, 4] }],
      [0, 'invoke', 'sum', { value: 'all' }],
      [0, 'ok', 'sum', { value: 4 }],
    ]);
    const { found, warnings } = read(writeJsonLines(events));
    expect(found).toEqual([
      ['read', 1, null, 4],
      ['sum', undefined, 'all', 4],
    ]);
    expect(warnings).toEqual([expect.stringMatching(/1 of 2 operations.*index 2.*--no-keyed/)]);
  });
});
