/** Whether replays without a violation show that a bug is fixed. */

import { missedRolesNote } from '../../schedule/role-tracker.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { incidentIn, type Observations } from '../../store/observations.ts';
import type { Reproduction } from '../../store/reproduction.ts';
import type { RunRecord, VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';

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

export interface ComparedRun {
  readonly record: Pick<RunRecord, 'operations'>;
  readonly verdict: VerdictRecord;
  readonly observations?: Observations | undefined;
}

/**
 * Why a replay without a violation says nothing about a fix; undefined if it does. A shrunk run is often too small for a
 * pass, so it is enough that the replay tested about as much as the run that failed.
 */
export function whyNotClean(replay: ComparedRun, failed: ComparedRun): string | undefined {
  const { verdict, why, findings, vacuity } = replay.verdict;
  // Its faults may have hit other nodes, unless the run failed without those roles too.
  const missedRoles = missedRolesIn(replay);
  if (missedRoles !== undefined && missedRolesIn(failed) === undefined) return missedRoles;
  if (verdict === 'pass') return undefined;
  const unmet = vacuity.filter(({ ok }) => !ok);
  const needed = unmet.find((check) => !isAboutSize(check, failed.verdict));
  const finding = findings.find((one) => one.verdict !== 'pass');
  return finding?.why ?? needed?.what ?? (unmet.length === 0 ? why : missingSuccesses(replay, failed));
}

/** A run of an earlier release has only the note. */
const missedRolesIn = ({ observations, verdict }: ComparedRun): string | undefined =>
  observations === undefined
    ? verdict.notes?.find((note) => note.startsWith(missedRolesNote))
    : incidentIn(observations, 'missed-roles')?.what;

/** Whether the check only asks for more operations, or for a fault that shrinking has removed. */
function isAboutSize({ kind, subject, cause }: CoverageCheck, failed: VerdictRecord): boolean {
  if (kind === 'enough-successes' || kind === 'situation' || kind === 'load-during-fault' || cause === 'overload')
    return true;
  const isUnmet = failed.vacuity.some((check) => check.kind === kind && check.subject === subject && !check.ok);
  return kind === 'fault-effect' && cause === undefined && isUnmet;
}

function missingSuccesses(replay: ComparedRun, failed: ComparedRun): string | undefined {
  for (const [phase, counts] of Object.entries(failed.record.operations))
    for (const [f, { ok: before }] of Object.entries(counts)) {
      const now = replay.record.operations[phase]?.[f]?.ok ?? 0;
      if (2 * now < before) return `${counted(now, `${f} operation`)} succeeded, but ${before} in the run that failed`;
    }
  return undefined;
}
