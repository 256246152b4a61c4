import { expect, onTestFinished, test, vi } from 'vitest';
import { type Checker, judge } from '../../../checkers/checker.ts';
import { historyOf } from '../../../checkers/history/pairing.ts';
import { readYourWrites } from '../../../checkers/properties/sessions/session-guarantees.ts';
import { pass, undecided, violation } from '../../../checkers/verdict.ts';
import { builtInWorkload } from '../../../harness/workloads/built-in-workload.ts';
import { workloads } from '../../../harness/workloads/catalogue.ts';
import { each, list } from '../../../harness/workloads/generator/combinators.ts';
import { isOwnChecker } from '../../../harness/workloads/own-checkers.ts';
import { parseWorkload } from '../../../harness/workloads/workload-file.ts';
import { eventsOf } from '../../checkers/history/events.ts';
import { unlimited } from '../../checkers/properties/check-helpers.ts';

const history = historyOf(
  eventsOf([
    [0, 'invoke', 'audit'],
    [0, 'ok', 'audit'],
  ]),
);
const workloadWith = (changes: object) =>
  parseWorkload({ name: 'own', operations: ['audit'], load: () => list([]), checkers: () => [], ...changes }, 'it');
const findingsOf = (checkers: () => unknown) => judge(workloadWith({ checkers }).checkers(), history, unlimited);
const checking = (check: () => unknown) => () => [{ name: 'mine', check }];
const fail = (): never => {
  throw new RangeError('oops');
};

test.each([
  [/empty list/, () => []],
  [/must return a list of checkers, found undefined/, () => undefined],
  [/must return a list of checkers, found a promise/, async () => fail()],
  [/threw RangeError: oops/, fail],
  [/found \[Function: fail\] at index 0/, () => [fail]],
  [/'mine' threw RangeError: oops/, checking(fail)],
  [/must not be async/, checking(async () => ({ checker: 'mine', verdict: pass }))],
  [/must not be async/, checking(async () => fail())],
  [/returned undefined; expected/, checking(() => undefined)],
  [/returned false; expected/, checking(() => false)],
  [/why: 'lost'.*; expected/, checking(() => violation('lost', []))],
  [/verdict: 'violation' }; expected/, checking(() => ({ checker: 'mine', verdict: 'violation' }))],
  [/kind: 'fail'.*; expected/, checking(() => ({ checker: 'mine', verdict: { kind: 'fail', why: 'lost' } }))],
  [/Function: undecided.*; expected/, checking(() => ({ checker: 'mine', verdict: undecided }))],
])('a mistake in the checkers is undecided: %s', (why, checkers) => {
  expect(findingsOf(checkers)).toMatchObject([{ verdict: { kind: 'undecided', why: expect.stringMatching(why) } }]);
});

test('a violation stands even if its citations or details are unusable', () => {
  const verdict = violation('lost', [0, 1, 99]);
  const [finding] = findingsOf(checking(() => ({ verdict, details: { total: 1n } })));
  expect(finding).toEqual({
    checker: 'mine',
    verdict: violation('lost', [0]),
    details: { notes: [expect.stringContaining('not JSON'), expect.stringContaining('cited 1,')] },
  });
});

test("the object that a write returned reaches the user's checker, and does not confuse a built-in one", () => {
  const added = historyOf(
    eventsOf([
      [0, 'invoke', 'add', { key: 's', value: 1 }],
      [0, 'ok', 'add', { key: 's', value: 1, result: { revision: 4 } }],
      [0, 'invoke', 'read', { key: 's' }],
      [0, 'ok', 'read', { key: 's', value: [1] }],
    ]),
  );
  const own: Checker = {
    name: 'own',
    check: (seen) => ({ checker: 'own', verdict: pass, details: { seen: seen.operation(0).result } }),
  };
  const { checkers } = workloadWith({ checkers: () => [readYourWrites(), own] });
  expect(judge(checkers(), added, unlimited)).toMatchObject([
    { verdict: pass },
    { details: { seen: { revision: 4 } } },
  ]);
});

test('every built-in workload is a valid definition, and has only built-in checkers', () => {
  // The operations of `requests` come from the system.
  for (const { name } of workloads.filter(({ name }) => name !== 'requests'))
    expect(parseWorkload(builtInWorkload(name), name).checkers().filter(isOwnChecker), name).toEqual([]);
});

test.each([
  [/unknown field 'finall': did you mean 'final'/, { finall: () => list([]) }],
  [/a function as 'final', found \[/, { final: [{ f: 'audit' }] }],
  [/a number above 0 as 'timeoutMs', found '5s'/, { timeoutMs: '5s' }],
  [/a list of names as 'optional'/, { optional: 'cas' }],
])('a field that would be ignored is an error: %s', (message, changes) => {
  expect(() => workloadWith(changes)).toThrow(message);
});

const context = { nowNs: 0, free: [0], workers: 1, processOf: () => 0, random: () => 0 };

test.each([
  [/final: expected a generator/, () => [{ f: 'audit' }]],
  [/expected an operation, .* found undefined/, () => each(() => undefined as never)],
  [/found 'vaule'/, () => list([{ f: 'audit', vaule: 1 } as never])],
  [/expected one of n1 as 'node', found 'n2'/, () => list([{ f: 'audit', node: 'n2' }])],
])('an operation that cannot be sent as written is an error: %s', (message, final) => {
  expect(() => workloadWith({ final }).final(['n1'], []).next(context)).toThrow(message);
});

test('other additions keep working, with one warning each', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const operation = { f: 'audit', value: Number.NaN, label: 1 };
  const final = workloadWith({ author: 'team', final: () => list([operation]) }).final(['n1'], []);
  expect([final.next(context), final.next(context)]).toMatchObject([{ operation }, { operation }]);
  expect(write.mock.calls.flat()).toEqual(
    ["unknown field 'author'", "found 'label'", 'is not JSON'].map((text) => expect.stringContaining(text)),
  );
});

test('the options of the watch workload do not override the final operations of a copy', () => {
  const copy = parseWorkload({ ...builtInWorkload('watch'), final: () => list([]) }, 'it');
  expect(Object.keys(copy.configured!({}, { operations: {} }))).toEqual(['load']);
});
