import { describe, expect, test } from 'vitest';
import { bugs } from '../../../../system-under-test/reference/paxos/bugs.ts';
import { milestones } from '../../../../system-under-test/reference/paxos/milestones.ts';
import { rules } from '../../../../system-under-test/reference/paxos/rules.ts';
import { SafetyViolation, trial } from './adversary.ts';

/** For a longer search, set FAULTLINE_SWEEP=100000. */
const trials = Number(process.env.FAULTLINE_SWEEP ?? 400);

test('all clients get the same proposed value despite loss, duplication, delay and crashes', async () => {
  const reached = new Set<string>();
  let crashes = 0;
  let responses = 0;
  for (let seed = 1; seed <= trials; seed++) {
    const tally = await trial(seed, rules);
    for (const milestone of tally.reached) reached.add(milestone);
    crashes += tally.crashes;
    responses += tally.responses;
  }
  expect(reached).toEqual(new Set(Object.keys(milestones)));
  expect(crashes).toBeGreaterThan(trials);
  expect(responses).toBeGreaterThan(2 * trials);
});

/** Needs four ballots that each reach specific acceptors; `ballots.test.ts` scripts them. */
const rare = 'learn-by-value';

describe('every wrong rule is caught', () => {
  const common = bugs.filter(({ description }) => description.name !== rare);
  test.each(common.map((bug) => [bug.description.name, bug] as const))('%s', async (_, { wrong }) => {
    let caught: unknown;
    for (let seed = 1; caught === undefined && seed <= 5000; seed++) {
      caught = await trial(seed, { ...rules, ...wrong }).then(
        () => undefined,
        (error: unknown) => error,
      );
    }
    expect(caught).toBeInstanceOf(SafetyViolation);
  });
});
