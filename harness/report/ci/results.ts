import type { Doubt } from '../../store/doubts.ts';
import type { ExitOutcome } from '../../support/exit-codes.ts';
import { counted } from '../../support/format.ts';

/** A command's results for CI, independent of the output format (JUnit XML, Markdown or annotations). */
export interface CiResults {
  /** `faultline campaign` */
  readonly title: string;
  readonly startedAt: Date;
  readonly cases: readonly CiCase[];
  /** Further cases, which sum up the others and so are not counted with them. */
  readonly promises?: readonly CiCase[];
  /** Problems that need attention, most severe first. */
  readonly problems: readonly CiProblem[];
  /** Lines of the user's code that take part in a problem. */
  readonly annotations?: readonly CiAnnotation[];
  /** What did not count against the verdict: accepted findings and tolerated runs. */
  readonly notes?: readonly string[];
  /** A summary table, header row first. */
  readonly table?: readonly (readonly string[])[];
}

/** One test case: a run, a history file or a seed. */
export interface CiCase {
  /** `raft-kv.register`: CI servers group cases by the part before the last dot, then by the part after it. */
  readonly group: string;
  /** Stable across builds, so that CI can track when the case started failing. */
  readonly name: string;
  readonly verdict: ExitOutcome;
  /** Why it is undecided, the most serious first. */
  readonly doubts?: readonly Doubt[] | undefined;
  /** The case is undecided, but does not fail the job. */
  readonly isTolerated?: boolean;
  readonly seconds: number;
  /** Why it did not pass, in one line. */
  readonly headline: string;
  /** The results of the user's invariants, line by line. Unlike `details`, they are also reported for a pass. */
  readonly explanation?: readonly string[];
  /** Further details, one per line. */
  readonly details: readonly string[];
}

export interface CiProblem {
  readonly verdict: Exclude<ExitOutcome, 'pass'>;
  readonly title: string;
  readonly text: string;
  /** The shell command that reproduces the problem. */
  readonly repeat?: string;
}

export interface CiAnnotation {
  readonly level: 'error' | 'warning';
  readonly title: string;
  readonly text: string;
  /** The file is relative to the root of the repository. */
  readonly place?: { readonly file: string; readonly line: number };
}

/** `3 files: 1 violation, 2 pass`. */
export function tally(ended: readonly ExitOutcome[], noun: string): string {
  const kinds = (['violation', 'error', 'undecided', 'pass'] as const)
    .map((kind) => ({ kind, number: ended.filter((one) => one === kind).length }))
    .filter(({ number }) => number > 0)
    .map(({ kind, number }) => `${number} ${kind}`);
  return [counted(ended.length, noun), ...(kinds.length === 0 ? [] : [kinds.join(', ')])].join(': ');
}

/** Reports an error that belongs to no run as a separate case. Without it the report would look like a pass. */
export const resultsOfError = (title: string, name: string, message: string, startedAt: Date): CiResults => ({
  title,
  startedAt,
  cases: [{ group: title.replaceAll(' ', '.'), name, verdict: 'error', seconds: 0, headline: message, details: [] }],
  problems: [{ verdict: 'error', title: name, text: message }],
});

/** Concatenates results. The table is kept only if there is a single result. */
export const mergeResults = (all: readonly CiResults[]): CiResults => ({
  title: all[0]?.title ?? 'faultline',
  startedAt: all[0]?.startedAt ?? new Date(0),
  cases: all.flatMap(({ cases }) => cases),
  promises: all.flatMap(({ promises = [] }) => promises),
  problems: all.flatMap(({ problems }) => problems),
  notes: all.flatMap(({ notes = [] }) => notes),
  annotations: all.flatMap(({ annotations = [] }) => annotations),
  ...(all.length === 1 && all[0]?.table && { table: all[0].table }),
});
