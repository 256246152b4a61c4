import { describe, expect, test } from 'vitest';
import type { Protocol } from '../../../../system-under-test/kit/consensus/consensus.ts';
import {
  type AdversaryEvent,
  adversaryEvents,
  type Inspection,
  runTrial,
  Tally,
  type Trial,
  type TrialOptions,
} from './adversary.ts';

/** A protocol that is tested against the contract (`consensus/consensus.ts`) under an adversary. */
export interface Candidate<Rules> {
  /** The protocol with these rules, for one trial. */
  protocol(rules: Rules, options: TrialOptions, trial: Pick<Trial, 'seed' | 'season'>): Protocol;
  /** The correct rules. */
  readonly rules: Rules;
  readonly milestones: Readonly<Record<string, string>>;
  readonly hasLeases: boolean;
  /** Protocol-specific checks, in addition to those that every core must pass. */
  readonly inspection?: Inspection;
  /**
   * Rule sets that each have one incorrect rule. The adversary must expose all of them, or passing with the correct
   * rules would mean little.
   */
  readonly wrongRules: ReadonlyMap<string, Rules>;
  /** The kind of trial that exposes an incorrect rule, if few others do. */
  readonly shownIn?: (wrongRule: string) => Partial<Pick<Trial, 'nodes' | 'founders' | 'season'>>;
  /** Milestones and incorrect rules that are so hard to reach that only a longer sweep looks for them. */
  readonly rare?: ReadonlySet<string>;
  /** Incorrect rules that no sweep is guaranteed to expose. */
  readonly unseen?: ReadonlySet<string>;
}

/** Multiplies the number of runs: FAULTLINE_SWEEP=150 takes most of an hour instead of half a minute. */
const sweep = Number(process.env.FAULTLINE_SWEEP ?? 1);
const firstSeed = Number(process.env.FAULTLINE_SEED ?? 1);
const maxRuns = 400 * sweep;
const timeout = 600_000 * sweep;

/** The tests of one protocol: `test/system-under-test/kit/consensus/raft/adversary.isolated.test.ts` is an example. */
export function testConsensusContract<Rules>(candidate: Candidate<Rules>): void {
  const { rules, wrongRules, rare = new Set(), unseen = new Set() } = candidate;

  const trialOf = (seed: number, rulesInForce: Rules, shownIn: Partial<Trial> = {}): Trial => ({
    seed,
    nodes: seed % 3 === 0 ? 5 : 3 + (seed % 2),
    founders: seed % 5 === 0 ? 5 : 3,
    ...(candidate.inspection && { inspection: candidate.inspection }),
    ...shownIn,
    protocol: (options) => candidate.protocol(rulesInForce, options, { seed, ...shownIn }),
  });

  describe('under an adversary', () => {
    test('the core upholds every guarantee, reads linearizably and recovers', { timeout }, () => {
      const tally = new Tally();
      for (let seed = firstSeed; seed < firstSeed + maxRuns; seed += 1) runTrial(trialOf(seed, rules), tally);
      // A sweep in which these did not happen would prove little.
      const expected = [...expectedEventsOf(candidate), ...Object.keys(candidate.milestones)];
      for (const what of expected.filter((name) => !rare.has(name) || sweep >= 10)) {
        expect(tally.counts.get(what) ?? 0, what).toBeGreaterThan(10 * sweep);
      }
    });

    test('the same seed gives the same run', () => {
      const tallies = [1, 2, 3].map(() => {
        const tally = new Tally();
        for (let seed = 1; seed <= 10; seed += 1) runTrial(trialOf(seed, rules), tally);
        return tally;
      });
      expect(tallies[1]).toEqual(tallies[0]);
      expect(tallies[2]).toEqual(tallies[0]);
    });
  });

  describe('the adversary exposes', () => {
    const runsUntilCaught = (name: string, wrong: Rules): number => {
      for (let runs = 1; runs <= maxRuns; runs += 1) {
        try {
          runTrial(trialOf(runs, wrong, candidate.shownIn?.(name)), new Tally());
        } catch (error) {
          if (error instanceof Error && (error.name === 'Broken' || error.name === 'BrokenInvariant')) return runs;
          throw error;
        }
      }
      return Number.POSITIVE_INFINITY;
    };

    for (const [name, wrong] of [...wrongRules].filter(([known]) => !unseen.has(known))) {
      test.skipIf(rare.has(name) && sweep < 10)(name, { timeout }, () => {
        expect(runsUntilCaught(name, wrong), 'runs until caught').toBeLessThanOrEqual(maxRuns);
      });
    }
  });
}

function expectedEventsOf<Rules>({ protocol, rules, hasLeases }: Candidate<Rules>): readonly AdversaryEvent[] {
  const options = { heartbeatMs: 1, minElectionTimeoutMs: 2, maxEntries: 1, maxClockRateError: 0 };
  const { recoversLostData } = protocol(rules, options, { seed: 1 });
  return adversaryEvents.filter(
    (what) => (what !== 'read by lease' || hasLeases) && (what !== 'disk lost' || recoversLostData),
  );
}
