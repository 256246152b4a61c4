import { describe, expect, test } from 'vitest';
import { isGap, scorecardTable } from '../../../../../harness/extensions/simulation/scorecard/format.ts';
import {
  type MeasureOptions,
  measureBug,
  type TrialRunner,
} from '../../../../../harness/extensions/simulation/scorecard/measure.ts';
import { scorecardPage } from '../../../../../harness/extensions/simulation/scorecard/page.ts';
import { scoreOf, type Trial } from '../../../../../harness/extensions/simulation/scorecard/score.ts';
import type { Catch } from '../../../../../harness/extensions/simulation/seeds/catches.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';

const bug = systems['raft-kv']!.bugs[0]!;
const seen: Catch = { checker: 'set-full', evidence: 'history', why: '', atSeconds: 2, completed: 30, size: 2 };
const crash: Catch = { ...seen, checker: 'nodes stayed up', evidence: 'state', size: 0 };
const trial = (seed: number, ...catches: Catch[]): Trial => ({ seed, catches, wallSeconds: 1 });

describe('a score', () => {
  test('counts history evidence and reports white-box evidence separately', () => {
    const trials = [trial(1, crash), trial(2, crash, seen), trial(3)];
    expect(scoreOf(bug, trials, undefined)).toMatchObject({
      seeds: 3,
      caught: 1,
      whiteBoxOnly: 1,
      checker: 'set-full',
    });
    expect(scoreOf({ ...bug, shownBy: 'state' }, trials, undefined)).toMatchObject({ caught: 2, whiteBoxOnly: 0 });
  });

  test('takes medians over catching seeds, and the cost per catch over all seeds', () => {
    const at = (seconds: number): Catch => ({ ...seen, atSeconds: seconds });
    const score = scoreOf(bug, [trial(1, at(9)), trial(2), trial(3, at(1)), trial(4, at(4))], undefined);
    expect(score).toMatchObject({ virtualSeconds: 4, operations: 30, size: 2, wallSecondsPerCatch: 4 / 3 });
  });

  test('stops at the required number of catches and runs the correct build with the same seeds', async () => {
    const requests: { bugs: readonly string[]; maxSeeds: number }[] = [];
    const runTrials: TrialRunner = async (requestOf, { maxSeeds }) => {
      const { bugs } = requestOf(1);
      requests.push({ bugs, maxSeeds });
      return bugs.length === 0 ? [trial(1), trial(2, seen)] : [trial(1), trial(2, seen), trial(3, seen)];
    };
    const options: MeasureOptions = { system: 'raft-kv', environment: 'simulated', maxSeeds: 50, enough: 1, runTrials };
    expect(await measureBug(bug, options)).toMatchObject({ seeds: 2, caught: 1, falseAlarms: 1 });
    expect(requests).toEqual([
      { bugs: [bug.name], maxSeeds: 50 },
      { bugs: [], maxSeeds: 2 },
    ]);
  });
});

describe('a scorecard', () => {
  const caught = { ...scoreOf(bug, [trial(1, seen)], undefined), falseAlarms: 0 };
  const missed = { ...scoreOf(bug, [trial(1)], undefined), falseAlarms: 0 };

  test('treats a missed bug or a false alarm as a gap', () => {
    expect([caught, missed, { ...caught, falseAlarms: 1 }].map(isGap)).toEqual([false, true, true]);
    expect(scorecardTable([caught, missed])).toContain('1 of 2 planted bugs caught; correct build: 0 alarms in 2 runs');
  });

  test('the page describes each bug and escapes all values', () => {
    const bugs = [{ ...bug, story: 'a <script>' }];
    const page = scorecardPage({
      system: 'x',
      environment: 'simulated',
      scores: [caught],
      bugs,
      commandOf: () => 'run',
    });
    expect(page).toContain('a &lt;script>');
    expect(page).not.toContain('<script');
  });
});
