import type { CiProblem, CiResults } from '../../../report/ci/results.ts';
import { formatDivergence } from './divergence.ts';
import { isSuspectSeed, type SeedFailure, type SeedsSummary } from './summary.ts';

export interface SimulatedSeeds {
  readonly system: string;
  /** The settings that all seeds share: `register partition`. */
  readonly title: string;
  readonly startedAt: Date;
  readonly summary: SeedsSummary;
}

/**
 * Converts a seed sweep to CI results: one case, because the seeds share one verdict, and one problem per failing seed.
 */
export function resultsOfSeeds({ system, title, startedAt, summary }: SimulatedSeeds): CiResults {
  const {
    verdict,
    seeds,
    violations,
    progressFailures,
    undecided,
    nondeterministic = [],
    notShown,
    wallSeconds,
  } = summary;
  const problem =
    (kind: CiProblem['verdict'], what: string) =>
    ({ seed, why, replay }: SeedFailure): CiProblem => ({
      verdict: kind,
      title: `${what}: ${system} ${title}, seed ${seed}`,
      text: why,
      ...(replay !== undefined && { repeat: replay }),
    });
  const problems = [
    ...violations.map(problem('violation', 'violation')),
    ...progressFailures.map(problem('violation', 'no progress')),
    ...undecided.map((one) => problem('undecided', isSuspectSeed(one) ? 'suspect' : 'undecided')(one)),
    ...nondeterministic.map((one) =>
      problem('undecided', 'not deterministic')({ seed: one.seed, why: formatDivergence(one).join('\n') }),
    ),
  ];
  const open = notShown.length === 0 ? [] : [`coverage missing in most seeds: ${notShown.join(', ')}`];
  const differing = nondeterministic.length === 0 ? '' : `, ${nondeterministic.length} not deterministic`;
  const headline = `${violations.length + progressFailures.length} of ${seeds} seeds failed${undecided.length === 0 ? '' : `, ${undecided.length} undecided`}${differing}`;
  return {
    title: 'faultline simulate',
    startedAt,
    cases: [
      {
        group: `${system}.simulate`,
        name: title,
        verdict,
        doubts: (undecided[0] ?? summary.notShownExample)?.doubts,
        seconds: wallSeconds,
        headline: verdict === 'pass' ? '' : headline,
        details: [
          ...open,
          ...problems.flatMap(({ title, text, repeat }) => [
            ...`${title}: ${text}`.split('\n'),
            ...(repeat === undefined ? [] : [repeat]),
          ]),
        ],
      },
    ],
    problems: [
      ...problems,
      ...open.map((text): CiProblem => ({ verdict: 'undecided', title: `undecided: ${system} ${title}`, text })),
    ],
  };
}
