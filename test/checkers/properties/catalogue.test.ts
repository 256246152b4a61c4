import { expect, test } from 'vitest';
import { jobQueue, linearizable, readHistory, watch } from '../../../checkers/index.ts';
import { properties } from '../../../checkers/properties/catalogue.ts';
import type { Short } from '../history/events.ts';
import { checkShorts } from './check-helpers.ts';

test.each([...properties])('%s declares a summary and how to present its violations', (_, { summary, checker }) => {
  expect(summary).not.toBe('');
  expect(checker.traits?.violations ?? checker.traits?.counterexample).toBeDefined();
});

test('guarantees that are passed as options instead of being recorded are an error', () => {
  expect(() => Reflect.apply(jobQueue, null, [{ effects: 'exactly-once' }])).toThrow('unknown option "effects"');
  expect(() => Reflect.apply(watch, null, [{ order: 'per-key' }])).toThrow('unknown option "order"');
});

test('a misspelled option of linearizability prevents a pass', () => {
  const { verdict } = checkShorts(linearizable('kv', { failedCAS: 'assert' } as never), [
    [0, 'invoke', 'read', {}],
    [0, 'ok', 'read', { value: null }],
  ]);
  expect(verdict).toEqual({ kind: 'undecided', why: 'unknown option "failedCAS"; did you mean failedCas?' });
});

const done = (f: string, given: object, returned = given): Short[] => [
  [0, 'invoke', f, given],
  [0, 'ok', f, returned],
];

test.each<[model: string, what: string, steps: Short[][], kind: string]>([
  [
    'queue',
    'a drain in a phase of its own',
    [done('enqueue', { value: 1 }), done('drain', { phase: 'drain' }, { phase: 'drain', value: [] })],
    'violation',
  ],
  [
    'queue',
    'false as the value of an ok',
    [done('enqueue', { value: 1 }, { value: false }), done('drain', {}, { value: [] })],
    'undecided',
  ],
  [
    'pn-counter',
    'false as the value of an ok',
    [done('add', { value: 1 }, { value: false }), done('read', { phase: 'final' }, { phase: 'final', value: 0 })],
    'undecided',
  ],
  [
    'idempotency',
    'null as an effect',
    [
      ...[1, 2].map(() => done('idempotent-request', { key: 'k' }, { key: 'k', result: { reply: 1 } })),
      done('idempotent-effects', { key: 'k' }, { key: 'k', value: [null] }),
    ],
    'undecided',
  ],
])('%s with %s', (model, _, steps, kind) => {
  expect(checkShorts(properties.get(model)!.checker, steps.flat()).verdict.kind).toBe(kind);
});

test('a phase that only resembles final causes a warning', () => {
  const events = ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'read', value: null, phase: 'Final' }));
  const read = readHistory(events.map((event) => JSON.stringify(event)).join('\n'));
  expect(read).toMatchObject({ warnings: [{ what: expect.stringContaining('"Final"') }] });
});
