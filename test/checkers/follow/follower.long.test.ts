import { describe, expect, test } from 'vitest';
import type { Checker } from '../../../checkers/checker.ts';
import { Follower } from '../../../checkers/follow/follower.ts';
import type { LooseEvent } from '../../../checkers/history/event.ts';
import type { HistoryEvent, Value } from '../../../checkers/history/operation.ts';
import { linearizable } from '../../../checkers/linearizability/checker.ts';
import { isolated } from '../../../checkers/transactions/checker.ts';
import { generate } from '../../bench/checkers/generator.ts';
import { generated } from '../linearizability/generated.ts';
import { objects } from '../linearizability/objects.ts';
import { Random } from '../linearizability/random.ts';
import { events } from '../linearizability/recording.ts';
import { databases, eventsOf, run } from '../transactions/databases.ts';
import { ample, checkWhole, cutsOf, grown, staggered, textOf, withInfos } from './growing.ts';

const histories = Number(process.env.FAULTLINE_SWEEP ?? 15);

/**
 * Follows histories that grow in random chunks. A legal history must never be reported as a violation, and an illegal
 * one must be eventually. Returns the number of histories of each kind, and the number with evicted keys.
 */
function followed(checker: Checker, historyOf: (seed: number, random: Random) => readonly HistoryEvent[]) {
  const count = { pass: 0, violation: 0, undecided: 0, forgetful: 0 };
  for (let seed = 1; seed <= histories; seed++) {
    const random = new Random(seed);
    const whole = historyOf(seed, random);
    const text = textOf(whole);
    const { verdict, evictedKeys, isVerdictComplete } = grown([checker], text, cutsOf(text, random, 15));
    const expected = checkWhole([checker], whole);
    // If evicted keys could change the verdict, the whole file is checked at the end.
    const finalVerdict = verdict.kind === 'violation' || isVerdictComplete || evictedKeys === 0 ? verdict : expected;
    expect(finalVerdict.kind, `seed ${seed}: ${JSON.stringify(verdict)}\n${text}`).toBe(expected.kind);
    count[expected.kind]++;
    if (evictedKeys > 0) count.forgetful++;
  }
  return count;
}

describe('a growing history is eventually reported as a violation if and only if the complete history is one', () => {
  test.each(objects)('$model, keys that come and go', (object) => {
    const checker = linearizable(object.model, { vacuous: 'pass' });
    const count = followed(checker, (seed, random) => {
      const parts = Array.from({ length: 10 }, (_, at) => events(generated(object, seed * 100 + at, 7)));
      const legal = parts.filter((part) => checkWhole([checker], part).kind === 'pass');
      return staggered(seed % 3 === 0 ? parts : legal, random);
    });
    expect(count.pass).toBeGreaterThan(histories / 3);
    expect(count.violation).toBeGreaterThan(histories / 6);
    expect(count.forgetful).toBeGreaterThan(histories / 3);
  });

  for (const [database, { has }] of Object.entries(databases)) {
    test.each(['list-append', 'rw-register'] as const)(
      `%s, ${database}, at ${has} and at the strictest level`,
      (model) => {
        const program = (at: number, random: Random) => ({
          fate: random.pick(['ok', 'ok', 'ok', 'ok', 'abort', 'lost-answer', 'lost-request'] as const),
          steps: Array.from({ length: 1 + random.below(3) }, () => ({
            isWrite: random.chance(0.5),
            key: `k${Math.floor(at / 12) + random.below(2)}`,
          })),
        });
        const historyOf = (_: number, random: Random) => {
          const programs = Array.from({ length: 60 }, (_, at) => program(at, random));
          const schedule = Array.from({ length: 300 }, () => random.below(3));
          return withInfos(eventsOf(run(database, programs, schedule, model === 'list-append')), random);
        };
        expect(followed(isolated(model, has), historyOf)).toMatchObject({ violation: 0 });
        if (has !== 'strict-serializable') expect(followed(isolated(model), historyOf).violation).toBeGreaterThan(0);
      },
    );
  }
});

test('with short-lived keys, the amount reread does not grow with the history', () => {
  const lines: string[] = [];
  const load = {
    name: '',
    object: 'cell',
    model: 'kv',
    operations: 12_000,
    processes: 5,
    keys: 3,
    rotate: 60,
  } as const;
  generate({ ...load, unknown: 0.001 }, 1, (event) => lines.push(textOf([event])));
  const bytes = Buffer.from(lines.join(''));
  const follower = new Follower([linearizable('kv')]);
  const readAgain: number[] = [];
  for (let length = 0; length < bytes.length; length += 20_000) {
    const reading = follower.read();
    readAgain.push(length - follower.from);
    reading.push(bytes.subarray(follower.from, length));
    expect(follower.check(reading, ample).kind).not.toBe('violation');
  }
  expect(Math.max(...readAgain)).toBeLessThan(bytes.length / 5);
  expect(follower.evictedKeys).toBeGreaterThan(150);
});

describe('no violation is reported while earlier events may be missing', () => {
  const checker = linearizable('register', { vacuous: 'pass' });
  /** Mostly legal histories in which every operation completed. */
  const answered = (seed: number) =>
    events(generated(objects[0]!, seed, 7).filter(({ outcome }) => outcome !== 'unknown'));

  test.each([
    ['an event late', (whole: readonly HistoryEvent[], random: Random) => late(whole, random)],
    ['both events of a call when it is over', (whole: readonly HistoryEvent[]) => whenOver(whole)],
  ])('in a file that is written with %s', (_, written) => {
    const count = { pass: 0, violation: 0, undecided: 0 };
    for (let seed = 1; seed <= 10 * histories; seed++) {
      const random = new Random(seed);
      const lines = written(answered(seed), random);
      const text = textOf(lines);
      const { verdict } = grown([checker], text, cutsOf(text, random, 5));
      const expected = checkWhole([checker], lines).kind;
      if (expected === 'pass') expect(verdict.kind, `seed ${seed}\n${text}`).not.toBe('violation');
      count[expected]++;
    }
    expect(count.pass).toBeGreaterThan(histories);
  });

  const late = (whole: readonly HistoryEvent[], random: Random): HistoryEvent[] => {
    const places = whole.map(({ index }) => index + 4 * random.fraction());
    return whole.toSorted((a, b) => places[a.index]! - places[b.index]!);
  };

  const whenOver = (whole: readonly HistoryEvent[]): Omit<HistoryEvent, 'index'>[] =>
    whole
      .filter(({ type }) => type !== 'invoke')
      .flatMap((end) => [whole.find(({ process }) => process === end.process)!, end])
      .map(({ index: _, ...event }) => event);

  test('at a level that allows reading a later write', () => {
    const txn = (process: number, asked: Value, seen: Value): LooseEvent[] => [
      { process, type: 'invoke', f: 'txn', value: [asked] },
      { process, type: 'ok', f: 'txn', value: [seen] },
    ];
    const reader = txn(0, ['r', 'x', null], ['r', 'x', [1]]);
    const text = textOf([...reader, ...txn(1, ['append', 'x', 1], ['append', 'x', 1])]);
    const cuts = [textOf(reader).length];
    expect(grown([isolated('list-append', 'serializable')], text, cuts).verdict.kind).toBe('pass');
    expect(grown([isolated('list-append')], text, cuts).verdict.kind).toBe('violation');
  });
});
