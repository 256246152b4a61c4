import type { Skipped } from '../../framework/skipped.ts';
import { ABSENT, FAILED, type History, OK, UNKNOWN } from '../../history/history.ts';
import { lastPossibleWrite } from '../common/final-reads.ts';
import { inputOf, keyNameOf, malformed } from '../common/operation-fields.ts';

/** All attempts to submit one named request, such as a saga or a job. */
export interface Submission {
  readonly id: string;
  /** The first attempt that did not fail, or else the first one. */
  readonly op: number;
  /** The attempt that succeeded first, or `ABSENT`. */
  readonly accepted: number;
  /** If several attempts did not fail, the one that ended last. */
  readonly lastRetry: number | undefined;
  /** Every attempt failed. */
  readonly isRefused: boolean;
  /**
   * The position by which all non-failed attempts had completed. An indeterminate attempt counts from its invocation.
   */
  readonly submittedAt: number;
}

export interface Submissions<Request> {
  readonly byId: ReadonlyMap<string, Submission & Request>;
  /** Requests with unknown content that may have taken effect. They are not checked. */
  readonly unreadable: ReadonlyMap<string, Submission>;
}

/**
 * Groups attempts by their key. A malformed attempt affects only the request that its key names. `parse` returns plain data,
 * which a retry must repeat, or throws `CannotCheck`.
 */
export function submissionsIn<Request extends object>(
  history: History,
  operations: readonly number[],
  skipped: Skipped,
  parse: (op: number) => Request,
): Submissions<Request> {
  const attemptsById = new Map<string, number[]>();
  for (const op of operations) {
    const id = skipped.operation(op, () => keyNameOf(history, op));
    if (id === undefined) continue;
    const attempts = attemptsById.get(id) ?? [];
    attemptsById.set(id, attempts);
    attempts.push(op);
  }
  const byId = new Map<string, Submission & Request>();
  const unreadable = new Map<string, Submission>();
  for (const [id, all] of attemptsById) {
    const attempts = all.filter((op) => history.outcome[op] !== FAILED);
    const op = attempts[0] ?? all[0]!;
    const submission = { id, op, ...outcomeOf(history, attempts) };
    const request = skipped.key(() => {
      const first = parse(op);
      const other = attempts.slice(1).find((retry) => JSON.stringify(parse(retry)) !== JSON.stringify(first));
      if (other === undefined) return first;
      throw malformed(history, other, `the same value as at index ${history.index(op)}`, inputOf(history, other));
    });
    if (request !== undefined) byId.set(id, { ...submission, ...request });
    else if (!submission.isRefused) unreadable.set(id, submission);
  }
  return { byId, unreadable };
}

function outcomeOf(history: History, attempts: readonly number[]): Omit<Submission, 'id' | 'op'> {
  const { outcome, invokedAt, completedAt } = history;
  let accepted: number = ABSENT;
  let submittedAt = -1;
  for (const op of attempts) {
    submittedAt = Math.max(submittedAt, outcome[op] === UNKNOWN ? invokedAt[op]! : completedAt[op]!);
    if (outcome[op] === OK && (accepted === ABSENT || completedAt[op]! < completedAt[accepted]!)) accepted = op;
  }
  const lastRetry = attempts.length > 1 ? lastPossibleWrite(history, attempts) : undefined;
  return { accepted, lastRetry, submittedAt, isRefused: attempts.length === 0 };
}
