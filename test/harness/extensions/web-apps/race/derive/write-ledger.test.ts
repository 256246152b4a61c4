import { expect, test } from 'vitest';
import { joinParts } from '../../../../../../harness/extensions/web-apps/race/derive/choose/parts.ts';
import { Summary } from '../../../../../../harness/extensions/web-apps/race/derive/report/summary.ts';
import type { WriteLedger } from '../../../../../../harness/extensions/web-apps/race/derive/report/write-ledger.ts';
import type { RaceSettings } from '../../../../../../harness/store/race-record.ts';

const settings = { strict: false, preemptions: 1 } as RaceSettings;

/** Two routes, each with a decided race that executed one write. */
function audit(record: (writes: WriteLedger) => void, ignore: string[] = []) {
  const summary = new Summary({ ignore, accept: [] }, settings, { excerpt: (text: string) => text });
  for (const [key, route, write] of [
    ['0a', 'POST /orders', 'insert orders'],
    ['0b', 'POST /spend', 'update cards.balance'],
  ] as const) {
    summary.races.set(key, { key, routes: [route, route], state: 'decided' });
    summary.coverage.addRace([route, route]);
    summary.writes.addRequest(route, 200, [write]);
    summary.writes.addRaced(route, [write]);
  }
  record(summary.writes);
  summary.accountForWrites();
  return summary.result([]);
}

test.each<[string, (writes: WriteLedger) => void, string]>([
  [
    'a write on another branch',
    (writes) => writes.addRequest('POST /orders', 409, ['insert declines']),
    'POST /orders: no race executed its insert declines',
  ],
  [
    'another column of a raced table',
    (writes) => writes.addRequest('POST /spend', 200, ['update cards.likes']),
    'POST /spend: no race executed its update cards.likes',
  ],
  [
    'a write that only another route raced',
    (writes) => writes.addRequest('POST /spend', 200, ['insert orders']),
    'POST /spend: no race executed its insert orders',
  ],
  [
    'a write that no replay had, although a pair happened to execute it',
    (writes) => {
      writes.addSeen('insert credits');
      writes.addRaced('POST /orders', ['insert credits']);
    },
    "the application's insert credits",
  ],
  [
    'a write of an unknown sender',
    (writes) => writes.addSeen('insert credits'),
    "no race executed the application's insert credits",
  ],
  [
    'a write that the replay gave to a failed request, and the recording to another one',
    (writes) => {
      writes.addSeen('insert credits', 'POST /orders');
      writes.addRequest('GET /missing', 404, ['insert credits']);
    },
    'POST /orders: no race executed its insert credits',
  ],
])('%s rules out a pass, also after a merge', (_, record, why) => {
  const result = audit(record);
  for (const one of [result, ...joinParts([result], settings)])
    expect(one).toMatchObject({ verdict: 'undecided', why: expect.stringContaining(why) });
});

test('a route with a write that was not raced is not explored, and its races stay open for a resumed audit', () => {
  const { routes, derived } = audit((writes) => writes.addRequest('POST /orders', 201, ['insert credits']));
  expect(routes).toMatchObject([
    { route: 'POST /spend', explored: 1 },
    { route: 'POST /orders', explored: 0, unexplored: 1, why: 'no race executed its insert credits' },
  ]);
  expect(derived!.races.map(({ state }) => state)).toEqual(['undecided', 'decided']);
});

test.each<[string, (writes: WriteLedger) => void, string[]]>([
  ['a write that another route sends', (writes) => writes.addSeen('insert orders', 'POST /spend'), []],
  ['an update whose columns are unknown', (writes) => writes.addRequest('POST /spend', 200, ['update cards']), []],
  [
    'background work',
    (writes) => writes.addBackground('delete sessions'),
    ['not explored: background work outside any request, delete sessions'],
  ],
  [
    'the write of a request that cannot be raced',
    (writes) => writes.addRequest('POST /spend', 401, ['insert attempts']),
    ['not explored: insert attempts, which POST /spend sent only when it failed'],
  ],
])('%s allows a pass', (_, record, notes) => {
  expect(audit(record)).toMatchObject({ verdict: 'pass', notes });
});

test.each([
  ['users', 'update users.last_seen'],
  ['*.last_seen', 'update users.last_seen'],
  ['hits:*', 'INCR hits:*'],
])('the pattern %s excuses %s', (pattern, write) => {
  expect(audit((writes) => writes.addSeen(write), [pattern])).toMatchObject({
    verdict: 'pass',
    notes: [`not compared: ${pattern}`],
  });
});
