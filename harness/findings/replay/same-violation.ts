/** Which violations of a replay count as a recurrence of the original one. */

import { violatesSafety } from '../../diagnosis/failures/rank.ts';
import { failuresIn, type OtherFailure } from '../../store/diagnosis.ts';
import { isSuspectKind } from '../../store/doubts.ts';
import type { VerdictRecord } from '../../store/run-record.ts';
import { withoutDirectories } from '../../support/log-text.ts';

/** The violation that replays look for. */
export interface Sought {
  /** See `Diagnosis.kind`, or the kind of a suspect. */
  readonly kind: string;
  /** True for a failure that belongs to another bug. */
  readonly ignores?: (failure: OtherFailure) => boolean;
}

export type Symptom = Pick<OtherFailure, 'kind' | 'messages'>;

interface Shown {
  readonly diagnosis?: VerdictRecord['diagnosis'] | undefined;
  readonly suspect?: VerdictRecord['suspect'] | undefined;
}

/** The violations of a run, or else its suspect that lasts. */
export const failuresOf = ({ diagnosis, suspect }: Shown): OtherFailure[] =>
  suspect === undefined ? failuresIn(diagnosis) : [suspect];

/** One defect shows as a stale read, a lost write or diverging replicas, depending on which client looks first. */
export function recurrenceIn(shown: Shown, { kind, ignores }: Sought): OtherFailure | undefined {
  const failures = failuresOf(shown).filter((failure) => !ignores?.(failure));
  if (isSuspectKind(kind) || shown.suspect !== undefined) return failures.find((failure) => failure.kind === kind);
  return (
    failures.find((failure) => failure.kind === kind) ??
    failures.find((failure) => !failure.isRestatement && violatesSafety(failure.kind) && violatesSafety(kind))
  );
}

export const recurs = (verdict: VerdictRecord, sought: Sought): boolean => recurrenceIn(verdict, sought) !== undefined;

const dayOrMonth = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g;

/** Masks what differs between two occurrences of a message: directories, dates, identifiers and numbers. */
export const patternOf = (message: string): string =>
  withoutDirectories(message)
    .replaceAll(dayOrMonth, '0')
    .replaceAll(/\b(?:0x[\da-f]+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{8,})\b/gi, '0')
    .replaceAll(/\d+/g, '#')
    .replaceAll(/\s+/g, ' ')
    .trim();

/** A word may be hidden in only one of two patterns, because it is a secret only where the environment has it. */
export const isSamePattern = (one: string, other: string): boolean =>
  one === other || fillsHiddenWords(one, other) || fillsHiddenWords(other, one);

function fillsHiddenWords(pattern: string, redacted: string): boolean {
  const parts = redacted.split('***');
  // Without a visible word, it would match any message.
  if (parts.length === 1 || !/\w/.test(redacted)) return false;
  const literals = parts.map((part) => part.replaceAll(/[^\w ]/g, '\\$&'));
  return new RegExp(`^${literals.join('\\S+')}$`).test(pattern);
}
