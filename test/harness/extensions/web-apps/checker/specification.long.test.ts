import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Data, Outcome, RaceResponse } from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { epochMs, error, key, ok, outcome, row, specificationOf } from './outcomes.ts';

const permutations = (items: number[]): number[][] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) => permutations(items.filter((one) => one !== first)).map((rest) => [first, ...rest]));

test('rows that refer to each other are legal exactly if some renaming of their ids gives the serial rows', () => {
  const graph = fc.array(fc.record({ name: fc.constantFrom('x', 'y'), to: fc.nat(2) }), { minLength: 3, maxLength: 3 });
  const renamings = permutations([0, 1, 2]);
  const answers = new Set<boolean>();
  const property = fc.property(graph, graph, (serial, found) => {
    const of = (rows: typeof serial) => (run: number) =>
      outcome(
        run,
        rows.map(({ name, to }, id) => ({
          ...row({ id: 10_000 + 10 * run + id, name, link: `/t/${10_000 + 10 * run + to}` }),
          generated: ['id'],
        })),
      );
    const isRenamed = renamings.some((map) =>
      serial.every(({ name, to }, id) => found[map[id]!]!.name === name && found[map[id]!]!.to === map[to]),
    );
    answers.add(isRenamed);
    return specificationOf({ 0: of(serial) }).judge(of(found)(2)).isLegal === isRenamed;
  });
  fc.assert(property, { seed: 1, numRuns: Number(process.env.FAULTLINE_SWEEP ?? 300) });
  expect(answers.size).toBe(2);
});

describe('generated values', () => {
  const time = (run: number, days = 0) => epochMs + 60_000 * run + days * 86_400_000;
  const jwt = (claims: object) => `eyJhbGciOiJub25lIn0.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.`;
  const uuid = (run: number) => `0000000${run}-aaaa-4bbb-8ccc-dddddddddddd`;
  test.each<[string, (run: number) => Data, Data]>([
    ['a deadline', (run) => new Date(time(run, 60)).toISOString(), new Date(time(5, 30)).toISOString()],
    ['seconds since 1970', (run) => time(run, 2) / 1000, time(5, 1) / 1000],
    ['an amount that resembles a time', () => epochMs / 1000 + 2, epochMs / 1000 + 301],
    ['a number before a token', (run) => `INV-2-f3a${run}`, 'INV-1-f3a5'],
    ['a fixed time', () => '2030-01-01 10:00:00', '2030-01-01 11:00:00'],
    ['an amount beside a token', (run) => `80 left, ref ${uuid(run)}`, `90 left, ref ${uuid(5)}`],
    ['JSON in text', (run) => JSON.stringify({ [uuid(run)]: 2 }), JSON.stringify({ [uuid(5)]: 1 })],
    ['a long number in JSON', () => '{"n":-1234567890.123456789}', '{"n":-1234567890.123456788}'],
    ['deep JSON in text', () => `${'['.repeat(20_000)}1${']'.repeat(20_000)}`, '[1]'],
    ['a JSON Web Token', (run) => jwt({ sub: 1, iat: time(run) / 1000 }), jwt({ sub: 2, iat: time(5) / 1000 })],
  ])('%s may vary, but not be wrong', (_, right, wrong) => {
    const specification = specificationOf({ 0: (run) => outcome(run, [row({ value: right(run) })]) });
    expect(specification.unrepeatable()).toBeUndefined();
    expect(specification.judge(outcome(5, [row({ value: right(5) })])).isLegal).toBe(true);
    expect(specification.judge(outcome(5, [row({ value: wrong })])).isLegal).toBe(false);
  });

  test.each(['number', 'code', 'total_time'])('a running total is not generated because it is named %s', (name) => {
    const of = (values: number[]) => (run: number) =>
      outcome(run, [row({ [name]: values[run]! }, { [name]: 0 })], [ok(), ok()]);
    expect(specificationOf({ '01': of([10, 30]), 10: of([20, 40]) }).unrepeatable()).toBeDefined();
    expect(specificationOf({ '01': of([17, 93]), 10: of([58, 21]) }).unrepeatable()).toBeUndefined();
  });

  test.each(['id', 'duration', 'token'])('a value named %s is compared if it never varies', (name) => {
    const of = (value: number) => outcome(0, [row({ [name]: value })]);
    expect(specificationOf({ 0: () => of(20) }).judge(of(10)).isLegal).toBe(false);
  });

  test('equal values are a reference, unless they recur by themselves or the ids have no ranges', () => {
    const isLegal = (ids: number[][], idsMayCoincide = false) => {
      const of = (run: number) => ({
        ...outcome(
          run,
          ids[run]!.map((id) => row({ id })),
          [ok(), ok()],
        ),
        idsMayCoincide,
      });
      return specificationOf({ '01': of, 10: (run) => of(run + 2) }).judge(of(4)).isLegal;
    };
    const pairs = (...firsts: number[]) => [...firsts.map((id) => [700_000 + id, 800_000 + id]), [900_000, 900_000]];
    expect(isLegal(pairs(1, 2, 3, 4))).toBe(false);
    expect(isLegal(pairs(1, 2, 1, 2))).toBe(true);
    expect(isLegal(pairs(1, 2, 3, 4), true)).toBe(true);
  });

  test('a balance that keeps falling is not taken for a generated value', () => {
    const orders = { 0: (run: number) => outcome(run, [row({ balance: 100_000 - 10_000 * run })]) };
    expect(specificationOf(orders).unrepeatable()?.difference.places).toEqual(['t.balance']);
    for (const pattern of ['t', 'db.t', 't.balance', '*.bal*'])
      expect(specificationOf(orders, [pattern]).unrepeatable()).toBeUndefined();
  });
});

describe('a request that does not succeed', () => {
  const balance = (value: number) => (value === 0 ? [] : [row({ value }, { value: 0 })]);
  const specification = specificationOf({
    0: (run) => outcome(run, balance(10)),
    '': (run) => outcome(run, [], [null]),
  });
  test.each<[string, RaceResponse, number[]]>([
    ['acknowledged', ok('already done'), [10]],
    ['refused', error(409), [0]],
    ['unknown', error(500), [0, 10]],
    ['refused as a duplicate', error(409, true), [10]],
    ['logged out by the restart', error(401, true), [0, 10]],
  ])('after a fault, %s', (_, response, legal) => {
    const isLegal = (value: number) =>
      specification.judge({ ...outcome(2, balance(value), [response]), faulted: 0 }).isLegal;
    expect([0, 5, 10, 20].filter(isLegal)).toEqual(legal);
  });

  test('without a fault, an error gets a remark unless it reports contention', () => {
    expect(specification.judge(outcome(2, [], [error(500)]))).toMatchObject({ remarks: [{ kind: 'server-error' }] });
    expect(specification.judge(outcome(2, [], [error(404)]))).toMatchObject({ remarks: [{ kind: 'new-refusal' }] });
    for (const status of [409, 412, 423, 429])
      expect(specification.judge(outcome(2, [], [error(status)]))).toMatchObject({ remarks: [] });
  });
});

test('a cached key may be missing, but not stale', () => {
  const specification = specificationOf({ 0: (run) => outcome(run, [key('user:1', 'new', { expires: true })]) });
  expect(specification.judge(outcome(2, []))).toMatchObject({ remarks: [{ kind: 'expiring-keys' }] });
  expect(specification.judge(outcome(2, [key('user:1', 'old', { expires: true })])).isLegal).toBe(false);
});

test('the order of a list matters in a row, gets a remark in Redis, and does not matter in a response', () => {
  const swapped = (of: (list: Data) => Outcome) => specificationOf({ 0: () => of(['a', 'b']) }).judge(of(['b', 'a']));
  expect(swapped((list) => outcome(0, [row({ list })])).isLegal).toBe(false);
  expect(swapped((list) => outcome(0, [key('log', list, { type: 'list' })]))).toMatchObject({
    remarks: [{ kind: 'queue-order' }],
  });
  expect(swapped((list) => outcome(0, [], [ok(list)]))).toMatchObject({ remarks: [] });
});

test('a list without an order still has its elements', () => {
  const inKey = (list: Data) => outcome(0, [key('log', list, { type: 'list' })]);
  const inResponse = (list: Data) => outcome(0, [], [ok(list)]);
  for (const holding of [inKey, inResponse])
    expect(specificationOf({ 0: () => holding(['a', 'b', 'b']) }).judge(holding(['b', 'a', 'a'])).isLegal).toBe(false);
});

test('an expiry is compared unless it is random, and its value always is', () => {
  const of = (run: number, minutes: number, value = 'on') =>
    outcome(run, [{ ...key('plan', value, { expires: true }), expiresAtMs: epochMs + 60_000 * minutes }]);
  const relative = specificationOf({ 0: (run) => of(run, run + 100) });
  expect([105, 55].map((minutes) => relative.judge(of(5, minutes)).isLegal)).toEqual([true, false]);
  const random = specificationOf({ 0: (run) => of(run, 100 + 17 * run) });
  expect(['on', 'off'].map((value) => random.judge(of(5, 55, value)).isLegal)).toEqual([true, false]);
});

describe('a large value', () => {
  const filler = Array.from({ length: 1100 }, (_, at) => `element-${at}-`.padEnd(250, 'x'));
  test.each<[string, (words: string[]) => Data]>([
    ['text', (words) => words.join(' ')],
    ['list', (words) => ({ words })],
    ['object', (words) => Object.fromEntries(words.map((word) => [word, word]))],
  ])('is reduced to what varies, and still compared whole: %s', (_, bodyOf) => {
    const of = (run: number, words = filler) => outcome(run, [], [ok(bodyOf([...words, `f3a9c${run}`]))]);
    const specification = specificationOf({ 0: of });
    expect(JSON.stringify(specification.baseline.trim(of(2))).length).toBeLessThan(1000);
    expect(specification.judge(of(2)).isLegal).toBe(true);
    expect(specification.judge(of(2, filler.with(500, 'other'))).isLegal).toBe(false);
  });
});

test.each([
  ['password', ['Em;*R%=#{9$pX#L>2w4g', 'tzm)D  iH~G:*V n;0*@', 'l2sL[HEF9]?vk/x9!BD.$']],
  ['token', ['aB3!x9Qk', 'Zk81$mPw', '!7hG!t2L'].map((part) => part.repeat(8))],
])('a random %s with punctuation is one generated value', (_, passwords) => {
  const of = (run: number) => outcome(run, [row({ value: passwords[run]! })]);
  expect(specificationOf({ 0: of }).judge(of(2)).isLegal).toBe(true);
});
