/** Whether replays without a violation show that a bug is fixed. */

import type { CoverageCheck } from '../../store/conditions.ts';
import type { Reproduction } from '../../store/reproduction.ts';
import type { RunRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import { type Baseline, missedRolesIn, type RunRecords } from './baseline.ts';

/** A fix counts as confirmed below this probability of luck. */
export const maxLuck = 0.01;

export type Rate = Pick<Reproduction, 'failed' | 'replays'>;

/**
 * The probability that all failures fall on the earlier replays if nothing has changed: Fisher's exact test. Unlike a
 * power of the rate, it allows for the few replays that measured the rate.
 */
export function luckOf({ failed, replays }: Rate, clean: number): number {
  let luck = 1;
  for (let failure = 0; failure < failed; failure++) luck *= (replays - failure) / (replays + clean - failure);
  return luck;
}

/** The probability of at most so many failures in these replays, if each fails at this rate. */
export function binomialCdf(failed: number, replays: number, rate: number): number {
  let sum = 0;
  let ways = 1;
  for (let count = 0; count <= failed; count++) {
    sum += ways * rate ** count * (1 - rate) ** (replays - count);
    ways *= (replays - count) / (count + 1);
  }
  return sum;
}

/** The number of clean replays that confirms a fix. Undefined if no replay has failed. */
export function cleanReplaysNeeded(rate: Rate): number | undefined {
  if (rate.failed === 0) return undefined;
  let clean = 1;
  while (luckOf(rate, clean) >= maxLuck) clean++;
  return clean;
}

interface ComparedRun extends Omit<RunRecords, 'record'> {
  readonly record: Pick<RunRecord, 'operations'>;
}

/**
 * Why a replay without the violation says nothing about a fix; undefined if it does. A shrunk run is often too small for a
 * pass, so it is enough that the replay tested about as much as the run that failed.
 */
export function whyNotClean(replay: ComparedRun, failed: Baseline): string | undefined {
  const { verdict, why, findings, vacuity } = replay.verdict;
  // Its faults may have hit other nodes, unless the run failed without those roles too.
  const missedRoles = missedRolesIn(replay);
  if (missedRoles !== undefined && !failed.missedRoles) return missedRoles;
  if (verdict === 'pass') return undefined;
  const unmet = vacuity.filter(({ ok }) => !ok);
  const needed = unmet.find((check) => !isAboutSize(check, failed));
  const finding = findings.find((one) => one.verdict === 'undecided');
  const isUnexplained = verdict === 'undecided' && unmet.length === 0;
  return finding?.why ?? needed?.what ?? (isUnexplained ? why : missingSuccesses(replay, failed));
}

/** Whether the check only asks for more operations, or for a fault that shrinking has removed. */
function isAboutSize({ kind, subject = '', cause }: CoverageCheck, failed: Baseline): boolean {
  if (kind === 'enough-successes' || kind === 'situation' || kind === 'load-during-fault' || cause === 'overload')
    return true;
  return kind === 'fault-effect' && cause === undefined && failed.absentFaults.includes(subject);
}

function missingSuccesses(replay: ComparedRun, failed: Baseline): string | undefined {
  for (const [phase, counts] of Object.entries(failed.successes))
    for (const [f, before] of Object.entries(counts)) {
      const now = replay.record.operations[phase]?.[f]?.ok ?? 0;
      if (2 * now < before) return `${counted(now, `${f} operation`)} succeeded, but ${before} in the run that failed`;
    }
  return undefined;
}
