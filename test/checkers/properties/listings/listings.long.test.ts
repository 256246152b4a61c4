import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../../../../checkers/history/operation.ts';
import { listings } from '../../../../checkers/index.ts';
import { randomFrom } from '../../../../harness/support/random.ts';
import { checkEvents, kindsOf } from '../check-helpers.ts';

type Store = { defect?: string; order?: string; snapshot?: string; hasValues?: boolean };
type Call = { f: string; key?: string; value?: Value };
type Client = { process: number; call?: Call | undefined; response?: object | undefined; isLost?: boolean };

/** A store that executes each request at one moment between its invocation and its response. */
function simulate(seed: number, { defect, order = 'ascending', snapshot = 'none', hasValues = true }: Store) {
  const random = randomFrom(seed, 'listings');
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)] as Item;
  const keys = ['a', 'aa', 'b', 'c', 'd', 'e', 'f', 'g'];
  const events: HistoryEvent[] = [];
  const data = new Map<string, number>();
  const versions = [new Map(data)];
  const clients: Client[] = [0, 1, 2, 3].map((process) => ({ process }));
  let written = 0;

  function page({
    from,
    to,
    limit,
    cursor,
  }: {
    from: string;
    to: string;
    limit: number;
    cursor: null | { last: string; count: number; version: number };
  }) {
    const latest = Math.max(0, versions.length - (defect === 'lags' ? 12 : 1));
    const version = snapshot === 'scan' && defect !== 'no snapshot' ? (cursor?.version ?? latest) : latest;
    const state = versions[version] as Map<string, number>;
    const sorted = [...state.keys()]
      .filter((key) => key >= from && (key < to || (defect === 'inclusive' && key === to)))
      .sort();
    const ordered = (order === 'ascending') === (defect !== 'reversed') ? sorted : sorted.toReversed();
    const isAhead = (key: string, last: string) =>
      (ordered === sorted ? key > last : key < last) || (defect === 'repeats' && key === last);
    const rest =
      defect === 'offset'
        ? ordered.slice(cursor?.count)
        : ordered.filter((key) => !cursor || isAhead(key, cursor.last));
    const shown = rest.slice(0, limit);
    const next = { last: shown.at(-1), count: (cursor?.count ?? 0) + limit, version };
    return {
      value: shown.map((key) => (hasValues ? [key, state.get(key)] : [key])),
      result: { cursor: rest.length > limit ? next : null },
    };
  }

  function execute({ f, key = '', value }: Call) {
    if (f === 'scan-range') return page(value as never);
    if (f === 'write') data.set(key, Number(value));
    else if (defect !== 'ignores deletes') data.delete(key);
    versions.push(new Map(data));
    return {};
  }

  function drawCall(process: number): Call {
    if (process % 4 > 1)
      return random() < 0.3 ? { f: 'delete', key: pick(keys) } : { f: 'write', key: pick(keys), value: ++written };
    const bounds = { from: pick(['a', 'aa', 'b']), to: pick(['f', 'g', 'h']) };
    return {
      f: 'scan-range',
      value: { scan: process, ...bounds, limit: pick([2, 3, 9]), cursor: null, order, snapshot },
    };
  }

  const record = ({ process, call }: Client, type: string, more = {}) =>
    events.push({ index: events.length, process, type, ...call, ...more } as HistoryEvent);

  for (let step = 0; step < 900; step++) {
    const client = pick(clients);
    if (client.call === undefined) {
      client.call = drawCall(client.process);
      record(client, 'invoke');
    } else if (client.response === undefined) {
      client.isLost = random() < 0.02;
      client.response = client.isLost && random() < 0.5 ? {} : execute(client.call);
    } else {
      record(client, client.isLost ? 'info' : 'ok', client.isLost ? {} : client.response);
      const cursor = (client.response as { result?: { cursor: Value } }).result?.cursor ?? null;
      const continued = { ...client.call, value: { ...(client.call.value as object), cursor } };
      Object.assign(client, { call: undefined, response: undefined });
      if (client.isLost) client.process += clients.length;
      else if (cursor !== null) record(Object.assign(client, { call: continued }), 'invoke');
    }
  }
  return checkEvents(listings(), events);
}

const seeds = Array.from({ length: 20 }, (_, seed) => seed);

describe.each(['ascending', 'descending', 'any'])('in the order %s', (order) => {
  test.each(['none', 'page', 'scan'])('a correct store with the snapshot %s passes', (snapshot) => {
    for (const seed of seeds)
      expect(simulate(seed, { order, snapshot, hasValues: seed % 3 > 0 }).verdict, `seed ${seed}`).toEqual({
        kind: 'pass',
      });
  });
});

test.each([
  [{ defect: 'offset' }, 'missing'],
  [{ defect: 'offset', order: 'any' }, 'missing'],
  [{ defect: 'offset', order: 'descending', hasValues: false }, 'missing'],
  [{ defect: 'repeats' }, 'repeated'],
  [{ defect: 'repeats', order: 'any' }, 'repeated'],
  [{ defect: 'reversed' }, 'unordered'],
  [{ defect: 'inclusive' }, 'outside'],
  [{ defect: 'ignores deletes', hasValues: false }, 'deleted'],
  [{ defect: 'lags' }, 'stale'],
  [{ defect: 'no snapshot', snapshot: 'scan' }, 'torn'],
])('%o is reported as %s', (store, kind) => {
  expect(seeds.flatMap((seed) => kindsOf(simulate(seed, store)))).toContain(kind);
});

test('each kind that is counted has an example that names its key', () => {
  for (const seed of seeds) {
    const { details } = simulate(seed, { defect: 'lags' });
    const { violations = {}, examples = [] } = details as {
      violations?: object;
      examples?: { kind: string; fields: object }[];
    };
    for (const kind of Object.keys(violations))
      expect(examples.find((one) => one.kind === kind)?.fields, `seed ${seed}: ${kind}`).toHaveProperty('name');
  }
});

/** Whether some order of the changes and the page explains the page. A change without a response may be left out. */
function isExplained(
  calls: readonly { from: number; until: number; value: number | null }[],
  state: number | null = null,
): boolean {
  const [page] = calls;
  return calls.some((call) => {
    if (page === undefined || calls.some((other) => other.until < call.from)) return false;
    return call === page
      ? state === page.value
      : isExplained(
          calls.filter((other) => other !== call),
          call.value,
        );
  });
}

test('a page of one key is a violation exactly if no order of the changes explains it', () => {
  const call = fc.record({
    start: fc.nat(30),
    length: fc.nat(8),
    value: fc.constantFrom(null, 1, 2, 3),
    isUnknown: fc.boolean(),
  });
  fc.assert(
    fc.property(fc.array(call, { minLength: 1, maxLength: 6, size: 'max' }), (drawn) => {
      const calls = drawn.map(({ start, length, value, isUnknown }, process) => ({
        process,
        value,
        from: 20 * start + process,
        until: isUnknown && process > 3 ? Infinity : 20 * (start + length) + 10 + process,
      }));
      const events = calls
        .flatMap(({ process, value, from, until }) => {
          const change = value === null ? { f: 'delete', key: 'k' } : { f: 'write', key: 'k', value };
          const scan = { f: 'scan-prefix', value: { prefix: 'k', cursor: null } };
          const page = { ...scan, value: value === null ? [] : [['k', value]], result: { cursor: null } };
          return [
            { time: from, process, type: 'invoke', ...(process === 0 ? scan : change) },
            { time: until, process, type: 'ok', ...(process === 0 ? page : change) },
          ];
        })
        .filter(({ time }) => time !== Infinity)
        .sort((a, b) => a.time - b.time)
        .map((event, index) => ({ ...event, index }) as HistoryEvent);
      expect(checkEvents(listings(), events).verdict.kind === 'violation').toBe(!isExplained(calls));
    }),
    { numRuns: 2000 },
  );
});

test('a page that does not continue from the cursor of its scan prevents a pass', () => {
  const value = { prefix: 'k', cursor: 'k1' };
  const events: HistoryEvent[] = [
    { index: 0, time: 0, process: 0, type: 'invoke', f: 'scan-prefix', value },
    { index: 1, time: 1, process: 0, type: 'ok', f: 'scan-prefix', value: [], result: { cursor: null } },
  ];
  expect(checkEvents(listings(), events).verdict).toMatchObject({
    kind: 'undecided',
    why: expect.stringContaining('cursor'),
  });
});

test.each([
  [{ version: 'e1' }, 'violation'],
  [{ error: 'full' }, 'undecided'],
])('an empty page after a write with the result %o is %s', (result, kind) => {
  const write = { process: 0, f: 'write', key: 'k', value: 1 };
  const scan = { process: 0, f: 'scan-prefix', value: { prefix: 'k', cursor: null } };
  const events = [
    { ...write, type: 'invoke' },
    { ...write, type: 'ok', result },
    { ...scan, type: 'invoke' },
    { ...scan, type: 'ok', value: [], result: { cursor: null } },
  ].map((event, index) => ({ ...event, index, time: index }) as HistoryEvent);
  expect(checkEvents(listings(), events).verdict.kind).toBe(kind);
});
