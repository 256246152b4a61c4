import { describe, expect, test } from 'vitest';
import type {
  Data,
  Outcome,
  RaceResponse,
  RowChange,
} from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { epochMs, error, key, ok, outcome, row, specificationOf } from './outcomes.ts';

const update = row({ n: 1 }, { n: 0 });
const both = (changes: RowChange[], second = ok(), first = ok()) => outcome(0, changes, [first, second]);
const acting = (request: string, body: Data = {}): RaceResponse => ({ ...ok(body), request, writes: ['db/t'] });

/** Adds one read, with its answer in each of the two rounds. */
function thenRead(given: Outcome, answers: Data[], reads: string[]): Outcome {
  const responses = answers.map((body) => ({ ...ok(body), request: 'GET /', reads }));
  return { ...given, later: { ...given, responses } };
}

function resultOf(serial: Outcome, found: Outcome, isLenient = true) {
  const untouched = thenRead(outcome(0, [], [null, null]), ['page', 'page'], []);
  const judgement = specificationOf({ '01': () => serial, '': () => untouched }, [], isLenient).judge(found);
  return judgement.isLegal ? judgement.remarks[0]!.kind : 'illegal';
}

test.each<[string, number, string[], boolean]>([
  ['has committed the write that counts it', 2, ['db/t'], false],
  ['has rolled that write back', 2, [], true],
  ['has no effect in a serial order either', 1, ['db/t'], true],
])('a refusal without an effect that %s', (_, afterBoth, committed, isLegal) => {
  const refusal = { ...error(409), committed: ['db/t'] };
  const specification = specificationOf({
    '': () => outcome(0, [], [null, null]),
    0: () => outcome(0, [update], [ok(), null]),
    '01': () => both([row({ n: afterBoth }, { n: 0 })], refusal),
  });
  expect(specification.judge(both([update], { ...refusal, committed })).isLegal).toBe(isLegal);
});

describe('two successes with the data of one', () => {
  const removal = { role: 'db', table: 't', before: { id: 7, worth: 50 } };
  test.each<[string, RowChange[], RaceResponse, string]>([
    ['a delete', [removal], acting('DELETE /items/7', { message: 'gone' }), 'repeated-removal'],
    ['a form', [removal], acting('POST /items/7/delete/', { location: '/items/' }), 'repeated-removal'],
    ['a delete that returns its row', [removal], acting('DELETE /items/7', removal.before), 'repeated-removal'],
    ['its row, formatted', [removal], acting('DELETE /items/7', { url: '/items/7', worth: 0.5 }), 'repeated-removal'],
    ['its row with a refund', [removal], acting('DELETE /items/7', { ...removal.before, refund: 45 }), 'illegal'],
    ['a formatted pop', [removal], acting('DELETE /items/next', { url: '/items/7', worth: 0.5 }), 'illegal'],
    ['a pop', [removal], acting('DELETE /items/next', removal.before), 'illegal'],
    ['a refund', [removal], acting('POST /items/7/cancel', { refund: 45 }), 'illegal'],
    ['a one-time code', [removal], acting('POST /codes/7/use', { admitted: true }), 'illegal'],
    ['an update', [update], acting('DELETE /items/7'), 'illegal'],
    ['an update without a key', [removal, row({ id: 7, worth: 0 })], acting('DELETE /items/7'), 'illegal'],
    ["another request's removal", [update, { ...removal, table: 'u' }], acting('DELETE /items/7'), 'illegal'],
  ])('%s', (_, changes, success, expected) => {
    for (const refusal of [error(400), error(404), error(409), error(410), error(500)]) {
      const serial = both(changes, refusal, success);
      const found = both(changes, success, success);
      expect(resultOf(serial, found)).toBe(expected);
      expect(resultOf(serial, found, false)).toBe('illegal');
    }
  });

  test.each([
    [acting('POST /codes/7/use', 'welcome'), 'illegal'],
    [acting('POST /items/7/cancel', { refund: 45 }), 'illegal'],
    [acting('POST /pages/7/unpublish', { location: '/pages/' }), 'other-response'],
  ])('where a serial order refuses with a 200: %j', (success, expected) => {
    expect(resultOf(both([update], ok('too late'), success), both([update], success, success))).toBe(expected);
  });

  test('another body is harmless if its request does the same as in the serial order', () => {
    expect(resultOf(both([update], acting('PUT /', 1)), both([update], acting('PUT /', 2)))).toBe('other-response');
  });

  test.each<[Data, Data, boolean]>([
    [{ valid: true }, { valid: false }, false],
    [{ discount: 20 }, { discount: 0 }, false],
    [{ state: 'admitted' }, { state: 'seen before' }, false],
    [{ total: 10 }, { total: 20 }, false],
    [{ left: 1 }, { left: 0 }, false],
    [{ saved: true }, { saved: true }, true],
  ])('both write and get %j, where the second one gets %j', (won, lost, isLegal) => {
    const of = (first: Data, second: Data) =>
      both([row({ n: Object(lost).left ?? 4 }, { n: 2 })], acting('POST /', second), acting('POST /', first));
    const specification = specificationOf({ '01': () => of(won, lost), 10: () => of(lost, won) }, [], true);
    expect(specification.judge(of(won, won)).isLegal).toBe(isLegal);
  });

  test.each<[string, Data, Data, boolean]>([
    ['updated_at', '2020-01-01T00:00:00Z', '2026-01-01T00:00:00Z', true],
    ['expires_at', '2020-01-01T00:00:00Z', '2026-01-01T00:00:00Z', false],
    ['updated', 1, 0, false],
  ])('an idempotent update answers with the old %s', (field, old, current, isLegal) => {
    const [early, late] = [old, current].map((value) => acting('PUT /', { task: { [field]: value } }));
    const orders = {
      '01': () => both([update], late, early),
      10: () => both([update], early, late),
      0: () => outcome(0, [update], [early!, null]),
      1: () => outcome(0, [update], [null, early!]),
    };
    expect(specificationOf(orders, [], true).judge(both([update], early, early)).isLegal).toBe(isLegal);
  });

  test.each([
    ['csrf_token', true],
    ['voucher', false],
  ])('a removal answers with a page that has a new %s', (name, isLegal) => {
    const page = (run: number) => acting('POST /items/7/delete', `Gone <input name="${name}" value="f3a${run}">`);
    const specification = specificationOf({ '01': (run) => both([removal], error(404), page(run)) }, [], true);
    expect(specification.judge(both([removal], page(7), page(8))).isLegal).toBe(isLegal);
  });

  test('a token must not be replaced where a serial order hands out the same one', () => {
    const of = (first: string, second: RaceResponse) =>
      both([row({ token: second.body })], second, acting('POST /', first));
    const specification = specificationOf({ '01': (run) => of(`f3a${run}`, ok(`f3a${run}`)) }, [], true);
    expect(specification.judge(of('f3a7', acting('POST /', 'f3a8'))).isLegal).toBe(false);
  });

  test.each<[RaceResponse, boolean]>([
    [{ ...acting('GET /'), cookies: ['login'] }, false],
    [{ ...acting('GET /'), cookies: ['flash'] }, true],
    [{ ...ok(), cookies: ['login'] }, true],
  ])('a cookie can be what is handed out: %j', (second, isLegal) => {
    expect(specificationOf({ '01': () => both([update]) }).judge(both([update], second)).isLegal).toBe(isLegal);
  });

  test.each([
    ['GET /', true],
    ['POST /', false],
  ])('%s shows a flash message that another request has removed from the session', (request, isLegal) => {
    const session = { role: 'db', table: 'sessions', before: { data: '{"flash":1}' }, after: { data: '{}' } };
    const second = { ...ok('saved'), request, writes: ['db/sessions'] };
    const specification = specificationOf({ '01': () => both([session], { ...ok('nothing'), request }) }, [], true);
    expect(specification.judge(both([session], second)).isLegal).toBe(isLegal);
  });

  test('a field that varies between serial executions does not hide the others', () => {
    const serial = (run: number) => both([update], ok({ hits: run, won: false }));
    const specification = specificationOf({ '01': serial }, [], true);
    expect(specification.unrepeatable()).toBeUndefined();
    expect(specification.judge(serial(2))).toMatchObject({ remarks: [] });
    expect(specification.judge(both([update], acting('POST /', { hits: 2, won: true }))).isLegal).toBe(false);
  });

  test('a status must not vary', () => {
    const serial = (run: number) => both([update], run === 0 ? ok() : error(429));
    expect(specificationOf({ '01': serial }, [], true).unrepeatable()).toBeDefined();
  });
});

describe('a log', () => {
  const entry = (table: string) => ({ ...row({ id: 10_007 }), table, generated: ['id'] });
  const log = entry('AuditLog');
  test.each<[string, RowChange[], RowChange, RaceResponse, string]>([
    ['may have another entry', [update], log, ok(), 'log'],
    ['is not the only effect', [], log, ok(), 'illegal'],
    ['is not read', [update], log, { ...ok(), reads: ['db/AuditLog'] }, 'illegal'],
    ['is not read through a view', [update], log, { ...ok(), reads: ['db/*'] }, 'illegal'],
    ['is not updated', [update, { ...update, table: 'AuditLog' }], log, ok(), 'illegal'],
    ['has no id in a response', [update], log, ok({ url: '/entries/10007' }), 'illegal'],
    ['has no id in another table', [row({ entry: 10_007 })], log, ok(), 'illegal'],
    ['is no catalog', [update], entry('catalog_entries'), ok(), 'illegal'],
    ['is not about activities', [update], entry('activity_bookings'), ok(), 'illegal'],
  ])('%s', (_, others, one, response, expected) => {
    const serial = both([...others, one], response);
    const found = both([...others, one, one], response);
    expect(resultOf(serial, found)).toBe(expected);
    expect(resultOf(serial, found, false)).toBe('illegal');
  });

  test('hides no other difference', () => {
    expect(resultOf(both([update, log]), both([row({ n: 2 }, { n: 0 }), log, log]))).toBe('illegal');
    expect(resultOf(both([update, log], error(409)), both([update, log, log]))).toBe('illegal');
  });
});

test.each([
  ['updatedAt', epochMs, 'time-of-change'],
  ['updatedAt', '2026-01-01 05:30:00', 'time-of-change'],
  ['updatedAt', epochMs + 86_400_000, 'illegal'],
  ['updatedAt', 20, 'illegal'],
  ['deletedAt', epochMs, 'illegal'],
])('the time of a change: %s = %s', (column, value, expected) => {
  const of = (time: Data) => both([row({ n: 1, [column]: time }, { n: 0, [column]: null })]);
  expect(resultOf(of(null), of(value))).toBe(expected);
});

describe('a number that drifts with the time', () => {
  const bucket = (tokens: number) => both([row({ tokens })]);
  const of = (...tokens: number[]) => specificationOf({ '01': (run) => bucket(tokens[run]!) });

  test('is compared rounded, so a lost update still shows', () => {
    const specification = of(0.8000027298611, 0.7999991924305);
    expect(specification.unrepeatable()).toBeUndefined();
    expect(specification.judge(bucket(0.8)).isLegal).toBe(true);
    expect(specification.judge(bucket(0.9000010627199)).isLegal).toBe(false);
  });

  test('is neither a small amount nor a larger change', () => {
    expect(of(0.80001, 0.80002).unrepeatable()).toBeDefined();
    expect(of(0.8010027298611, 0.8050027298611).unrepeatable()).toBeDefined();
  });
});

describe('the content of a session', () => {
  const session = (data: Data, seats = 0) => ({ ...row({ data, seats }, { data: {}, seats: 0 }), table: 'sessions' });
  const full = session({ flash: 'Full' });
  const joined = session({ flash: 'Joined' });
  test.each<[string, RowChange[], RowChange[], Data[], string, string]>([
    ['may differ in a flash message', [update, full], [update, joined], ['Joined', 'page'], 'db/sessions', 'session'],
    ['must not change later reads', [update, full], [update, joined], ['cart', 'cart'], 'db/sessions', 'illegal'],
    ['needs a read that shows it', [update, full], [update, joined], ['page', 'page'], 'db/sessions', 'illegal'],
    ['needs a read of it', [update, full], [update, joined], ['Full', 'page'], 'db/t', 'illegal'],
    ['is not the only effect', [full], [joined], ['Full', 'page'], 'db/sessions', 'illegal'],
    ['is no number', [update, session(2)], [update, session(1)], ['Full', 'page'], 'db/sessions', 'illegal'],
    ['is one column', [update, session({}, 2)], [update, session({}, 1)], ['Full', 'page'], 'db/sessions', 'illegal'],
  ])('%s', (_, serial, found, answers, read, expected) => {
    expect(resultOf(thenRead(both(serial), ['Full', 'page'], [read]), thenRead(both(found), answers, [read]))).toBe(
      expected,
    );
    expect(resultOf(both(serial), both(found))).toBe('illegal');
  });
});

describe('a key that expires', () => {
  const cached = (value: string) => key('k', value, { expires: true });
  const reader = { ...ok(), request: 'GET /', writes: ['kv/k'] };
  test.each<[string, RaceResponse, RowChange[], Data[], string, string]>([
    ['may be missing', ok(), [], ['miss', 'new'], 'kv/k', 'expiring-keys'],
    ['must not be missed by a read', ok(), [], ['none', 'none'], 'kv/k', 'illegal'],
    ['may be stale if it is no longer used', reader, [cached('old')], ['new', 'new'], 'kv/other', 'cache'],
    ['must not be served stale once', reader, [cached('old')], ['old', 'new'], 'kv/other', 'illegal'],
    ['must not stay wrong while it is used', reader, [cached('old')], ['new', 'new'], 'kv/k', 'illegal'],
    [
      'is no cache if no read fills it',
      { ...reader, request: 'POST /' },
      [cached('old')],
      ['new', 'new'],
      'kv/other',
      'illegal',
    ],
  ])('%s', (_, response, found, answers, read, expected) => {
    const serial = thenRead(both([cached('new')], response), ['new', 'new'], [read]);
    expect(resultOf(serial, thenRead(both(found, response), answers, [read]), false)).toBe(expected);
  });

  test('may be stale after a fault, unlike one that does not expire', () => {
    const afterFault = (change: RowChange) => ({ ...both([change]), faulted: 0 });
    expect(resultOf(both([cached('new')]), afterFault(cached('old')))).toBe('expiring-keys');
    expect(resultOf(both([key('k', 'new')]), afterFault(key('k', 'old')))).toBe('illegal');
  });
});
