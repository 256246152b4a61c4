/** Whether replays without a violation show that it is gone. A replay must test about as much as the run that failed. */

import { combine, type JudgedRun, tallyOf } from '../../run/jobs/combine.ts';
import { type Doubt, doubt, doubtRules } from '../../store/doubts.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';
import { counted } from '../../support/format.ts';
import { type Baseline, doubtsIn, type RunRecords } from './baseline.ts';
import { weakerChecks } from './weaker-checks.ts';

/** The doubts that keep a replay from counting. `own` are those that the accepted findings have left. */
export function doubtsOfReplay(
  replay: RunRecords,
  failed: Baseline,
  own: readonly Doubt[] = replay.verdict.doubts,
): Doubt[] {
  const shortfall = missingSuccesses(replay, failed);
  return [
    ...beyond(failed, own),
    ...weakerChecks(replay, failed).map((what) => doubt('weaker-check', what)),
    ...(shortfall === undefined ? [] : [doubt('few-operations', shortfall)]),
  ];
}

/** A shrunk run is often too small for a pass, and showed its violation in spite of its doubts. */
export function beyond(failed: Baseline, doubts: readonly Doubt[]): Doubt[] {
  const shared = doubtsIn(failed);
  // A bug often shows to several checkers, some of them only by chance. One that could decide is enough.
  const isUntested = failed.checkers.every((checker) =>
    doubts.some(({ kind, subject }) => kind === 'untested-check' && subject === checker),
  );
  return doubts.filter(({ kind, subject }) => {
    if (kind === 'few-operations' || kind === 'cut-short') return false;
    if (kind === 'untested-check') return isUntested && subject !== undefined && failed.checkers.includes(subject);
    return !(doubtRules[kind].isShareable && shared.some((one) => one.kind === kind && one.subject === subject));
  });
}

function missingSuccesses({ record }: RunRecords, failed: Baseline): string | undefined {
  for (const [phase, counts] of Object.entries(failed.successes))
    for (const [f, before] of Object.entries(counts)) {
      const now = record.operations[phase]?.[f]?.ok ?? 0;
      if (2 * now < before) return `${counted(now, `${f} operation`)} succeeded, but ${before} in the run that failed`;
    }
  return undefined;
}

/** The verdict on replays without a violation, given the doubts of each. `needed` of them must be clean. */
export function judgeReplays(replays: readonly (readonly Doubt[])[], needed: number): ExitOutcome {
  const runs = replays.map(
    (doubts): JudgedRun =>
      doubts.length === 0
        ? { verdict: 'pass', doubts, shown: { clean: true } }
        : { verdict: 'undecided', doubts, shown: {} },
  );
  const demand = { isComplete: true, maxThin: Infinity, required: { clean: needed }, areRepetitions: true } as const;
  return combine(tallyOf(runs), demand).verdict;
}

/**
 * Whether a replay that lacks some faults could have shown the violation. Other nodes lead without those faults, so
 * roles are not compared.
 */
export const isEvidenceOfAbsence = (verdict: VerdictRecord): boolean =>
  verdict.doubts.every((one) => one.kind !== 'untested-check' && (one.class === 'thin' || isExpected(one)));

const isExpected = ({ kind }: Doubt): boolean => kind === 'missed-role' || kind === 'outside-server';
