import { commandOf, plan, type RunRequest } from '../../../run/plan.ts';
import { type Doubt, isSuspect } from '../../../store/doubts.ts';
import type { VerdictKind } from '../../../store/run-record.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { type Divergence, formatDivergence } from './divergence.ts';
import type { SeedReport } from './one-run.ts';
import { digestOf } from './seeds.ts';
import { addReport, isUndecided, judgeSeeds, noTotals, noteLines, reachedBy, type Totals } from './totals.ts';

export interface SeedFailure {
  readonly seed: number;
  readonly why: string;
  /** See `Diagnosis`. */
  readonly headline?: string;
  readonly sentence?: string;
  /** Of an undecided seed, the most serious first. */
  readonly doubts?: readonly Doubt[];
  /** The command that reproduces the failure. Absent if two runs of the seed differ. */
  readonly replay?: string;
}

/** The combined result of many seeds. */
export interface SeedsSummary extends Pick<Totals, 'notes' | 'skippedFaults'> {
  readonly verdict: VerdictKind;
  readonly seeds: number;
  readonly violations: readonly SeedFailure[];
  readonly progressFailures: readonly SeedFailure[];
  /** The suspect seeds, and then the blind ones. */
  readonly undecided: readonly SeedFailure[];
  /** Seeds whose two runs differ. Absent if there are none. */
  readonly nondeterministic?: readonly (Divergence & { readonly seed: number })[];
  /** Coverage requirements that most of the seeds they applied to did not meet. */
  readonly notShown: readonly string[];
  /** The first seed that missed one of them. Its run shows why. */
  readonly notShownExample?: SeedFailure;
  /** The number of seeds that reached each milestone of the system, rarest first. */
  readonly reached: Readonly<Record<string, number>>;
  readonly virtualSeconds: number;
  readonly wallSeconds: number;
  readonly events: number;
  readonly digest: string;
}

export interface SeedResults {
  readonly system: string;
  readonly requestOf: (seed: number) => RunRequest | undefined;
  readonly reports: readonly SeedReport[];
  /** The number of seeds requested. */
  readonly asked: number;
  readonly wallSeconds: number;
}

export function summarise({ system, requestOf, reports, asked: requested, wallSeconds }: SeedResults): SeedsSummary {
  const failuresOf = (some: readonly SeedReport[], whyOf = ({ why }: SeedReport) => why): SeedFailure[] =>
    some.map((report) => ({
      seed: report.seed,
      why: whyOf(report),
      ...report.explanation,
      ...(report.doubts && { doubts: report.doubts }),
      ...(report.divergence === undefined && replayOf(requestOf(report.seed))),
    }));
  const undecided = failuresOf(reports.filter(isUndecided)).sort(
    (a, b) => Number(isSuspectSeed(b)) - Number(isSuspectSeed(a)),
  );
  const totals = noTotals();
  for (const report of reports) addReport(totals, report);
  const { verdict, unmet: notShown } = judgeSeeds(totals, reports.length === requested);
  const missing = reports.find(({ shown }) => notShown.some((name) => shown[name] === false));
  const [notShownExample] = failuresOf(missing === undefined ? [] : [missing]);
  const nondeterministic = reports.flatMap(({ seed, divergence }) => (divergence ? [{ seed, ...divergence }] : []));
  return {
    verdict,
    seeds: reports.length,
    violations: failuresOf(reports.filter(({ safety }) => safety === 'violation')),
    progressFailures: failuresOf(
      reports.filter(({ progress }) => progress === 'violation'),
      ({ catches, why }) => catches.find(({ evidence }) => evidence === 'progress')?.why ?? why,
    ),
    undecided,
    ...(nondeterministic.length > 0 && { nondeterministic }),
    notShown,
    ...(notShownExample && { notShownExample }),
    ...(totals.notes && { notes: totals.notes }),
    ...(totals.skippedFaults?.length ? { skippedFaults: totals.skippedFaults } : {}),
    reached: reachedBy(totals, system),
    virtualSeconds: round(totals.virtualSeconds),
    wallSeconds: round(wallSeconds),
    events: totals.events,
    digest: digestOf(reports),
  };
}

const replayOf = (request: RunRequest | undefined): Pick<SeedFailure, 'replay'> =>
  request === undefined ? {} : { replay: shellCommand(commandOf(plan(request))) };

export const isSuspectSeed = ({ doubts = [] }: { readonly doubts?: readonly Doubt[] | undefined }): boolean =>
  doubts.some(isSuspect);

const round = (value: number): number => Math.round(value * 1000) / 1000;

/** The end of the verdict's line. Its counts alone do not explain every verdict of undecided. */
function doubtsOf({ verdict, undecided, nondeterministic, notShown }: SeedsSummary): string {
  const suspects = undecided.filter(isSuspectSeed).length;
  const count = `${undecided.length} undecided${suspects === 0 ? '' : ` (${suspects} suspect)`}`;
  if (nondeterministic !== undefined) return `${count}, ${nondeterministic.length} not deterministic`;
  if (verdict !== 'undecided' || undecided.length > 0) return count;
  if (notShown.length === 0) return 'but not all requested seeds were simulated';
  return `but most seeds missed coverage that a pass needs: ${notShown.join(', ')}`;
}

export function formatSeedsSummary(summary: SeedsSummary): string {
  const { seeds, violations, progressFailures, undecided, notShown, reached } = summary;
  const { virtualSeconds, wallSeconds, events, digest, nondeterministic = [], notShownExample: example } = summary;
  const failures = [
    ...violations.map((one) => ({ kind: 'violation', ...one })),
    ...progressFailures.map((one) => ({ kind: 'no progress', ...one })),
    ...undecided.map((one) => ({ kind: isSuspectSeed(one) ? 'suspect' : 'undecided', ...one })),
  ];
  const speed = virtualSeconds / wallSeconds;
  const never = Object.keys(reached).filter((name) => reached[name] === 0);
  return [
    ...failures.map(({ kind, seed, why, headline, sentence, doubts, replay }) =>
      [`${kind}  seed ${seed}: ${headline ?? why}`, sentence, ...(doubts?.[0]?.story ?? []), replay]
        .filter((line) => line !== undefined)
        .join('\n  '),
    ),
    ...nondeterministic.map((one) => `not deterministic  seed ${one.seed}: ${formatDivergence(one).join('\n  ')}`),
    ...(notShown.length === 0 ? [] : [`coverage missing in most seeds: ${notShown.join(', ')}`]),
    ...(example === undefined ? [] : [`  seed ${example.seed}: ${example.why}`, `  ${example.replay ?? ''}`]),
    ...noteLines(summary),
    ...(never.length === 0 ? [] : [`never reached: ${never.join(', ')}`]),
    `${summary.verdict}  ${counted(seeds, 'seed')}: ${counted(violations.length, 'violation')}, ${counted(progressFailures.length, 'progress failure')}, ${doubtsOf(summary)}`,
    `${Math.round((60 * seeds) / wallSeconds)} seeds a minute, ${speed.toFixed(speed < 1 ? 2 : 0)} times real time, ${events} events, digest ${digest.slice(0, 16)}`,
    '',
  ].join('\n');
}
