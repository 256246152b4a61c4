import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Value } from '../../../../checkers/history/operation.ts';
import { jobs } from '../../../../checkers/properties/applications/jobs.ts';
import type { Short } from '../../history/events.ts';
import { sweep } from '../../sweep.ts';
import { checkShorts, kindsOf } from '../check-helpers.ts';

const call = (f: string, request: Value | undefined, response: Value | undefined, phase?: string): Short[] => {
  const marked = { key: 'j', ...(phase === undefined ? {} : { phase }) };
  return [
    [0, 'invoke', f, { ...marked, ...(request === undefined ? {} : { value: request }) }],
    [0, 'ok', f, { ...marked, ...(response === undefined ? {} : { value: response }) }],
  ];
};
const submit = call('submit-job', { texts: ['to be or', 'not to  be '] }, undefined);
const result = (response: Value, phase?: string) => call('job-result', undefined, response, phase);
const right = { to: 2, be: 2, or: 1, not: 1 };

test.each<[what: string, shorts: readonly Short[][], kinds: string | readonly string[]]>([
  ['right', [submit, result('running'), result({ words: right, paid: 6 })], 'pass'],
  ['a word is missing', [submit, result({ words: { to: 2, be: 2, or: 1 } })], ['wrong-result']],
  ['a word counts twice', [submit, result({ words: { ...right, not: 2 } })], ['wrong-result']],
  ['a word that no text has', [submit, result({ words: { ...right, that: 1 } })], ['wrong-result']],
  [
    'a word that is an Object.prototype property',
    [submit, result({ words: { ...right, constructor: 1 } })],
    ['wrong-result'],
  ],
  ['paid twice', [submit, result({ words: right, paid: 9 })], ['wrong-payment']],
  [
    'a result produced by another node',
    [submit, result({ words: right, by: 'n1' }), result({ words: right, by: 'n2' })],
    ['changed'],
  ],
  ['running again after it finished', [submit, result({ words: right }), result('running')], ['changed']],
  ['forgotten', [submit, result(null)], ['forgotten']],
  ['never ended', [submit, result('running', 'final')], ['unfinished']],
  ['no client read the result', [submit, result('running')], 'undecided'],
  ['never submitted', [result('running')], ['phantom']],
  ['resubmitted after a lost response', [submit, submit, result({ words: right })], 'pass'],
  ['no jobs', [], 'undecided'],
])('%s', (_, shorts, expected) => {
  const finding = checkShorts(jobs(), shorts.flat());
  if (typeof expected === 'string') expect(finding.verdict.kind, JSON.stringify(finding.verdict)).toBe(expected);
  else expect(kindsOf(finding)).toEqual(expected);
});

test('a job whose submissions all failed must not exist', () => {
  const failed: Short[] = [
    [0, 'invoke', 'submit-job', { key: 'j', value: { texts: [] } }],
    [0, 'fail', 'submit-job', { key: 'j' }],
  ];
  expect(kindsOf(checkShorts(jobs(), [...failed, ...result('running')]))).toEqual(['phantom']);
  expect(checkShorts(jobs(), [...failed, ...result(null)]).verdict.kind).toBe('undecided');
});

test('a malformed operation is reported with its index', () => {
  expect(checkShorts(jobs(), call('submit-job', { texts: 'a b' }, undefined)).verdict).toMatchObject({
    kind: 'undecided',
    why: 'submit-job at index 0: expected "texts" as a list of strings, found "a b"',
  });
});

const states = [null, 'running', { words: { a: 1 } }, { words: { a: 1 }, by: 'n2' }] as const;

/** An operation's interval among all events, and its response. */
interface Query {
  readonly from: number;
  readonly to: number;
  readonly state: number;
}

/**
 * Whether a job can have produced these responses, by trying every start and finish point. The first operation is the
 * submission.
 */
function isPossible([submission, ...queries]: readonly Query[], events: number): boolean {
  const gaps = Array.from({ length: events }, (_, at) => at);
  return [2, 3].some((ending) =>
    gaps.some((gap) => {
      const begun = gap + 0.3;
      if (begun < submission!.from || begun > submission!.to) return false;
      return gaps.slice(gap).some((later) => {
        const ended = later + 0.6;
        const stateAt = (moment: number) => (moment < begun ? 0 : moment < ended ? 1 : ending);
        return queries.every(({ from, to, state }) =>
          gaps.slice(from, to).some((at) => [0.1, 0.4, 0.8].some((moment) => stateAt(at + moment) === state)),
        );
      });
    }),
  );
}

test('agrees with a brute-force search over start and finish points', () => {
  const seen = { pass: 0, violation: 0, undecided: 0 };
  const answers = fc.array(fc.nat({ max: 3 }), { minLength: 1, maxLength: 4 });
  fc.assert(
    fc.property(answers, fc.infiniteStream(fc.nat()), (answers, chance) => {
      const waiting = [0, ...answers].flatMap((_, process) => [process, process]);
      const order: number[] = [];
      while (waiting.length > 0) order.push(...waiting.splice(chance.next().value! % waiting.length, 1));
      const asked = [0, ...answers].map((state, process) => ({
        from: order.indexOf(process),
        to: order.lastIndexOf(process),
        state,
      }));
      const shorts = order.map((process, at): Short => {
        const isBegin = at === asked[process]!.from;
        const f = process === 0 ? 'submit-job' : 'job-result';
        const value = process > 0 ? (isBegin ? undefined : states[asked[process]!.state]!) : { texts: ['a'] };
        return [process, isBegin ? 'invoke' : 'ok', f, { key: 'j', ...(value === undefined ? {} : { value }) }];
      });
      const { kind } = checkShorts(jobs(), shorts).verdict;
      seen[kind]++;
      expect(kind === 'violation').toBe(!isPossible(asked, order.length));
    }),
    { seed: 5, numRuns: sweep(2000) },
  );
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(100);
});
