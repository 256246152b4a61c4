import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import type { History } from '../../../checkers/history/history.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import { pair } from '../../../checkers/history/pairing.ts';
import { operations } from './dump.ts';
import { anyHistory, eventsOf, type Short } from './events.ts';

function historyFrom(events: readonly Partial<HistoryEvent>[]): History {
  const read = readHistory(events.map((event) => JSON.stringify(event)).join('\n'), { format: 'jsonl' });
  if (read.kind === 'malformed') throw new Error(JSON.stringify(read.problems));
  return read.history;
}

const withoutIndex = ({ index: _, ...event }: HistoryEvent): Omit<HistoryEvent, 'index'> => event;

test('events that all have indexes are sorted by index, however they are shuffled', () => {
  const shuffled = anyHistory.chain((events) =>
    fc.tuple(fc.constant(events), fc.shuffledSubarray(events, { minLength: events.length })),
  );
  fc.assert(
    fc.property(shuffled, ([events, mixed]) => {
      expect(operations(historyFrom(mixed))).toEqual(operations(historyFrom(events)));
    }),
    { seed: 5, numRuns: 300 },
  );
});

/** The operations and their outcomes, independent of order. */
const contents = (history: History): string[] =>
  Array.from({ length: history.length }, (_, row) => {
    const { op: _op, index: _index, ...content } = history.operation(row);
    return JSON.stringify(content);
  }).sort();

describe('concatenated files of several clients', () => {
  test('are sorted by time, which preserves real-time order across clients', () => {
    const joined = anyHistory.map((events) => {
      const clients = events.filter(({ process }) => process !== 'nemesis');
      return { clients, files: clients.toSorted((a, b) => Number(a.process) - Number(b.process)).map(withoutIndex) };
    });
    fc.assert(
      fc.property(joined, ({ clients, files }) => {
        const right = historyFrom(clients);
        const read = historyFrom(files);
        expect(contents(read)).toEqual(contents(right));
        // Operations are identified by client and time; a client may have several with the same time.
        const name = (history: History, op: number) =>
          `${history.process[op]} ${history.invokedNs[op]} ${history.completedNs[op]}`;
        const [before, after] = [right, read].map((history) => {
          const pairs = new Set<string>();
          for (let a = 0; a < history.length; a++)
            for (let b = 0; b < history.length; b++)
              if (history.completedNs[a]! < history.invokedNs[b]! && history.precedes(a, b))
                pairs.add(`${name(history, a)} < ${name(history, b)}`);
          return [...pairs].sort();
        });
        expect(after).toEqual(before);
        for (let a = 0; a < read.length; a++)
          for (let b = 0; b < read.length; b++)
            if (read.precedes(a, b) && read.process[a] !== read.process[b])
              expect(read.completedNs[a]!).toBeLessThanOrEqual(read.invokedNs[b]!);
      }),
      { seed: 6, numRuns: 300 },
    );
  });

  test("a small backward step of a client's clock is clamped", () => {
    const files = fc.tuple(anyHistory, fc.array(fc.nat({ max: 900_000 }), { minLength: 40 })).map(([events, late]) => {
      const clients = events.filter(({ process }) => process !== 'nemesis');
      const joined = clients.toSorted((a, b) => Number(a.process) - Number(b.process)).map(withoutIndex);
      return joined.map((event, at) => ({ ...event, time: event.time + late[at]! }));
    });
    let stepped = 0;
    fc.assert(
      fc.property(files, (events) => {
        const latest = new Map<unknown, number>();
        const still = events.map((event) => {
          const time = Math.max(event.time, latest.get(event.process) ?? 0);
          latest.set(event.process, time);
          return { ...event, time };
        });
        if (still.some(({ time }, at) => time !== events[at]!.time)) stepped++;
        expect(operations(historyFrom(events))).toEqual(operations(historyFrom(still)));
      }),
      { seed: 7, numRuns: 300 },
    );
    expect(stepped).toBeGreaterThan(30);
  });

  const twoFiles: readonly Short[] = [
    [0, 'invoke', 'write', { time: 1 }],
    [0, 'ok', 'write', { time: 2 }],
    [0, 'invoke', 'read', { time: 2 }],
    [0, 'ok', 'read', { time: 3 }],
    [1, 'invoke', 'write', { time: 1 }],
    [1, 'ok', 'write', { time: 2 }],
    [1, 'invoke', 'read', { time: 2 }],
  ];

  test("no operation precedes another client's operation that started at the same timestamp", () => {
    const history = historyFrom(eventsOf(twoFiles).map(withoutIndex));
    expect(history.length).toBe(4);
    const precedes = [];
    for (let a = 0; a < 4; a++)
      for (let b = 0; b < 4; b++) if (history.precedes(a, b)) precedes.push([history.process[a], history.process[b]]);
    // Both clients continued immediately, and intervals can express that for only one of them.
    expect(precedes).toEqual([[0, 0]]);
  });

  const backwards: readonly Short[] = [
    [0, 'invoke', 'write', { time: 100e6 }],
    [0, 'ok', 'write', { time: 200e6 }],
    [0, 'invoke', 'write', { time: 50e6 }],
    [0, 'ok', 'write', { time: 60e6 }],
    [1, 'invoke', 'read', { time: 30e6 }],
    [1, 'ok', 'read', { time: 70e6 }],
  ];

  test("are rejected if one client's clock was set back, since their order is then unknown", () => {
    expect(pair(eventsOf(backwards).map(withoutIndex))).toMatchObject({
      kind: 'malformed',
      problems: [{ line: 3, what: expect.stringContaining('the clock of one of them was set back') }],
    });
  });

  test('must overlap in time: with clients that start later, a clock that was set back does not change the order', () => {
    const inTurn = backwards.map((event, at): Short => (at < 4 ? event : [1, event[1], 'read', { time: at * 100e6 }]));
    const history = historyFrom(eventsOf(inTurn).map(withoutIndex));
    expect(history.timed).toBe(false);
    expect([history.precedes(0, 1), history.precedes(1, 2)]).toEqual([true, true]);
  });

  test('are rejected if they have per-client indexes and no times', () => {
    const events = eventsOf(twoFiles).map(({ time: _, index, ...event }) => ({ ...event, index: index % 4 }));
    expect(pair(events)).toMatchObject({
      kind: 'malformed',
      problems: [{ line: 5, what: 'index 0 comes after 3', right: expect.stringContaining('several clients') }],
    });
  });
});

test('operations that were logged on completion overlap as their times do', () => {
  const events = eventsOf([
    [0, 'invoke', 'write', { time: 10 }],
    [0, 'ok', 'write', { time: 50 }],
    [1, 'invoke', 'read', { time: 20 }],
    [1, 'ok', 'read', { time: 60 }],
    [0, 'invoke', 'read', { time: 70 }],
    [0, 'ok', 'read', { time: 80 }],
  ]);
  const history = historyFrom(events.map(withoutIndex));
  expect(history.precedes(0, 1)).toBe(false);
  expect(history.precedes(1, 2)).toBe(true);
});

test('for a backward step that may come from concatenation or from the clock, the warning suggests an index', () => {
  const events = eventsOf([
    [0, 'invoke', 'write', { time: 1000 }],
    [0, 'ok', 'write', { time: 2000 }],
    [1, 'invoke', 'read', { time: 1798 }],
    [1, 'ok', 'read', { time: 3000 }],
  ]);
  expect(pair(events.map(withoutIndex))).toMatchObject({
    warnings: [{ line: 3, right: expect.stringContaining('give each event an index') }],
  });
  expect(historyFrom(events.map(withoutIndex)).precedes(0, 1)).toBe(false);
  expect(historyFrom(events).precedes(0, 1)).toBe(true);
});

test('a clock that was set back during an operation does not change the order', () => {
  const events = eventsOf([
    [0, 'invoke', 'write', { time: 100e6 }],
    [0, 'ok', 'write', { time: 90e6 }],
    [0, 'invoke', 'read', { time: 110e6 }],
    [0, 'ok', 'read', { time: 120e6 }],
  ]);
  const history = historyFrom(events.map(withoutIndex));
  expect(history.timed).toBe(false);
  expect(history.precedes(0, 1)).toBe(true);
});

test('many small backward steps count as a clock that was set back', () => {
  const times = [10, 9.4, 8.8, 8.2];
  const events = eventsOf(times.map((ms, at) => [0, at % 2 === 0 ? 'invoke' : 'ok', 'read', { time: ms * 1e6 }]));
  expect(historyFrom(events).timed).toBe(false);
  expect(historyFrom(events.slice(0, 2)).timed).toBe(true);
});

test('events in reverse chronological order are sorted by time', () => {
  const events = eventsOf([
    [0, 'invoke', 'write', { value: 1 }],
    [1, 'invoke', 'read'],
    [0, 'ok', 'write', { value: 1 }],
    [1, 'ok', 'read', { value: 1 }],
  ]);
  const turned = historyFrom(events.toReversed().map(withoutIndex));
  expect(operations(turned)).toEqual(operations(historyFrom(events.map(withoutIndex))));
});

test('events are not sorted by time if one has no time', () => {
  const events = eventsOf([
    [1, 'invoke', 'read', { time: 5 }],
    [1, 'ok', 'read'],
    [0, 'ok', 'write', { time: 3 }],
    [0, 'invoke', 'write', { time: 2 }],
  ]).map(withoutIndex);
  expect(pair(events.map(({ time, ...event }, at) => (at === 1 ? event : { ...event, time })))).toMatchObject({
    kind: 'malformed',
    problems: [{ line: 3 }],
  });
});

describe('completions without invocations', () => {
  const events = eventsOf([
    [0, 'ok', 'txn', { value: [['append', 'x', 1]] }],
    ['nemesis', 'info', 'kill'],
    [1, 'info', 'txn', { value: [['append', 'x', 2]] }],
    [0, 'ok', 'txn', { value: [['r', 'x', [1, 2]]] }],
  ]);

  test('form a history in which all operations are concurrent', () => {
    const history = historyFrom(events);
    expect(history.invocationsKnown).toBe(false);
    expect(history.timed).toBe(false);
    expect(operations(history)).toMatchObject([
      { process: 0, outcome: 'ok', output: [['append', 'x', 1]], index: 0 },
      { process: 1, outcome: 'unknown', input: [['append', 'x', 2]], index: 2 },
      { process: 0, outcome: 'ok', output: [['r', 'x', [1, 2]]], index: 3 },
    ]);
    expect(history.precedes(0, 2)).toBe(false);
    expect(historyFrom([{ ...events[0]!, type: 'invoke', index: 0 }]).invocationsKnown).toBe(true);
  });

  test('are rejected if other completions have invocations', () => {
    const whole = eventsOf([
      [5, 'invoke', 'read'],
      [5, 'ok', 'read'],
      [6, 'ok', 'read'],
    ]);
    expect(pair(whole)).toMatchObject({ kind: 'malformed', problems: [{ line: 3 }] });
  });
});
