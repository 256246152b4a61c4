import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { type CollectOptions, collectHistoryData as collected } from '../../../harness/report/collect.ts';
import { anomalyOf } from '../../../harness/report/data/anomaly.ts';
import { bandsOf } from '../../../harness/report/data/bands.ts';
import { clockOffsetsOf } from '../../../harness/report/data/clocks.ts';
import { explanationsOf } from '../../../harness/report/data/explanation.ts';
import { formatCompact, formatOperation } from '../../../harness/report/data/format.ts';
import { none, outcomes, rowOf, rowOfIndex, rowOfNumber, textOf } from '../../../harness/report/data/operations.ts';
import { search } from '../../../harness/report/data/query.ts';
import { latencyOf, rateOf } from '../../../harness/report/data/series.ts';
import { duration, shellCommand } from '../../../harness/support/format.ts';
import { sampleHistory } from './sample-history.ts';

const ms = 1_000_000;

const collect = (events: readonly HistoryEvent[], options?: CollectOptions) => collected(historyOf(events), options);

/** Two clients: a write, a read that sees it, a cas that mismatches, a failed write, a lost write, and one without a completion. */
const small: readonly HistoryEvent[] = [
  { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', key: 'x', value: 17 },
  { index: 1, time: 2 * ms, process: 1, type: 'invoke', f: 'read', key: 'x' },
  { index: 2, time: 4 * ms, process: 0, type: 'ok', f: 'write', key: 'x', value: 17, node: 'n1' },
  { index: 3, time: 5 * ms, process: 'nemesis', type: 'info', f: 'partition-start', value: { cut: [['n1', 'n2']] } },
  { index: 4, time: 6 * ms, process: 1, type: 'ok', f: 'read', key: 'x', value: 17, node: 'n2' },
  { index: 5, time: 7 * ms, process: 0, type: 'invoke', f: 'cas', key: 'x', value: [1, 2] },
  { index: 6, time: 8 * ms, process: 0, type: 'ok', f: 'cas', key: 'x', value: [1, 2], result: false },
  { index: 7, time: 8 * ms, process: 1, type: 'invoke', f: 'write', key: 'y', value: 'a' },
  { index: 8, time: 9 * ms, process: 1, type: 'fail', f: 'write', key: 'y', value: 'a', error: 'refused' },
  { index: 9, time: 9 * ms, process: 0, type: 'invoke', f: 'write', key: 'y', value: 'b' },
  { index: 10, time: 19 * ms, process: 0, type: 'info', f: 'write', key: 'y', value: 'b', error: 'timeout' },
  { index: 11, time: 20 * ms, process: 'nemesis', type: 'info', f: 'partition-stop' },
  { index: 12, time: 20 * ms, process: 1, type: 'invoke', f: 'read', key: 'y' },
];

const involving = (...indexes: number[]) => new Set(indexes);

describe('operations', () => {
  const { operations, counts, total, notes, endNs } = collect(small, { phaseAt: () => 'load' });

  test('belong to clients, including named ones', () => {
    const named = (['invoke', 'ok'] as const).flatMap((type, at): HistoryEvent[] => [
      { index: 2 * at, time: 2 * at, process: 'client-1', type, f: 'read', value: null },
      { index: 2 * at + 1, time: 2 * at + 1, process: 'nemesis', type: 'info', f: 'kill-start' },
    ]);
    const { operations, notes, total } = collect(named);
    expect([total, notes.length]).toEqual([1, 2]);
    expect(rowOf(operations, 0)).toMatchObject({ processName: 'client-1', outcome: 'ok' });
    expect(search(operations, 'process:client-1')).toHaveLength(1);
    expect(search(operations, 'process:1')).toHaveLength(0);
  });

  test('pair each invocation with its completion', () => {
    expect(total).toBe(6);
    expect(endNs).toBe(20 * ms);
    expect(notes.map((note) => note.f)).toEqual(['partition-start', 'partition-stop']);
    expect(rowOf(operations, 1)).toEqual({
      row: 1,
      index: 1,
      completionIndex: 4,
      invokedNs: 2 * ms,
      completedNs: 6 * ms,
      process: 1,
      processName: '1',
      outcome: 'ok',
      f: 'read',
      key: 'x',
      input: undefined,
      output: '17',
      result: undefined,
      node: 'n2',
      phase: 'load',
      error: undefined,
    });
    expect(rowOf(operations, 2)).toMatchObject({ outcome: 'ok', result: 'false' });
    expect(rowOf(operations, 3)).toMatchObject({ outcome: 'failed', error: 'refused' });
    expect(rowOf(operations, 4)).toMatchObject({ outcome: 'unknown', completedNs: 19 * ms, error: 'timeout' });
    expect(rowOf(operations, 5)).toMatchObject({ outcome: 'unknown', completedNs: undefined });
  });

  test('are counted by phase, kind and outcome', () => {
    expect(counts).toEqual({
      load: {
        write: { ok: 1, failed: 1, unknown: 1 },
        read: { ok: 1, failed: 0, unknown: 1 },
        cas: { ok: 1, failed: 0, unknown: 0 },
      },
    });
  });

  test('are found by event index and by number', () => {
    expect(rowOfIndex(operations, 5)).toBe(2);
    expect(rowOfIndex(operations, 6)).toBe(none); // a completion
    expect(rowOfIndex(operations, 999)).toBe(none);
    expect(rowOfNumber(operations, 5)).toBe(5);
    expect(rowOfNumber(operations, 6)).toBe(none);
  });

  test('past the limit are counted, and kept only if a finding cites them', () => {
    const cut = collect(small, { maxOperations: 2, involved: involving(9) });
    expect(cut.total).toBe(6);
    expect(cut.counts).toEqual({ '': counts.load });
    expect([...cut.operations.columns.index]).toEqual([0, 1, 9]);
    expect(rowOfNumber(cut.operations, 4)).toBe(2);
    expect(rowOfNumber(cut.operations, 3)).toBe(none);
  });

  test('long values are truncated, unless a finding cites the operation', () => {
    const value = Array.from({ length: 500 }, (_, i) => i);
    const events: HistoryEvent[] = [{ index: 0, time: 0, process: 0, type: 'invoke', f: 'write', value }];
    expect(rowOf(collect(events).operations, 0).input).toMatch(/^\[0,1,.*… \(1891 characters\)$/);
    expect(rowOf(collect(events, { involved: involving(0) }).operations, 0).input).toBe(JSON.stringify(value));
  });

  test('a string that looks like another value keeps its quotes', () => {
    expect(textOf('x')).toBe('x');
    expect(textOf('17')).toBe('"17"');
    expect(textOf(17)).toBe('17');
    expect(textOf('null')).toBe('"null"');
    expect(textOf('')).toBe('""');
  });
});

describe('fault bands', () => {
  const note = (f: string, time: number, value?: Value): HistoryEvent => ({
    index: 0,
    time,
    process: 'nemesis',
    type: 'info',
    f,
    ...(value === undefined ? {} : { value }),
  });
  const evidence = { proven: true, what: 'n1 is gone', measured: {} };

  test('span from start to stop, or to the end of the run if never healed', () => {
    const notes = [
      note('kill-stop', 0),
      note('partition-start', 5),
      note('clock-start', 7),
      note('partition-stop', 9),
      note('leader', 10),
      note('partition-stop', 15),
    ];
    const bands = bandsOf(notes, 20);
    expect(bands.map(({ fault, startNs, endNs, healed }) => [fault, startNs, endNs, healed])).toEqual([
      ['partition', 5, 9, true],
      ['clock', 7, 20, false],
    ]);
  });

  test('span all four events of an injection', () => {
    const notes = [
      note('kill-start', 1, { target: 'n1' }),
      note('kill-start', 2, { target: 'n1', evidence }),
      note('kill-stop', 3, { target: 'n1' }),
      note('kill-stop', 4, { target: 'n1', evidence }),
      note('kill-start', 6, { target: 'n2' }),
      note('kill-stop', 8, { target: 'n2' }),
    ];
    expect(bandsOf(notes, 9)).toEqual([
      { fault: 'kill', startNs: 1, endNs: 4, detail: 'n1: n1 is gone', healed: true },
      { fault: 'kill', startNs: 6, endNs: 8, detail: 'n2', healed: true },
    ]);
  });
});

test('clocks are read in rounds; a node that does not respond has no offset in that round', () => {
  const read = (atNs: number, node: string, wallOffsetMs: number) => ({ atNs, node, wallOffsetMs, uncertaintyMs: 1 });
  const readings = [read(10, 'n1', 5), read(11, 'n2', 0), read(20, 'n2', -7), read(30, 'n1', 6), read(31, 'n2', 8)];
  expect(clockOffsetsOf(readings)).toEqual({
    atNs: [10, 20, 30],
    nodes: [
      { node: 'n1', ms: [5, null, 6] },
      { node: 'n2', ms: [0, -7, 8] },
    ],
  });
  expect(clockOffsetsOf([])).toEqual({ atNs: [], nodes: [] });
});

describe('series', () => {
  const { operations } = collect(small);
  const window = { fromNs: 0, toNs: 20 * ms, buckets: 2 };

  test('rate counts every operation in the bucket where it ended, per second', () => {
    const { perSecond, atNs } = rateOf(operations, window);
    expect([...atNs]).toEqual([5 * ms, 15 * ms]);
    expect([...perSecond.ok]).toEqual([300, 0]);
    expect([...perSecond.failed]).toEqual([100, 0]);
    expect([...perSecond.unknown]).toEqual([0, 200]); // gave up at 19 ms; the one without a completion counts at its invocation
  });

  test('every operation is counted once, for any number of buckets', () => {
    const sample = collect(sampleHistory({ operations: 400, seed: 9 }).events);
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 300 }), (buckets) => {
        const whole = { fromNs: 0, toNs: sample.endNs, buckets };
        const width = sample.endNs / buckets / 1e9;
        const { perSecond } = rateOf(sample.operations, whole);
        const sum = outcomes.reduce((all, outcome) => all + perSecond[outcome].reduce((a, b) => a + b, 0), 0);
        expect(sum * width).toBeCloseTo(400, 6);
      }),
      { seed: 3 },
    );
  });

  test('latency quantiles are exact, of successes only, and null where there are none', () => {
    const { quantiles } = latencyOf(operations, window);
    expect(quantiles.map(({ quantile, ms }) => [quantile, ms])).toEqual([
      [0.5, [4, null]],
      [0.95, [4, null]],
      [0.99, [4, null]],
      [1, [4, null]],
    ]);
    const f = operations.texts.indexOf('cas');
    const ofCas = latencyOf(operations, window, f);
    expect(ofCas.quantiles[0]!.ms).toEqual([1, null]);
  });
});

describe('search', () => {
  const { operations } = collect(small);
  test.each([
    ['', []],
    ['f:write', [0, 3, 4]],
    ['f:writ', []],
    ['writ', [0, 3, 4]],
    ['f:write key:y outcome:unknown', [4]],
    ['process:1', [1, 3, 5]],
    ['client:1', [1, 3, 5]],
    ['index:4', [1]],
    ['value:17', [0, 1]],
    ['outcome:failed', [3]],
    ['node:n2', [1]],
    ['TIMEOUT', [4]],
    ['error:timeout', [4]],
    ['nothing-like-this', []],
  ])('%j', (query, rows) => {
    expect([...search(operations, query)]).toEqual(rows);
  });

  const writes = [
    ['new', 'a b'],
    ['New York', 'a'],
    ['New York City', 'b'],
    ['1', 'say "hi"'],
    [1, 'f:write'],
  ] as const;
  const events = writes.flatMap(([key, value]) => (['invoke', 'ok'] as const).map((type) => ({ type, key, value })));
  const spaced = collect(events.map((event, index) => ({ ...event, index, time: index, process: 0, f: 'write' })));
  test.each([
    ['key:"new york"', [1]],
    ['key:New York', [1]],
    ['key:New York City value:b', [2]],
    ['key:new value:"a b"', [0]],
    ['"a b"', [0]],
    ['"f:write"', [4]],
    ['key:"1"', [3]],
    ['key:1', [4]],
    [String.raw`value:"say \"hi\""`, [3]],
  ])('with spaces and quotes: %s', (query, rows) => {
    expect([...search(spaced.operations, query)]).toEqual(rows);
  });
});

describe('formatting', () => {
  const { operations } = collect(small);
  test.each([
    [0, 'write x 17'],
    [1, 'read x → 17'],
    [2, 'cas x [1,2] → false'],
    [3, 'write y a ✗ failed'],
    [4, 'write y b → ?'],
    [5, 'read y → ?'],
  ])('operation %i is %s', (row, words) => {
    expect(formatOperation(rowOf(operations, row))).toBe(words);
  });

  test('a null read shows its result, even if its argument is null too', () => {
    const events: HistoryEvent[] = [
      { index: 0, time: 0, process: 0, type: 'invoke', f: 'read', value: null },
      { index: 1, time: 1, process: 0, type: 'ok', f: 'read', value: null },
    ];
    expect(formatOperation(rowOf(collect(events).operations, 0))).toBe('read → null');
  });

  test('durations keep three digits', () => {
    expect([0, 999, 1234, 875_000, 1_782_000, 1e9, 150e9].map(duration)).toEqual([
      '0 ns',
      '999 ns',
      '1.23 µs',
      '875 µs',
      '1.78 ms',
      '1.00 s',
      '2 min 30 s',
    ]);
  });

  test('a command is quoted for the shell', () => {
    expect(shellCommand(['faultline', 'run', '--option', "a b'c", ''])).toBe("faultline run --option 'a b'\\''c' ''");
  });
});

test('a fault target is formatted compactly', () => {
  const target = {
    shape: 'leader-alone',
    cut: [
      ['n1', 'n2'],
      ['n1', 'n3'],
    ],
    leaking: [],
    ms: [2.4, 6.2],
    on: null,
  };
  expect(formatCompact(target)).toBe('shape leader-alone · cut n1→n2, n1→n3 · ms 2.4, 6.2 · on null');
  expect(formatCompact(['n1'])).toBe('n1');
  expect(formatCompact(undefined)).toBe('null');
});

describe('explanations', () => {
  const { operations } = collect(small);

  test('refer to rows', () => {
    const explanation = {
      operation: 1,
      pending: [1, 4],
      involved: [0, 1],
      prefix: [0],
      why: 'no order explains it',
      attempts: [
        { operation: 1, state: '3', refusal: 'it read 2 while the value was 3' },
        { operation: 1, state: '3, otherwise', refusal: 'it read 2 while the value was 3' },
        { operation: 4, state: '3', refusal: 'another reason' },
      ],
      paragraph: 'It cannot be.',
      misreported: [5, 4],
      shrunk: { core: [1, 0], maybe: [4], before: 900, after: 3, minimal: true },
    };
    expect(explanationsOf({ keysExplained: [{ key: 'x', kind: 'violation', explanation }] }, operations)).toEqual([
      {
        key: 'x',
        why: 'no order explains it',
        refusals: ['it read 2 while the value was 3'],
        paragraph: 'It cannot be.',
        core: [0, 1],
        blocked: 1,
        misreported: [4, 5],
        involved: [0, 1, 4],
      },
    ]);
  });

  test('never throw on arbitrary details', () => {
    const anything = fc.record(
      {
        keysExplained: fc.oneof(
          fc.array(fc.record({ key: fc.jsonValue(), explanation: fc.jsonValue() })),
          fc.jsonValue(),
        ),
      },
      { requiredKeys: [] },
    );
    fc.assert(
      fc.property(fc.oneof(anything, fc.jsonValue(), fc.constant(undefined)), (details) => {
        expect(Array.isArray(explanationsOf(details, operations))).toBe(true);
      }),
      { seed: 4 },
    );
  });
});

describe('transaction anomalies', () => {
  const { operations } = collect(small);
  const dependencies = [
    { from: 1, to: 0, kind: 'rw', why: 'T1 read nothing' },
    { from: 0, to: 1, kind: 'of a later version', why: 'it is so' },
  ];
  const shown = { indexes: [1, 0], steps: [['read x as 0'], ['wrote 17 to x']], dependencies };

  test('use the transaction names of the explanation and describe their dependencies', () => {
    const { cycle, others } = anomalyOf({ shown }, operations)!;
    expect(cycle.map(({ from, to, kind }) => [from.name, from.row.index, to.name, kind])).toEqual([
      ['T1', 1, 'T2', 'T1 did not see what T2 wrote'],
      ['T2', 0, 'T1', 'T2 comes before T1'],
    ]);
    expect(others).toEqual([]);
    expect(anomalyOf({ shown: { ...shown, dependencies: [] } }, operations)?.others.map(({ steps }) => steps)).toEqual(
      shown.steps,
    );
  });

  test('are omitted if the verdict has none or cites missing operations', () => {
    expect(anomalyOf({ anomalies: ['G0'], violated: ['read-uncommitted'] }, operations)).toBeUndefined();
    expect(anomalyOf({ shown: { ...shown, indexes: [1, 1_000] } }, operations)).toBeUndefined();
    expect(anomalyOf({ shown: { ...shown, indexes: [1] } }, operations)).toBeUndefined();
    fc.assert(
      fc.property(fc.record({ indexes: fc.jsonValue(), dependencies: fc.jsonValue() }), (anything) => {
        anomalyOf({ shown: { ...shown, ...anything } }, operations);
      }),
      { seed: 4 },
    );
  });
});
