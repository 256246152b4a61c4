import { expect, test } from 'vitest';
import {
  finishedOf,
  isInPart,
  joinParts,
  keyOfShapes,
  type Part,
} from '../../../../../../harness/extensions/web-apps/race/derive/choose/parts.ts';
import { undecidedRace } from '../../../../../../harness/extensions/web-apps/race/run-races.ts';
import type {
  DerivedRace,
  RaceFinding,
  RaceSettings,
  RaceVerdict,
} from '../../../../../../harness/store/race-record.ts';

const settings = { strict: false, preemptions: 1 } as RaceSettings;
const keys = Array.from({ length: 20 }, (_, at) => keyOfShapes([`shape ${at}`]));
const partsOf = (of: number): Part[] => Array.from({ length: of }, (_, at) => ({ index: at + 1, of }));
const [first, second] = partsOf(2) as [Part, Part];
const route = 'POST /pay';

function summaryOf(
  part: Part,
  recorded = keys,
  state: DerivedRace['state'] = 'decided',
  doubts: string[] = [],
): RaceVerdict {
  const races = recorded.map(
    (key): DerivedRace => ({ key, routes: [route], state: isInPart(key, part) ? state : 'open' }),
  );
  const routes = [{ route, requests: 1, explored: 0, unexplored: 0, findings: [] }];
  return { ...undecidedRace('recording', ''), routes, derived: { races, doubts, remarks: [] } };
}

const joined = (...results: RaceVerdict[]): RaceVerdict => joinParts(results, settings).at(-1)!;

test.each([1, 2, 3, 7, 50])('%i parts have each race once', (of) => {
  for (const key of keys) expect(partsOf(of).filter((part) => isInPart(key, part))).toHaveLength(1);
  expect(joined(...partsOf(of).map((part) => summaryOf(part)))).toMatchObject({
    verdict: 'pass',
    why: 'no finding in 20 races on 1 of 1 route, with up to 1 preemption',
  });
});

test('a race that one recording lacks is undecided exactly if it belongs to that job', () => {
  for (const key of keys) {
    const { verdict, why } = joined(
      summaryOf(first),
      summaryOf(
        second,
        keys.filter((one) => one !== key),
      ),
    );
    expect(verdict).toBe(isInPart(key, second) ? 'undecided' : 'pass');
    expect(why.includes('the recordings differ')).toBe(verdict === 'undecided');
  }
});

test('an empty shard passes, but neither a doubt, a failed job nor a recording without races does', () => {
  const empty = summaryOf(
    first,
    keys.filter((key) => isInPart(key, second)),
  );
  expect(joinParts([empty], settings, first)).toMatchObject([{ verdict: 'pass' }]);
  expect(joined(summaryOf(first), summaryOf(second, keys, 'decided', ['tests failed'])).verdict).toBe('undecided');
  expect(joined(summaryOf(first), summaryOf(second), undecidedRace('shards', 'missing')).verdict).toBe('undecided');
  expect(joined(summaryOf(first, keys, 'skipped'), summaryOf(second, keys, 'skipped')).verdict).toBe('undecided');
});

test('a cause that two jobs found is reported once, and another cause gets its own name', () => {
  const found = ['lost update', 'lost update', 'write skew'].map((title) => ({
    ...undecidedRace('post-pay', title),
    findings: [{ title, isAccepted: false, lines: [] as RaceFinding['lines'] } as RaceFinding],
    raced: [route],
  }));
  expect(joinParts([...found, summaryOf(first)], settings)).toMatchObject([
    { race: 'post-pay', why: 'lost update' },
    { race: 'post-pay-2', why: 'write skew' },
    { verdict: 'violation', routes: [{ findings: ['post-pay', 'post-pay-2'] }] },
  ]);
});

test('only the decided races of an interrupted recording are finished', () => {
  const { results, keys: finished } = finishedOf([summaryOf(first), summaryOf(second, keys, 'undecided', ['stopped'])]);
  expect(finished).toEqual(keys.filter((key) => isInPart(key, first)));
  expect(joined(...results).verdict).toBe('undecided');
  expect(joined(...results, summaryOf({ index: 1, of: 1, finished })).verdict).toBe('pass');
});
