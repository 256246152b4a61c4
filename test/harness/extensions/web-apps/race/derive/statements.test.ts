import { expect, test } from 'vitest';
import {
  canInteract,
  routineOf,
  statementsOf,
} from '../../../../../../harness/extensions/web-apps/race/derive/replay/statements.ts';
import { progressLine } from '../../../../../../harness/extensions/web-apps/race/derive/report/progress-line.ts';
import { likeliestOrder } from '../../../../../../harness/extensions/web-apps/race/search/first-orders.ts';
import { stepsOf } from '../sql-steps.ts';

const request = (route: string, ...texts: string[]) => ({ route, statements: statementsOf(stepsOf(texts)) });
const fiveRoutes = (age: (at: number) => number) =>
  [1, 2, 3, 4, 5].map((at) =>
    request(
      `${at}`,
      'select * from users where id = 1',
      `update users set age = ${age(at)}, born = '2026-01-01 10:00:0${at}' where id = 1`,
    ),
  );

test('the time of the last use connects no requests, except with one that changes its row otherwise', () => {
  const script = fiveRoutes(() => 7);
  const routine = routineOf(script);
  expect(routine.touches).toEqual(['update users set age = ?, born = ? where id = ?']);
  expect(canInteract(script[0]!, script[1]!, routine)).toBe(false);
  expect(canInteract(script[0]!, request('revoke', 'delete from users where id = 1'), routine)).toBe(true);
});

test('an update that also stores changing data is no routine, however many routes send it', () => {
  const script = fiveRoutes((at) => at);
  expect(canInteract(script[0]!, script[1]!, routineOf(script))).toBe(true);
});

test('requests are paired by their columns, because they may choose other rows in another state', () => {
  const write = request('write', 'update users set age = 1 where id = 1');
  const meets = (text: string) => canInteract(write, request('read', text), routineOf([]));
  expect(meets('select age from users where id = 2')).toBe(true);
  expect(meets('select name from users where id = 1')).toBe(false);
});

test('the likeliest order switches after the last check of the write', () => {
  const steps = stepsOf([
    'select age from users',
    'select * from users',
    'select name from users',
    'update users set age = 1',
  ]);
  const events = steps.map(({ footprint }) => ({ request: 0, enabled: [0], footprint }));
  expect(likeliestOrder({ events, sharesConnection: false })!.requests).toEqual([0, 0, 1]);
  expect(likeliestOrder({ events: events.slice(2), sharesConnection: false })).toBeUndefined();
});

test('the progress line says if the races will not fit into the time limit', () => {
  const progress = { done: 25, total: 100, findings: 1, durationsMs: [1000, 2000, 9000] };
  expect(progressLine({ ...progress, untilLimitMs: 600_000 })).toBe(
    '[#####---------------] 25 of 100 races, 1 finding, about 5 min left',
  );
  expect(progressLine({ ...progress, untilLimitMs: 42_000 })).toMatch(/, but the time limit is in 45 s$/);
});
