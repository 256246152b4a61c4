import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../checkers/history/format.ts';
import type { Value } from '../../../../checkers/history/operation.ts';
import { type InvariantEvaluation, invariants } from '../../../../checkers/properties/applications/invariants.ts';
import { checkEvents } from '../check-helpers.ts';
import { SampleRequests, soldTwice } from './sample-requests.ts';

const verdictOf = ({ events }: SampleRequests) => checkEvents(invariants(), events).verdict;

function evaluated(...steps: readonly (readonly [phase: string, value: Value, name?: string])[]): SampleRequests {
  const run = new SampleRequests();
  run.send('POST /shows', 201);
  for (const [phase, value, name] of steps) {
    run.phase = phase;
    run.evaluate(value as InvariantEvaluation, name);
  }
  return run;
}

const holds = { outcome: 'holds' };
const error = { outcome: 'error', error: 'connection refused' };

describe('the verdict', () => {
  test('a pass needs a final evaluation that holds, and counts the checks', () => {
    const late = { withinMs: 5000, afterMs: 300 };
    const run = evaluated(
      ['ready', holds],
      ['load', error],
      ['final', { outcome: 'not-yet', count: 2, withinMs: 5000 }, 'charged'],
      ['final', { ...holds, ...late }, 'charged'],
      ['final', holds],
    );
    expect(checkEvents(invariants(), run.events)).toMatchObject({
      verdict: { kind: 'pass' },
      details: {
        invariants: [
          { name: soldTwice, verdict: 'pass', checks: 2, errors: 1 },
          { name: 'charged', verdict: 'pass', checks: 2, errors: 0, ...late },
        ],
      },
    });
  });

  test.each<[string, SampleRequests]>([
    ['no invariant was evaluated', evaluated()],
    [`"${soldTwice}" was not checked after recovery`, evaluated(['ready', holds], ['load', holds])],
    ['"other" was not checked after recovery', evaluated(['ready', holds, 'other'], ['final', holds])],
    ['could not be evaluated: connection refused', evaluated(['final', holds], ['final', error])],
    ['before its deadline', evaluated(['final', { outcome: 'not-yet' }])],
    ['index 2 has the value null', evaluated(['load', null], ['final', holds])],
    ['has the value {"outcome":"violatd"}', evaluated(['load', { outcome: 'violatd' }], ['final', holds])],
    ['has offending rows, but the outcome "holds"', evaluated(['final', { ...holds, rows: [1] }])],
    ['has "x" as "rows"', evaluated(['load', { outcome: 'violated', rows: 'x' }], ['final', holds])],
    ['unknown field "row"', evaluated(['final', { ...holds, row: [1] }])],
  ])('undecided: %s', (why, run) => {
    expect(verdictOf(run)).toEqual({ kind: 'undecided', why: expect.stringContaining(why) });
  });

  test('the first violation counts, even if the invariant holds later', () => {
    const run = evaluated(
      ['load', error, 'other'],
      ['load', { outcome: 'violated', rows: [{ seat: 7 }], count: 4 }],
      ['load', { outcome: 'violated' }, 'other'],
      ['final', holds],
    );
    expect(verdictOf(run)).toMatchObject({ why: `invariant "${soldTwice}" was violated: {"seat":7} and 3 more` });
  });

  test('a missed deadline is named', () => {
    const run = evaluated(['final', { outcome: 'violated', rows: [5], withinMs: 10_000 }, 'charged']);
    expect(verdictOf(run)).toMatchObject({ why: 'invariant "charged" did not hold within 10 s after recovery: 5' });
  });

  test('evaluations are read without a warning, and are not operations', () => {
    const read = readHistory(evaluated(['ready', holds], ['final', holds]).text, { format: 'jsonl' });
    expect(read).toMatchObject({ warnings: [], history: { length: 1, named: [{ f: soldTwice }, { f: soldTwice }] } });
  });
});

describe('the cited requests', () => {
  /** Requests with small numbers in every place. */
  function busy(): SampleRequests {
    const run = new SampleRequests();
    for (let n = 1; n <= 9; n++) {
      run.send('POST /shows', 201, { id: n }, { body: { seats: 9 } });
      run.send(`POST /shows/${n}/seats/1`, 201, { id: 20 + n });
    }
    return run.evaluate({ outcome: 'holds' });
  }
  const cited = (run: SampleRequests) => (verdictOf(run) as { operations?: readonly number[] }).operations;

  test('match every column, and leave out refusals, reads and later requests', () => {
    const run = busy();
    const first = run.send('POST /shows/3/seats/7', 201, { id: 40 });
    run.evaluate({ outcome: 'holds' });
    run.send('POST /shows/7/seats/3', 201, { id: 41 });
    run.send('POST /shows/4/seats/7', 201, { id: 42 });
    run.send('POST /shows/3/seats/2', 201, { id: 7 });
    run.send('POST /shows/3/seats/7', 409, { error: 'taken' });
    run.send('GET /shows/3/seats/7', 200, { show: 3, seat: 7 });
    const second = run.send('POST /shows/3/seats/7', 'timeout');
    run.violate([{ show: '3', seat: 7 }]).send('POST /shows/3/seats/7', 201);
    expect(cited(run)).toEqual([first, second]);
  });

  test('an id belongs to the table of the query', () => {
    const run = busy();
    const booked = run.send('POST /shows/2/seats/2', 201, { id: 5 });
    const cancelled = run.send('DELETE /bookings/5', 500);
    run.send('POST /shows/5/seats/5', 201, { id: 6 });
    expect(cited(run.violate([{ id: 5 }], 'select id from bookings'))).toEqual([booked, cancelled]);
  });

  test('a retry comes with its original, which has no response to match', () => {
    const run = busy();
    const order = { headers: { 'Idempotency-Key': 'a' } };
    const original = run.send('POST /orders', 'reset', {}, order);
    run.send('POST /orders', 'reset', {}, { headers: { 'Idempotency-Key': 'b' } });
    const retry = 1;
    const repeated = run.send('POST /orders', 201, { id: 4 }, { ...order, retry });
    expect(cited(run.violate([4], 'calls.payments.body.order'))).toEqual([original, repeated]);
  });

  test('many timeouts do not displace an earlier success', () => {
    const run = busy();
    const sold = run.send('POST /shows/3/seats/7', 201);
    run.evaluate({ outcome: 'holds' });
    const lost = Array.from({ length: 9 }, () => run.send('POST /shows/3/seats/7', 'timeout'));
    expect(cited(run.violate([{ show: 3, seat: 7 }]))).toEqual([sold, ...lost.slice(-4)]);
  });

  test('a refusal is cited if no other request can explain the change', () => {
    const run = busy();
    const sold = run.send('POST /shows/3/seats/7', 201);
    run.evaluate({ outcome: 'holds' });
    const refused = run.send('POST /shows/3/seats/7', 409);
    expect(cited(run.violate([{ show: 3, seat: 7 }]))).toEqual([sold, refused]);
  });

  test.each<[string, Value, (run: SampleRequests) => number]>([
    ['a query', { user_name: 'a b' }, (run) => run.send('POST /login?userName=a+b&x=%', 200)],
    ['a form', { email: 'a@b' }, (run) => run.send('POST /users', 200, {}, { text: 'x=1&email=a%40b' })],
    ['shortened JSON', { order_id: 3 }, (run) => run.send('POST /buy', 200, '{"orderId":3,"items":[{"na…')],
    ['a Redis key', 'cart:3', (run) => run.send('PUT /carts/3', 200)],
    ['a header', { ref: 'f81d4fae-7dec' }, (run) => run.send('POST /a', 200, {}, { headers: { K: 'f81d4fae-7dec' } })],
    [
      'the exchanges of a function',
      { cart: 3 },
      (run) => run.call({}, { type: 'ok', result: { exchanges: [{ method: 'PUT', path: '/carts/3', status: 200 }] } }),
    ],
    ['the error of a function', { cart: 3 }, (run) => run.call({}, { type: 'info', error: 'PUT /carts/3: HTTP 503' })],
  ])('a value is found in %s', (_, row, send) => {
    const run = busy();
    const sent = send(run);
    run.send('POST /other', 201);
    expect(cited(run.violate([row], 'query'))).toEqual([sent]);
  });

  test.each<[Value[]]>([[[]], [[{ count: 2 }]], [[{ seat: 99 }]]])('the last writes stand in for %j', (rows) => {
    const run = busy();
    const last = Array.from({ length: 5 }, () => run.send('POST /other', 201));
    run.send('GET /other', 200);
    expect(cited(run.violate(rows))).toEqual(last);
  });
});
