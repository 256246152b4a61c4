import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Data, Fields, Outcome, RaceResponse, RowChange } from '../../../checkers/races/outcome.ts';
import { Specification } from '../../../checkers/races/specification.ts';

const epochMs = Date.UTC(2026, 0, 1);
const ok = (body: Data = {}): RaceResponse => ({ kind: 'ok', status: 200, body });
const error = (status: number, isRetry = false): RaceResponse => ({
  kind: status < 500 ? 'failed' : 'unknown',
  status,
  body: {},
  isRetry,
});
const row = (after: Fields, before?: Fields): RowChange => ({
  role: 'db',
  table: 't',
  after,
  ...(before && { before }),
});
const key = (name: string, value: Data, more = {}): RowChange => ({
  role: 'kv',
  after: { key: name, type: 'string', value, expires: false, ...more },
});

/** Execution `run` takes place that many minutes after the first. */
const outcome = (run: number, changes: RowChange[], responses: Outcome['responses'] = [ok()]): Outcome => ({
  ...{ changes, responses },
  ...{ startMs: epochMs + 60_000 * run, endMs: epochMs + 60_000 * run + 50 },
});

const specificationOf = (orders: Record<string, (run: number) => Outcome>, ignore: string[] = [], isLenient = false) =>
  new Specification(
    Object.entries(orders).flatMap(([order, at]) =>
      [0, 1].map((run) => ({ ...at(run), order: Array.from(order, Number) })),
    ),
    ignore,
    isLenient,
  );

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
    ['a JSON Web Token', (run) => jwt({ sub: 1, iat: time(run) / 1000 }), jwt({ sub: 2, iat: time(5) / 1000 })],
  ])('%s may vary, but not be wrong', (_, right, wrong) => {
    const specification = specificationOf({ 0: (run) => outcome(run, [row({ value: right(run) })]) });
    expect(specification.unrepeatable()).toBeUndefined();
    expect(specification.judge(outcome(5, [row({ value: right(5) })])).isLegal).toBe(true);
    expect(specification.judge(outcome(5, [row({ value: wrong })])).isLegal).toBe(false);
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
  ])('after a fault, %s', (_, response, legal) => {
    const isLegal = (value: number) =>
      specification.judge({ ...outcome(2, balance(value), [response]), faulted: 0 }).isLegal;
    expect([0, 5, 10, 20].filter(isLegal)).toEqual(legal);
  });

  test('without a fault, a server error gets a remark and a refusal none', () => {
    expect(specification.judge(outcome(2, [], [error(500)]))).toMatchObject({ remarks: [{ kind: 'server-error' }] });
    expect(specification.judge(outcome(2, [], [error(409)]))).toMatchObject({ remarks: [] });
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

describe('a lenient specification', () => {
  const [update, removal] = [row({ n: 1 }, { n: 0 }), { role: 'db', table: 't', before: { n: 0 } }];
  const entry = (table: string) => ({ ...row({ what: 'edit' }), table });
  const log = entry('AuditLog');
  const session = (value: string, column = 'sess') => ({
    ...row({ [column]: value }, { [column]: '' }),
    table: 'session',
  });

  test.each([
    ['another body', [update], ok(2), [update], 'other-response'],
    ['two removals', [removal], error(400), [removal], 'repeated-removal'],
    ['a second entry in a log', [update, log], ok(), [update, log, log], 'bookkeeping'],
    ['the time of a change', [row({ n: 1, updatedAt: 1 })], ok(), [row({ n: 1, updatedAt: 2 })], 'bookkeeping'],
    ['two winners', [update], error(409), [update], 'illegal'],
    ['two winners with entries in a log', [update, log], error(409), [update, log, log], 'illegal'],
    ['other data beside a log', [update, log], ok(), [row({ n: 2 }, { n: 0 }), log, log], 'illegal'],
    ['a log that is the only effect', [log], ok(), [log, log], 'illegal'],
    ['a flash message', [update, session('Full')], ok(), [update, session('Joined')], 'bookkeeping'],
    ['a session that is the only effect', [session('two')], ok(), [session('one')], 'illegal'],
    ['a conference session', [update, session('two', 'seats')], ok(), [update, session('one', 'seats')], 'illegal'],
    ['a catalog', [update], ok(), [update, entry('catalog_entries')], 'illegal'],
  ])('%s', (_, serialRows, second, foundRows, expected) => {
    const orders = { '01': (run: number) => outcome(run, serialRows, [ok(), second]) };
    const found = outcome(2, foundRows, [ok(), ok()]);
    const judgement = specificationOf(orders, [], true).judge(found);
    expect(judgement.isLegal ? judgement.remarks[0]!.kind : 'illegal').toBe(expected);
    expect(specificationOf(orders).judge(found).isLegal).toBe(false);
  });

  test('tolerates bodies that vary between serial executions, but not statuses', () => {
    const varying = (at: (run: number) => RaceResponse) =>
      specificationOf({ 0: (run) => outcome(run, [update], [at(run)]) }, [], true);
    expect(varying((run) => ok({ hits: run })).unrepeatable()).toBeUndefined();
    expect(varying((run) => (run === 0 ? ok() : error(429))).unrepeatable()).toBeDefined();
  });
});

test('a random password with punctuation is one generated value', () => {
  const passwords = ['Em;*R%=#{9$pX#L>2w4g', 'tzm)D  iH~G:*V n;0*@', 'l2sL[HEF9]?vk/x9!BD.$'];
  const of = (run: number) => outcome(run, [row({ value: passwords[run]! })]);
  expect(specificationOf({ 0: of }).judge(of(2)).isLegal).toBe(true);
});
