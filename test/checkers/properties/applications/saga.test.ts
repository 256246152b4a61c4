import fc from 'fast-check';
import { expect, test } from 'vitest';
import { saga } from '../../../../checkers/properties/applications/saga.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';
import { call } from './transaction-events.ts';

type Step = readonly [account: string, amount: number];
type Entry = readonly [saga: string, step: number, amount: number];

const start = (id: string, steps: readonly Step[], pivot = steps.length): Short[] =>
  call('start-saga', id, { value: { steps, pivot } });
const status = (id: string, state: string | null, phase?: string): Short[] =>
  call('saga-status', id, { response: state, ...(phase === undefined ? {} : { phase }) });
const statement = (account: string, entries: readonly Entry[], phase?: string): Short[] => {
  const balance = entries.reduce((sum, [, , amount]) => sum + amount, 0);
  return call('statement', account, { response: { balance, entries }, ...(phase === undefined ? {} : { phase }) });
};
const final = (account: string, ...entries: Entry[]) => statement(account, entries, 'final');

const move: readonly Step[] = [
  ['a', -5],
  ['b', 5],
];
const twice: readonly Step[] = [
  ['a', -5],
  ['a', -3],
  ['b', 8],
];

test.each<[why: string, shorts: readonly Short[][], kinds: string | readonly string[]]>([
  ['complete', [start('s', move), final('a', ['s', 0, -5]), final('b', ['s', 1, 5])], 'pass'],
  ['compensated', [start('s', move), final('a', ['s', 0, -5], ['s', 0, 5]), final('b')], 'pass'],
  ['by halves', [start('s', move), final('a', ['s', 0, -5]), final('b')], ['unfinished']],
  [
    'a step twice',
    [start('s', move), final('a', ['s', 0, -5], ['s', 0, -5]), final('b', ['s', 1, 5])],
    ['counted-twice'],
  ],
  [
    'compensated in order',
    [start('s', twice), final('a', ['s', 0, -5], ['s', 1, -3], ['s', 1, 3], ['s', 0, 5]), final('b')],
    'pass',
  ],
  [
    'compensated in the order of the steps',
    [start('s', twice), final('a', ['s', 0, -5], ['s', 1, -3], ['s', 0, 5], ['s', 1, 3]), final('b')],
    ['wrong-order'],
  ],
  [
    'compensated after the pivot',
    [start('s', move, 0), final('a', ['s', 0, -5], ['s', 0, 5]), final('b')],
    ['unfinished'],
  ],
  [
    'reported as completed, but is not',
    [start('s', move), status('s', 'completed'), final('a', ['s', 0, -5], ['s', 0, 5]), final('b')],
    ['contradiction'],
  ],
  [
    'reported with two different outcomes',
    [
      start('s', move),
      status('s', 'completed'),
      status('s', 'running'),
      final('a', ['s', 0, -5]),
      final('b', ['s', 1, 5]),
    ],
    ['contradiction'],
  ],
  ['forgotten', [start('s', move), status('s', null), final('a'), final('b')], ['contradiction']],
  ['never ended', [start('s', move), status('s', 'running', 'final'), final('a'), final('b')], ['contradiction']],
  [
    'an entry of no saga',
    [start('s', move), final('a', ['s', 0, -5], ['t', 0, 1]), final('b', ['s', 1, 5])],
    ['unknown-entry'],
  ],
  [
    'another amount',
    [start('s', move), final('a', ['s', 0, -5]), final('b', ['s', 1, 4])],
    ['unfinished', 'unknown-entry'],
  ],
  [
    'a wrong balance',
    [
      start('s', move),
      call('statement', 'a', { response: { balance: 0, entries: [['s', 0, -5]] }, phase: 'final' }),
      final('b', ['s', 1, 5]),
    ],
    ['wrong-balance'],
  ],
  [
    'no statement is marked, and all are correct',
    [start('s', move), statement('a', [['s', 0, -5]]), statement('b', [['s', 1, 5]])],
    'pass',
  ],
  [
    'no statement is marked, and the saga may be in progress',
    [start('s', move), statement('a', [['s', 0, -5]]), statement('b', [])],
    'undecided',
  ],
  [
    'no statement is marked, and a step counts twice',
    [
      start('s', move),
      statement('a', [
        ['s', 0, -5],
        ['s', 0, -5],
      ]),
      statement('b', []),
    ],
    ['counted-twice'],
  ],
  ['an account that was never read', [start('s', move), final('a', ['s', 0, -5])], 'undecided'],
  ['read before the last saga was started', [start('s', move), final('a'), final('b'), start('t', move)], 'undecided'],
  ['no sagas', [], 'undecided'],
])('%s', (_, shorts, expected) => {
  const finding = checkShorts(saga(), shorts.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind, JSON.stringify(finding.verdict)).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

test('a saga whose starts all failed must have no effects', () => {
  const failed: Short[] = [
    [0, 'invoke', 'start-saga', { key: 's', value: { steps: move } }],
    [0, 'fail', 'start-saga', { key: 's' }],
  ];
  const others = [...start('t', move), ...final('b', ['t', 1, 5])];
  expect(checkShorts(saga(), [...failed, ...others, ...final('a', ['t', 0, -5])]).verdict.kind).toBe('pass');
  const effective = [...failed, ...others, ...final('a', ['t', 0, -5], ['s', 0, -5], ['s', 0, 5])];
  expect(kindsOf(checkShorts(saga(), effective))).toEqual(['refused']);
});

test('a malformed operation is reported with its index', () => {
  const shorts = [...call('start-saga', 's', { value: { steps: [['a']] } })];
  expect(checkShorts(saga(), shorts).verdict).toMatchObject({
    kind: 'undecided',
    why: 'start-saga at index 0: expected "steps" as a list of [account, amount], found [["a"]]',
  });
});

interface Plan {
  readonly id: string;
  readonly steps: readonly Step[];
  readonly pivot: number;
  readonly reported: string | undefined;
}

/** Whether a saga can have produced these statements, by trying every sequence of steps and compensations. */
function isPossible({ id, steps, pivot, reported }: Plan, left: Readonly<Record<string, readonly Entry[]>>): boolean {
  const isRead = (read: Readonly<Record<string, number>>): boolean =>
    Object.entries(left).every(([account, entries]) => read[account] === entries.length);
  const go = (done: number, isBack: boolean, read: Readonly<Record<string, number>>): boolean => {
    const write = (step: number, sign: number, doneThen: number): boolean => {
      const [account, amount] = steps[step]!;
      const next = left[account]![read[account]!];
      const isThis = next?.[0] === id && next[1] === step && next[2] === sign * amount;
      return isThis && go(doneThen, isBack, { ...read, [account]: read[account]! + 1 });
    };
    if (isBack) return done > 0 ? write(done - 1, -1, done - 1) : reported !== 'completed' && isRead(read);
    if (done <= pivot && go(done, true, read)) return true;
    return done < steps.length ? write(done, 1, done + 1) : reported !== 'compensated' && isRead(read);
  };
  return go(0, false, Object.fromEntries(Object.keys(left).map((account) => [account, 0])));
}

const accounts = ['a', 'b'] as const;
const step = fc.tuple(fc.constantFrom(...accounts), fc.constantFrom(-2, 1, 3)) as fc.Arbitrary<Step>;
const reported = fc.constantFrom(undefined, undefined, 'completed', 'compensated');
const plan = fc.record({
  steps: fc.array(step, { minLength: 1, maxLength: 3 }),
  pivot: fc.nat({ max: 3 }),
  reported: reported,
});
/** How many steps a saga performs, and whether it then compensates. */
const execution = fc.record({ plan, tried: fc.nat({ max: 3 }), isBack: fc.boolean() });
/** An optional corruption of the resulting entries. */
const mistake = fc.record({
  kind: fc.constantFrom('none', 'none', 'dropped', 'doubled', 'swapped'),
  account: fc.constantFrom(...accounts),
  at: fc.nat({ max: 5 }),
});

test('agrees with a brute-force search over the executions of each saga', () => {
  const seen = { pass: 0, violation: 0 };
  fc.assert(
    fc.property(
      fc.array(execution, { minLength: 1, maxLength: 2 }),
      mistake,
      fc.infiniteStream(fc.nat()),
      (courses, wrong, chance) => {
        const plans = courses.map(({ plan: { steps, pivot, reported } }, at) => ({
          id: `s${at}`,
          steps,
          reported,
          pivot: Math.min(pivot, steps.length),
        }));
        const queues = courses.map(({ tried, isBack }, at): Entry[] => {
          const { id, steps } = plans[at]!;
          const done = steps
            .slice(0, isBack ? tried : steps.length)
            .map(([, amount], step): Entry => [id, step, amount]);
          return isBack ? [...done, ...done.map(([, step, amount]): Entry => [id, step, -amount]).reverse()] : done;
        });
        const left: Record<string, Entry[]> = { a: [], b: [] };
        while (queues.some(({ length }) => length > 0)) {
          const waiting = queues.flatMap((queue, at) => (queue.length > 0 ? [at] : []));
          const at = waiting[chance.next().value! % waiting.length]!;
          const entry = queues[at]!.shift()!;
          left[plans[at]!.steps[entry[1]]![0]]!.push(entry);
        }
        const entries = left[wrong.account]!;
        const place = wrong.at % Math.max(1, entries.length);
        if (entries.length > 0 && wrong.kind === 'dropped') entries.splice(place, 1);
        if (entries.length > 0 && wrong.kind === 'doubled') entries.splice(place, 0, entries[place]!);
        if (entries.length > 1 && wrong.kind === 'swapped') entries.push(...entries.splice(place, 1));

        const shorts = [
          ...plans.flatMap(({ id, steps, pivot }) => start(id, steps, pivot)),
          ...plans.flatMap(({ id, reported }) => (reported === undefined ? [] : status(id, reported, 'final'))),
          ...accounts.flatMap((account) => final(account, ...left[account]!)),
        ];
        const { kind } = checkShorts(saga(), shorts).verdict;
        if (kind === 'undecided') expect(Object.values(left).flat()).toEqual([]);
        else {
          seen[kind]++;
          const ofSaga = (id: string) =>
            Object.fromEntries(accounts.map((account) => [account, left[account]!.filter(([saga]) => saga === id)]));
          expect(kind).toBe(plans.every((plan) => isPossible(plan, ofSaga(plan.id))) ? 'pass' : 'violation');
        }
      },
    ),
    { seed: 7, numRuns: sweep(2000) },
  );
  expect(Math.min(seen.pass, seen.violation)).toBeGreaterThan(200);
});
