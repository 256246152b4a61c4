import { expect, test } from 'vitest';
import {
  candidatesOf,
  fallbackOf,
  maxPartners,
  postponing,
  withProbesFirst,
} from '../../../../../../harness/extensions/web-apps/race/derive/choose/candidates.ts';
import { setupsOf } from '../../../../../../harness/extensions/web-apps/race/derive/choose/setups.ts';
import type { SurveyedRequest } from '../../../../../../harness/extensions/web-apps/race/derive/replay/survey.ts';
import { Footprint } from '../../../../../../harness/extensions/web-apps/race/traffic/footprint.ts';

function request(
  route: string,
  reads: string[],
  writes: string[],
  { client = 'alice', row = '1', status = 200, ...more }: Record<string, unknown> = {},
) {
  return {
    route,
    status,
    kind: status === 200 ? 'ok' : 'failed',
    shape: `${route} ${status}`,
    written: new Set(writes),
    needs: [],
    cookiesFrom: [],
    entry: { method: 'POST', path: `/${route}/${row}`, client },
    footprint: Footprint.of('db', [{ reads, writes }]),
    writes: writes.length > 0,
    readsFirst: reads.some((table) => writes.includes(table)),
    values: new Map([...reads, ...writes].map((table) => [`db/${table}`, new Set([row])])),
    ...more,
  } as unknown as SurveyedRequest;
}

const script = [
  request('show', [], ['shows']),
  request('book', ['shows', 'seats'], ['seats'], { needs: [0] }),
  request('login', [], ['sessions'], { client: 'bob' }),
  request('book', ['seats'], [], { needs: [0], client: 'bob', cookiesFrom: [2], status: 409 }),
  request('list', ['seats'], []),
  request('about', ['pages'], []),
];

test('a write races with itself and with what conflicts, likeliest first', () => {
  expect(
    candidatesOf(script, false).all.map(({ requests, position, early }) => `${requests} at ${[position, ...early]}`),
  ).toEqual([
    '1,1 at 1',
    // The refused booking needs the login that came in between.
    '1,3 at 1,2',
    '0,0 at 0',
    '2,2 at 2',
    // The booking needs its show, so another show is created beside it.
    '0,1 at 1',
    '1,4 at 1',
  ]);
});

test.each([{ status: 409 }, { shape: 'no write' }])(
  'a repeated request also races for the last place, before %j',
  (refusal) => {
    const book = request('book', ['seats'], ['seats']);
    const { all } = candidatesOf([book, book, book, request('book', ['seats'], [], refusal)], false);
    expect(all.map(({ requests }) => `${requests}`)).toEqual(['0,0', '2,2']);
  },
);

test('a refusal that never succeeds does not hide a later one of the same shape', () => {
  const withdrawals = ['1', '2'].flatMap((row) => [
    request('withdraw', ['wallets'], ['wallets'], { row }),
    request('withdraw', ['wallets'], [], { row, client: 'bob', status: 409 }),
  ]);
  const first = candidatesOf(withdrawals, false).all.find(({ requests }) => `${requests}` === '0,1')!;
  const second = fallbackOf(withdrawals, first)!;
  expect(second).toMatchObject({ requests: [2, 3], position: 2 });
  expect(fallbackOf(withdrawals, second)).toBeUndefined();
});

test('the races of a slow request go last, in their order', () => {
  const queue = postponing(1, candidatesOf(script, false).all);
  expect(queue.map(({ requests }) => `${requests}`)).toEqual(['0,0', '2,2', '1,1', '1,3', '0,1', '1,4']);
});

test('with faults, each write is also tried alone', () => {
  const alone = candidatesOf(script, true).all.filter(({ requests }) => requests.length === 1);
  expect(alone.flatMap(({ requests }) => requests)).toEqual([0, 1, 2]);
});

test('a shape is tried once, with the requests that share a row', () => {
  const edits = Array.from({ length: 100 }, (_, at) =>
    request('edit', ['a'], ['a'], { row: String(at === 50 ? 49 : at), client: `c${at}` }),
  );
  expect(candidatesOf(edits, false).all.map(({ requests }) => requests)).toEqual([
    [0, 0],
    [49, 50],
  ]);
});

test('a statement that may write anything conflicts with every table', () => {
  const { all } = candidatesOf(
    [request('before', ['a'], []), request('call', [], ['*']), request('after', ['b'], [])],
    false,
  );
  expect(all.map(({ requests }) => `${requests}`)).toEqual(['1,1', '0,1', '1,2']);
});

test('the partners in a crowded table are limited, visibly', () => {
  const { all, crowded } = candidatesOf(
    Array.from({ length: 200 }, (_, at) => request(`r${at}`, [], ['log'])),
    false,
  );
  expect(all.length).toBeLessThanOrEqual(200 * (maxPartners + 1));
  expect(crowded).toEqual(['db/log']);
});

test('the setups of a finding grow from the responses that it uses to all earlier requests', () => {
  const longer = [...script, request('cancel', ['seats'], ['seats'], { needs: [0] })];
  expect(
    setupsOf(longer, [0, 1, 2, 3], [6, 6]).map((setup) => setup.map(({ path, status }) => status ?? path)),
  ).toEqual([['/show/1'], ['/show/1', '/book/1'], ['/show/1', '/book/1', '/login/1', 409]]);
});

test('every route is probed, in one walk, before any other race', () => {
  const queue = withProbesFirst(script, candidatesOf(script, false).all);
  expect(queue.slice(0, 4).map(({ requests, isProbe }) => `${requests} ${isProbe}`)).toEqual([
    '0,0 true',
    '1,1 true',
    '2,2 true',
    '1,3 false',
  ]);
});
