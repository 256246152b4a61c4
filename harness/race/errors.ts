import type { RaceEvidence } from '../store/race-record.ts';

/** Ends a race without a verdict. */
export class Undecided extends Error {
  readonly evidence: RaceEvidence | undefined;

  constructor(why: string, evidence?: RaceEvidence) {
    super(why);
    this.evidence = evidence;
  }
}

/** The same order gave different outcomes. Recognizing more background work, or restarting the application, may help. */
export class Unrepeatable extends Undecided {}

/** Statements of one request may have been taken for those of the next. */
export class LateStatements extends Unrepeatable {}
