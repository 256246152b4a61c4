import fc from 'fast-check';
import { expect, test } from 'vitest';
import { overwritesIn, type Turn } from '../../../../../harness/extensions/web-apps/checker/overwrites.ts';
import { withoutRepeatedCalls } from '../../../../../harness/extensions/web-apps/checker/repeated-calls.ts';
import { Specification } from '../../../../../harness/extensions/web-apps/checker/specification.ts';

/** Two requests and then the job of one, each followed by a price. The row starts with 0. */
function turnsOf(
  prices: readonly number[],
  more: { payload?: number; cause?: number; kind?: Turn['kind'] } = {},
): Turn[] {
  const { payload = -1, cause = 0, kind = 'acknowledged' } = more;
  return prices.map((price, lane) => ({
    lane,
    request: lane === 2 ? cause : lane,
    kind: lane === 2 ? 'late' : kind,
    payload: { price: payload },
    changes:
      price === 0 ? [] : [{ role: 'db', table: 'products', before: { id: 9, price: 0 }, after: { id: 9, price } }],
  }));
}

test.each([
  ['restores the value of its request', [1, 2, 1], {}, [true]],
  ['restores the value in its payload', [0, 2, 0], { payload: 0 }, [true]],
  ['restores a value that it did not get from its request', [0, 2, 0], {}, [false]],
  ['writes a new value', [1, 2, 3], { payload: 3 }, [false]],
  ['keeps the newer value', [1, 2, 2], {}, []],
  ['overwrites only its own request', [1, 1, 3], {}, []],
  ['belongs to the newer request', [1, 2, 1], { cause: 1 }, []],
  ['overwrites a refused request', [1, 2, 1], { kind: 'refused' }, []],
] as const)('a late job that %s', (_, prices, more, expected) => {
  expect(overwritesIn(turnsOf(prices, more)).map(({ isStale }) => isStale)).toEqual(expected);
});

test('a repeated call is excused exactly if its route and key remain', () => {
  const call = fc.tuple(fc.constantFrom('mail', 'charge'), fc.constantFrom(undefined, 'a', 'b'));
  const property = fc.property(fc.array(call, { maxLength: 5 }), (calls) => {
    const changes = calls.map(([table, idempotencyKey]) => ({
      role: 'api',
      table,
      after: {},
      call: { idempotencyKey },
    }));
    const distinct = new Set(calls.map(String));
    const excused = [...withoutRepeatedCalls({ changes, responses: [], startMs: 0, endMs: 0 })];
    expect(excused.length > 0).toBe(distinct.size < calls.length);
    for (const { outcome } of excused)
      expect(new Set(outcome.changes.map((one) => `${[one.table, one.call!.idempotencyKey]}`))).toEqual(distinct);
  });
  fc.assert(property, { seed: 1 });
});

test.each([
  ['aa', 'a', true],
  ['a', 'aa', false],
  ['ab', 'a', false],
  ['a', '', false],
])('where a serial order enqueues the jobs "%s", the jobs "%s" are legal: %s', (expected, found, isLegal) => {
  const outcomeOf = (jobs: string) => ({
    changes: Array.from(jobs, (payload) => ({ role: 'db', table: 'job index', isJob: true, after: { payload } })),
    responses: [],
    order: [],
    startMs: 0,
    endMs: 0,
  });
  expect(new Specification([expected, expected].map(outcomeOf), []).judge(outcomeOf(found)).isLegal).toBe(isLegal);
});
