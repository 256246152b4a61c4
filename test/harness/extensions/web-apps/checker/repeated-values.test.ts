import { expect, test } from 'vitest';
import type { Data, Outcome } from '../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { ok, outcome, row, specificationOf } from './outcomes.ts';

const responding = (bodies: readonly Data[]): Outcome =>
  outcome(
    0,
    [row({ sold: bodies.length }, { sold: 0 })],
    bodies.map((body) => ({ ...ok(body), request: 'POST /', writes: ['db/t'] })),
  );

/** `bodyOf` gives the response of a request that has this place in a serial order. */
type Handler = (place: number, request: number, run: number) => Data;

function isLegal(bodyOf: Handler, found: readonly Data[], ignore: string[] = []): boolean {
  const orders = found.length === 2 ? ['01', '10'] : ['012', '021', '102', '120', '201', '210'];
  const serial = orders.map((order, at) => [
    order,
    (run: number) => responding(found.map((_, request) => bodyOf(order.indexOf(`${request}`), request, 2 * at + run))),
  ]);
  return specificationOf(Object.fromEntries(serial), ignore, true).judge(responding(found)).isLegal;
}

const tickets = (...numbers: number[]): Data[] => numbers.map((ticket) => ({ ticket }));
const ticket: Handler = (place) => ({ ticket: place + 1 });
const voucher: Handler = (place, _, run) => ({ voucher: `f3a${run}c${place}` });

test.each<[string, Handler, Data[]]>([
  ['the first number', ticket, tickets(1, 1)],
  ['the last number', ticket, tickets(2, 2)],
  ['a number among three', ticket, tickets(1, 1, 2)],
  ['a number in a list', (place) => [place + 1], [[1], [1]]],
  ['a number in a text', (place, request) => `seat ${place} for ${'ab'[request]}`, ['seat 0 for a', 'seat 0 for b']],
  ['a generated value', voucher, [{ voucher: 'f3a9c7' }, { voucher: 'f3a9c7' }]],
])('a lenient race must not hand out %s twice', (_, bodyOf, found) => {
  expect(isLegal(bodyOf, found)).toBe(false);
});

test.each<[string, Handler, Data[]]>([
  ['the numbers of another order', ticket, tickets(2, 1)],
  ['two generated values', voucher, [{ voucher: 'f3a9c7' }, { voucher: 'f3a9c8' }]],
  ['a response that is the same in every order', () => ({ ticket: 1 }), tickets(1, 1)],
  ["the other request's title", (_, request) => ({ title: 'ab'[request]! }), [{ title: 'b' }, { title: 'b' }]],
  [
    "a list with the other request's item",
    (place, request) => (place === 0 ? [request] : [0, 1]),
    [
      [0, 1],
      [0, 1],
    ],
  ],
])('a lenient race may respond with %s', (_, bodyOf, found) => {
  expect(isLegal(bodyOf, found)).toBe(true);
});

test('an ignored field may repeat', () => {
  expect(isLegal(ticket, tickets(2, 2), ['response.ticket'])).toBe(true);
});
