import fc from 'fast-check';
import { expect, test } from 'vitest';
import { Follower } from '../../../checkers/follow/follower.ts';
import { readHistory } from '../../../checkers/history/format.ts';
import { writeJsonLines } from '../../../checkers/history/formats/jsonl.ts';
import type { HistoryEvent } from '../../../checkers/history/operation.ts';
import type { ReadOptions } from '../../../checkers/history/read-options.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { ample, grown } from '../follow/growing.ts';

const names = ['a', 'b', 'c', 'constructor'];

const eventsOf = (calls: readonly string[]): HistoryEvent[] =>
  calls
    .flatMap((f, value) => (['invoke', 'ok'] as const).map((type) => ({ process: value % 2, type, f, value })))
    .map((event, index) => ({ ...event, index, time: index }));

function operationsOf(content: string | Uint8Array, options: ReadOptions = {}) {
  const read = readHistory(content, { format: 'jsonl', ...options });
  if (read.kind !== 'history') throw new Error(JSON.stringify(read.problems));
  const operations = Array.from({ length: read.history.length }, (_, op) => read.history.operation(op));
  return { operations, warnings: read.warnings };
}

test('rename and ignore equal editing the file, for text and for bytes', () => {
  const name = fc.constantFrom(...names);
  const rules = fc.uniqueArray(fc.tuple(name, fc.option(name)), { selector: ([from]) => from });
  fc.assert(
    fc.property(fc.array(name, { minLength: 1 }), rules, (calls, rules) => {
      const rename = Object.fromEntries(rules.flatMap(([from, to]) => (to === null ? [] : [[from, to]])));
      const ignore = rules.flatMap(([from, to]) => (to === null ? [from] : []));
      const events = eventsOf(calls);
      const edited = events
        .filter(({ f }) => !ignore.includes(f))
        .map((event) => ({ ...event, f: new Map(rules).get(event.f) ?? event.f }));
      const text = writeJsonLines(events);
      for (const content of [text, Buffer.from(text)]) {
        const { operations, warnings } = operationsOf(content, { rename, ignore });
        expect(operations).toEqual(operationsOf(writeJsonLines(edited)).operations);
        expect(warnings).toHaveLength(rules.filter(([from]) => !calls.includes(from)).length);
      }
    }),
    { seed: 31 },
  );
});

test.each<[ReadOptions, string]>([
  [{}, 'read'],
  [{ operations: ['propose', 'get'] }, 'get'],
  [{ rename: { get: 'get' } }, 'get'],
  [{ rename: { get: 'peek' } }, 'peek'],
])('with %j, get is read as %s', (options, f) => {
  const { operations } = operationsOf(writeJsonLines(eventsOf(['get'])), { plainNames: true, ...options });
  expect(operations).toMatchObject([{ f }]);
});

test('the value of a failed dequeue is its error, unless it repeats the argument', () => {
  const failed = (argument: string | null, value: string | null): HistoryEvent[] => [
    { index: 0, time: 0, process: 0, type: 'invoke', f: 'dequeue', value: argument },
    { index: 1, time: 1, process: 0, type: 'fail', f: 'dequeue', value },
  ];
  const errorOf = (events: HistoryEvent[]) => operationsOf(Buffer.from(writeJsonLines(events))).operations[0]!.error;
  expect(errorOf(failed(null, 'timeout'))).toBe('timeout');
  expect(errorOf(failed('q', 'q'))).toBeUndefined();
  expect(errorOf(failed(null, null))).toBeUndefined();
});

test('a follower renames and ignores while the file grows', () => {
  const reading = { rename: { store: 'write', fetch: 'read' }, ignore: ['ping'] };
  const follower = new Follower([linearizable('register')], { reading });
  const growing = follower.read();
  // The fetch returns 2, which was never stored.
  growing.push(Buffer.from(writeJsonLines(eventsOf(['store', 'ping', 'fetch']))));
  expect(follower.check(growing, ample).kind).toBe('violation');
});

test('a follower that dropped keys leaves the warning about an unused name to the check of the whole file', () => {
  const events = eventsOf(Array(20).fill('write')).map((event) => ({ ...event, key: event.value! }));
  const text = writeJsonLines(events);
  const cuts = Array.from({ length: 10 }, (_, at) => Math.floor((at * text.length) / 10));
  const toldAll = (ignore: string[]) =>
    grown([linearizable('register', { vacuous: 'pass' })], text, cuts, { reading: { ignore } }).isVerdictComplete;
  expect([toldAll([]), toldAll(['ping'])]).toEqual([true, false]);
});
