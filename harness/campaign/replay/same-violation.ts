/** Which violations of a replay count as a recurrence of the original one. */
import { violatesSafety } from '../../diagnosis/failures/rank.ts';
import type { VerdictRecord } from '../../store/run-record.ts';

/** The kinds of violation in a run, the headline's first. See `Diagnosis.kind`. */
export const kindsIn = ({ verdict, diagnosis }: VerdictRecord): string[] =>
  verdict !== 'violation' || diagnosis === undefined
    ? []
    : [diagnosis.kind, ...(diagnosis.otherFailures ?? []).map(({ kind }) => kind)];

/** One defect shows as a stale read, a lost write or diverging replicas, depending on which client looks first. */
export const recurs = (verdict: VerdictRecord, kind: string): boolean =>
  kindsIn(verdict).some((shown) => shown === kind || (violatesSafety(shown) && violatesSafety(kind)));
