import type { RaceEvidence } from '../../../store/race-record.ts';
import type { Queue } from './queues/queue.ts';

/** Ends a race without a verdict. */
export class Undecided extends Error {
  evidence: RaceEvidence | undefined;

  constructor(why: string, evidence?: RaceEvidence) {
    super(why);
    this.evidence = evidence;
  }
}

/** A job has not finished. */
export class Undrained extends Undecided {
  readonly queue: Queue | undefined;

  constructor(why: string, queue: Queue | undefined) {
    super(`the queue did not drain: ${why}`);
    this.queue = queue;
  }
}

/** The time limit is reached. */
export class CutShort extends Undecided {}

/** The requests cannot both succeed from this state, or none of them writes. */
export class NothingToRace extends Undecided {
  /** The one that never succeeded, or never reached a database. */
  readonly request: number | undefined;
  /** It was never refused, but always got a 5xx or no response. */
  readonly isError: boolean;
  /** It was refused for its credentials, or before any statement. */
  readonly mayLackSession: boolean;

  constructor(
    why: string,
    evidence?: RaceEvidence,
    cause: Partial<Pick<NothingToRace, 'request' | 'isError' | 'mayLackSession'>> = {},
  ) {
    super(why, evidence);
    this.request = cause.request;
    this.isError = cause.isError ?? false;
    this.mayLackSession = cause.mayLackSession ?? false;
  }
}

/** The application behaves otherwise if its sequences are not moved to ranges of their own. */
export class CausedByIdRanges extends Undecided {}

/**
 * An assertion failed in processes that had served other executions. A restore of the data may have caused that, and an
 * SDK reports each failure only once per process.
 */
export class NeedsNewProcesses extends Undecided {}

/** The same order gave different outcomes. Recognizing more background work, or restarting the application, may help. */
export class Unrepeatable extends Undecided {}

/** Statements of one request may have been taken for those of the next. */
export class LateStatements extends Unrepeatable {}

/** Work that had seemed harmless has sent a statement. It is awaited from now on. */
export class SkippedWork extends Undecided {}

/** Its likeliest order showed nothing, and other races come before its remaining ones. */
export class Postponed extends Undecided {}
