import { describe, expect, test } from 'vitest';
import { measureBug, type TrialRunner } from '../../../../../harness/extensions/simulation/scorecard/measure.ts';
import type { Trial } from '../../../../../harness/extensions/simulation/scorecard/score.ts';
import { reportOf } from '../../../../../harness/extensions/simulation/seeds/one-run.ts';
import { durationMs } from '../../../../../harness/support/units.ts';
import { systems } from '../../../../../system-under-test/catalogue.ts';

/** A bug that needs more seeds than this needs a scenario. */
const maxSeeds = 20;

/**
 * To save time, a seed that exposes the bug where the first seed does not. If it stops working, the others are tried.
 */
const knownFailingSeeds: Readonly<Record<string, number>> = {
  'vote-not-persisted': 2,
  'config-not-rolled-back': 4,
  'rejoin-wiped-same-id': 3,
  'no-check-quorum': 6,
  'stale-leader-expires': 2,
  'promise-to-earlier-ballot': 2,
  'read-without-write-back': 2,
  'sequence-reset-before-check': 3,
  'compensation-fire-and-forget': 2,
  'confirm-expired-reservation': 2,
};

/** Enough for most bugs, at a fifth of the time. Otherwise the full time limit is tried. */
const shortTimeLimit = '5s';

/**
 * Runs the correct build with the seed and time limit that exposed the bug, once per workload. `faultline scorecard` runs it with all
 * seeds, which takes longer.
 */
function inThisThread(): TrialRunner {
  const met = new Set<string>();
  let last = { seed: 1, timeLimit: shortTimeLimit };
  return async (requestOf, { caught }) => {
    const request = requestOf(1);
    const [bug] = request.bugs;
    if (bug === undefined) {
      const promise = `${request.system} ${request.workload}`;
      if (met.has(promise)) return [];
      met.add(promise);
      return [await reportOf({ ...request, ...last })];
    }
    const first = knownFailingSeeds[bug] ?? 1;
    const others = Array.from({ length: maxSeeds }, (_, index) => index + 1).filter((seed) => seed !== first);
    const whole = [first, ...others].map((seed) => ({ ...request, seed }));
    const isLong = durationMs(request.timeLimit, 'timeLimit') > durationMs(shortTimeLimit, 'briefly');
    const trials: Trial[] = [];
    for (const attempt of isLong ? [{ ...whole[0]!, timeLimit: shortTimeLimit }, ...whole] : whole) {
      last = { seed: attempt.seed, timeLimit: attempt.timeLimit };
      trials.push(await reportOf(attempt));
      if (caught(trials.at(-1)!)) break;
    }
    return trials;
  };
}

/** Each group has its own test file, so that they run in parallel. */
const groups = {
  Raft: ['raft-kv'],
  'other consensus': ['paxos', 'paxos-kv', 'vr-kv'],
  'large systems': ['sharded-kv', 'chunk-store', 'zookeeper-lock'],
  'snapshots and ledgers': ['snapshot', 'ledger'],
  transactions: ['two-phase-commit', 'three-phase-commit', 'saga', 'tcc'],
};

/** Every planted bug must be caught from the client history, unless only node state can show it. */
export function everyBugIsCaught(group: keyof typeof groups | 'other systems'): void {
  const named = Object.values(groups).flat();
  const isOurs = (system: string) =>
    group === 'other systems' ? !named.includes(system) : groups[group].includes(system);
  describe('every planted bug is caught', () => {
    /** Needs too many seeds for this test; covered by test/system-under-test/reference/paxos/ballots.test.ts. */
    const rare = 'learn-by-value';
    const planted = Object.values(systems)
      .filter(({ name }) => isOurs(name))
      .flatMap(({ name: system, bugs }) => bugs.map((bug) => ({ system, bug })))
      .filter(({ bug }) => bug.name !== rare);
    const runTrials = inThisThread();
    test.for(planted)('$system: $bug.name', async ({ system, bug }) => {
      const score = await measureBug(bug, { system, environment: 'simulated', maxSeeds, enough: 1, runTrials });
      expect(score.caught, `in ${score.seeds} seeds; ${score.whiteBoxOnly} showed it white-box only`).toBe(1);
      expect(score.falseAlarms, 'alarms on the correct build').toBe(0);
    });
  });
}
