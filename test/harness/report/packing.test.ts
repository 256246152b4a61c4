import fc from 'fast-check';
import { expect, test } from 'vitest';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { collectHistoryData } from '../../../harness/report/collect.ts';
import { selectRows } from '../../../harness/report/data/cited-rows.ts';
import { type Column, decodeColumn, encodeColumn, pack, unpack } from '../../../harness/report/data/container.ts';
import { none, type Operations, rowOf } from '../../../harness/report/data/operations.ts';
import { packOperations, unpackOperations } from '../../../harness/report/data/report.ts';
import { sampleHistory } from './sample-history.ts';

const numbers = (column: Column): number[] => Array.from(column);

test('a column round-trips any integers', () => {
  const number = fc.oneof(
    fc.integer({ min: -(2 ** 52), max: 2 ** 52 }),
    fc.constantFrom(2 ** 31 - 1, 2 ** 31, -(2 ** 31), -(2 ** 31) - 1, 2 ** 32, 2 ** 48 - 1),
    fc.integer({ min: -3, max: 300 }),
  );
  fc.assert(
    fc.property(fc.array(number), (values) => {
      expect(numbers(decodeColumn(encodeColumn(Float64Array.from(values))))).toEqual(values);
    }),
    { seed: 2, numRuns: 500 },
  );
});

test('a column rejects values that it cannot represent', () => {
  for (const value of [0.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 53 - 1]) {
    expect(() => encodeColumn(Float64Array.of(value))).toThrow(RangeError);
  }
});

test('a container round-trips any header', () => {
  const meta = { odd: '\u2028 </script> é' };
  const copy = unpack(
    pack({ meta, columns: { a: Int32Array.of(3, -4), b: Float64Array.of(2 ** 40), c: new Int32Array(0) } }),
  );
  expect(copy.meta).toEqual(meta);
  expect(Object.entries(copy.columns).map(([name, column]) => [name, numbers(column)])).toEqual([
    ['a', [3, -4]],
    ['b', [2 ** 40]],
    ['c', []],
  ]);
});

/** Any table, including ones that no history would produce. */
const anyOperations: fc.Arbitrary<Operations> = fc.integer({ min: 0, max: 40 }).chain((length) => {
  const column = (min: number, max: number) =>
    fc.array(fc.integer({ min, max }), { minLength: length, maxLength: length });
  const ints = (min: number, max: number) => column(min, max).map((values) => Int32Array.from(values));
  const text = ints(-2000, 3);
  return fc.record({
    length: fc.constant(length),
    texts: fc.constant(['a', 'b', 'c', 'd']),
    columns: fc
      .record({
        number: ints(0, 1e9),
        index: ints(0, 1e9),
        ends: ints(0, 50),
        invokedNs: column(0, 2 ** 50).map((values) => Float64Array.from(values.sort((a, b) => a - b))),
        took: ints(-1, 1e9),
        process: ints(-5, 5),
        outcome: ints(0, 2),
        f: ints(0, 3),
        label: ints(-1, 3),
        key: text,
        input: text,
        output: text,
        result: text,
        node: ints(-1, 3),
        phase: ints(-1, 3),
        error: text,
      })
      .map(({ ends, took, ...columns }) => ({
        ...columns,
        completionIndex: columns.index.map((index, row) => (ends[row] === 0 ? none : index + ends[row]!)),
        completedNs: columns.invokedNs.map((at, row) => (took[row] === none ? none : at + took[row]!)),
      })),
  });
});

test('operations survive a round trip', () => {
  fc.assert(
    fc.property(anyOperations, (operations) => {
      expect(unpackOperations(packOperations(operations))).toEqual(operations);
    }),
    { seed: 4, numRuns: 300 },
  );
});

test('a selection preserves its rows and drops unused strings', () => {
  const { operations } = collectHistoryData(historyOf(sampleHistory({ operations: 500, seed: 7 }).events));
  const rows = Int32Array.of(3, 40, 41, 499);
  const selected = selectRows(operations, rows);
  for (const [at, row] of rows.entries()) expect(rowOf(selected, at)).toEqual({ ...rowOf(operations, row), row: at });
  expect(selected.texts.length).toBeLessThan(20);
});

test('times in a large history are rounded to microseconds', () => {
  const { operations } = collectHistoryData(historyOf(sampleHistory({ operations: 1_000, seed: 1 }).events));
  const { columns, texts } = operations;
  const repeated = Object.fromEntries(
    Object.entries(columns).map(([name, column]) => {
      const many = column instanceof Int32Array ? new Int32Array(100_000) : new Float64Array(100_000);
      return [name, many.map((_, row) => column[row % 1_000]!)];
    }),
  );
  const many = { length: 100_000, texts, columns: repeated as unknown as typeof columns };
  const back = unpackOperations(packOperations(many)).columns;
  expect(Array.from(back.invokedNs.subarray(0, 1_000))).toEqual(
    Array.from(columns.invokedNs, (ns) => Math.floor(ns / 1000) * 1000),
  );
});
