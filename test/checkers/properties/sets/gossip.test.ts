import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { broadcast, gSet, setFull } from '../../../../checkers/properties/sets/set-full.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkEvents, checkShorts, kindsOf } from '../check-helpers.ts';
import { before, type Call, type Content, eventsOfCalls, layOut } from '../random-operations.ts';

const send = (value: Value, type: 'ok' | 'fail' | 'info' = 'ok'): Short[] => [
  [type === 'info' ? 1 : 0, 'invoke', 'broadcast', { value }],
  [type === 'info' ? 1 : 0, type, 'broadcast', { value }],
];
const read = (node: string, value: Value, phase = 'final', type: 'ok' | 'fail' = 'ok'): Short[] => [
  [0, 'invoke', 'read', { node, phase }],
  [0, type, 'read', { node, phase, value }],
];

test.each<[name: string, steps: Short[][], kind: string, why?: string]>([
  ['stale reads and duplicates', [send(1), read('n0', null, 'load'), read('n0', [1, 1])], 'pass'],
  ['an indeterminate message that no node has', [send(1), send(2, 'info'), read('n0', [1])], 'pass'],
  [
    'a gap that a later read of another node hides',
    [send(1), send(2), send(3), read('n0', [2]), read('n1', [3, 2, 1])],
    'violation',
    'message 1 was acknowledged, and the final read of n0 misses it (and 1 more)',
  ],
  [
    'an indeterminate message on one node only',
    [send(1, 'info'), read('n0', []), read('n1', [1])],
    'violation',
    'message 1 was seen by a read, and the final read of n0 misses it',
  ],
  ['an altered value', [send(1), read('n0', [1, '1'])], 'violation', 'message "1" was read and never added'],
  ['a guessed value', [read('n0', [1], 'load'), send(1)], 'violation', 'message 1 was read before its add started'],
  [
    'no final read',
    [send(1), read('n0', [1], 'load')],
    'undecided',
    'there is no final read, so a missing message may only be late',
  ],
  [
    'a node that refuses its final read',
    [send(1), read('n0', [1]), read('n1', null, 'final', 'fail')],
    'undecided',
    'no final read succeeded at n1',
  ],
  ['a retried final read', [send(1), read('n0', null, 'final', 'fail'), read('n0', [1])], 'pass'],
  ['no message', [send(1, 'fail'), read('n0', [])], 'undecided', 'no message was acknowledged and then read'],
])('%s', (_, steps, kind, why) => {
  expect(checkShorts(broadcast(), steps.flat()).verdict).toMatchObject({ kind, ...(why && { why }) });
});

test('an eventually consistent set-full also needs a final read from every node, and a linearizable one notes it', () => {
  const steps = [send(1), read('n0', [1]), read('n1', null, 'final', 'fail')].flat();
  const why = 'no final read succeeded at n1';
  expect(checkShorts(setFull({ linearizable: false }), steps).verdict).toEqual({ kind: 'undecided', why });
  expect(checkShorts(setFull(), steps)).toMatchObject({
    verdict: { kind: 'pass' },
    details: { notes: [`${why} (index 4)`] },
  });
});

test('an add that returned false need not be visible', () => {
  const refused: Short[] = [
    [0, 'invoke', 'add', { value: 2 }],
    [0, 'ok', 'add', { value: 2, result: false }],
  ];
  expect(checkShorts(gSet(), [send(1), refused, read('n0', [1])].flat())).toMatchObject({
    verdict: { kind: 'pass' },
    details: { notes: [expect.stringContaining('an add did not apply')] },
  });
});

test.each<[name: string, add: object, read: object]>([
  ['an unclear result', { result: 'timeout' }, { value: [1] }],
  ['false as the value of an add', { value: false }, { value: [1] }],
  ['a response in the result of a read', {}, { value: null, result: [1, 2] }],
  ['a rejected read', {}, { value: [1, 2], result: false }],
])('%s is undecided', (_, added, returned) => {
  const steps: Short[] = [
    [0, 'invoke', 'add', { value: 2 }],
    [0, 'ok', 'add', { value: 2, ...added }],
    [0, 'invoke', 'read', { phase: 'final' }],
    [0, 'ok', 'read', { phase: 'final', ...returned }],
  ];
  expect(checkShorts(gSet(), [...send(1), ...steps]).verdict.kind).toBe('undecided');
});

test('lists the elements that a node lacks as lost', () => {
  const { details } = checkShorts(broadcast(), [send(1), send(2), read('n0', [2]), read('n1', [1, 2])].flat());
  expect(details).toMatchObject({ stable: 1, lost: 1, elements: { lost: [1] } });
});

const outcome = fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info');
const reads = (max: number, phases: string[]): fc.Arbitrary<Content> =>
  fc.record({
    f: fc.constant('read'),
    answer: fc.array(fc.nat({ max }), { maxLength: 5 }),
    outcome,
    phase: fc.constantFrom(...phases),
  });
const adds: fc.Arbitrary<Content> = fc.record({ f: fc.constant('add'), value: fc.nat({ max: 3 }), outcome });
const has = (call: Call, element: Value | undefined): boolean => (call.answer as Value[]).includes(element!);
const okReads = (calls: readonly Call[]) => calls.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');

test('finds the kinds of violation that the definitions give', () => {
  const found = new Set<string>();
  const agrees = (calls: Call[]): void => {
    const expected = new Set<string>();
    for (const element of [0, 1, 2, 3]) {
      const all = calls.filter(({ value }) => value === element);
      const possible = all.filter(({ outcome }) => outcome !== 'fail');
      const acknowledged = all.filter(({ outcome }) => outcome === 'ok');
      const sightings = okReads(calls).filter(
        (call) => has(call, element) && possible.some((add) => !before(call, add)),
      );
      for (const call of okReads(calls)) {
        if (has(call, element)) {
          if (all.length > 0 && possible.length === 0) expected.add('phantom');
          else if (possible.every((add) => before(call, add))) expected.add('unexpected');
        } else {
          const witnesses = [...acknowledged, ...sightings];
          const isKnown = witnesses.some((witness) => before(witness, call));
          const isShown =
            acknowledged.length === 0 && sightings.length > 0 && possible.some((add) => add.invoked < call.invoked);
          const isLast = okReads(calls).every((other) => other.invoked <= call.invoked);
          const hasSettled = okReads(calls).some(({ phase }) => phase === 'final');
          if (call.phase === 'final' ? isKnown || isShown : isKnown && isLast && hasSettled) expected.add('lost');
        }
      }
    }
    expect(kindsOf(checkEvents(gSet(), eventsOfCalls(calls)))).toEqual([...expected].sort());
    for (const kind of expected) found.add(kind);
  };
  fc.assert(fc.property(layOut(fc.oneof(adds, reads(3, ['load', 'final'])), 9), agrees), {
    seed: 1,
    numRuns: sweep(500),
  });
  expect(found.size).toBe(3);
});

/** The definitions of Jepsen's set-full. An event's time in milliseconds is its position. */
function stability(calls: readonly Call[]) {
  const result = { stable: 0, lost: 0, neverRead: 0, stale: 0 };
  const latencies: number[] = [];
  for (const add of calls.filter(({ f }) => f === 'add')) {
    const present = okReads(calls).filter((call) => has(call, add.value));
    const absent = okReads(calls).filter((call) => !has(call, add.value) && call.completed > add.invoked);
    const known = Math.min(...[add, ...present].map((call) => (call.outcome === 'ok' ? call.completed : 1e9)));
    const [lastPresent, lastAbsent] = [present, absent].map((some) => Math.max(-1, ...some.map((c) => c.invoked)));
    if (lastPresent! > lastAbsent!) {
      result.stable++;
      result.stale += Number(lastAbsent! > known);
      latencies.push(Math.max(0, lastAbsent! - known));
    } else result[lastAbsent! > known ? 'lost' : 'neverRead']++;
  }
  latencies.sort((a, b) => a - b);
  const at = (q: number) => [q, latencies[Math.floor(q * latencies.length)] ?? latencies.at(-1)];
  const stableLatenciesMs = latencies.length === 0 ? undefined : Object.fromEntries([0, 0.5, 0.95, 0.99, 1].map(at));
  return { ...result, stableLatenciesMs };
}

const isGuessed = (add: Call, calls: readonly Call[]) =>
  add.f === 'add' && okReads(calls).some((call) => has(call, add.value) && before(call, add));

test("counts elements and measures stable latencies as Jepsen's set-full does", () => {
  let stale = 0;
  const agrees = (drawn: Call[]): void => {
    let next = 0;
    const calls = drawn.map((call) => (call.f === 'add' ? { ...call, value: next++ } : call));
    const finding = checkEvents(gSet(), eventsOfCalls(calls));
    const { stable, lost, neverRead, stableLatenciesMs, ...rest } = finding.details!;
    // The latency of an element that was read before its add has no meaning.
    if (finding.verdict.kind === 'violation' && calls.some((add) => isGuessed(add, calls))) return;
    expect({ stable, lost, neverRead, stale: rest.stale, stableLatenciesMs }).toEqual(stability(calls));
    stale += rest.stale as number;
  };
  fc.assert(fc.property(layOut(fc.oneof(adds, reads(4, ['load'])), 12, 6), agrees), { seed: 2, numRuns: sweep(500) });
  expect(stale).toBeGreaterThan(10);
});
