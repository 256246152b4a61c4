/** Guesses the kind of a race from its outcome. The statements may correct it. It does not decide whether the outcome is legal. */

import { isExpiring } from './compare.ts';
import type { Item } from './items.ts';
import type { Outcome } from './outcome.ts';
import type { Mismatch } from './specification.ts';

export const anomalies = {
  'lost update': {
    meaning: 'A request wrote a value that it had computed from an outdated read.',
    remedies: [
      'compute the value in one statement, as in SET n = n + 1, or INCRBY in Redis',
      'read the row with SELECT … FOR UPDATE, in the transaction that writes it',
      'write only if a version is unchanged (WATCH in Redis), and retry otherwise',
    ],
  },
  'check-then-act': {
    meaning: 'A request checked a condition, and another request changed it before the first one acted.',
    remedies: [
      'let a unique constraint refuse the duplicate, or SET … NX in Redis',
      'make the check part of the write, as in UPDATE … WHERE seats > 0, or a script in Redis',
      'lock a row that both requests need with SELECT … FOR UPDATE, before the check',
    ],
  },
  'write skew': {
    meaning: 'Each request changed a row that the other one had read.',
    remedies: [
      'lock all rows that the decision depends on with SELECT … FOR UPDATE',
      'use SERIALIZABLE, and retry after a serialization failure',
    ],
  },
  'mixed writes': {
    meaning: 'Some values are from one request, and some from another.',
    remedies: ['put the writes in one transaction, or in MULTI … EXEC'],
  },
  'inconsistent read': {
    meaning: 'The data is as after a serial order, but a response is not.',
    remedies: [
      'put the writes in one transaction, and read in one statement or at REPEATABLE READ',
      'respond with what the write returns (RETURNING) instead of reading it again',
    ],
  },
  'wrong reference': {
    meaning: 'A generated id or token is not where a serial order puts it.',
    remedies: [
      'take the id from the insert itself (RETURNING), instead of reading the newest row',
      'store a generated value only if there is none yet, and respond with the stored one',
    ],
  },
  'stale cache': {
    meaning: 'The rows are as after a serial order, but the keys in Redis are not.',
    remedies: ["write the key while holding the row's lock, or put the row's version in the key"],
  },
  'partial write': {
    meaning: 'A request stopped halfway, or its response contradicts what it left.',
    remedies: [
      'put the writes in one transaction, and respond after the commit',
      'record outside calls in an outbox table in that transaction, and let a worker make them',
    ],
  },
  'effect of a refusal': {
    meaning: 'A request was refused, but left something that it leaves in no serial order.',
    remedies: [
      'claim the resource before any other write or outside call, or roll back when refusing',
      "if this is only a log of the refusal, list it in 'ignore'",
    ],
  },
  'duplicate effect': {
    meaning: 'Work was repeated although its first attempt had taken effect.',
    remedies: [
      'store an idempotency key under a unique constraint, in the transaction of the effect',
      'pass the same idempotency key to outside APIs in every attempt',
    ],
  },
  'early job': {
    meaning: 'A job ran before the request that enqueued it had finished its writes.',
    remedies: ['enqueue the job after the commit', 'store the job in the same transaction, as in an outbox table'],
  },
  'early webhook': {
    meaning: 'A webhook arrived before the request that caused it had finished its writes.',
    remedies: [
      'store your own reference before the outside call, and look the webhook up by it',
      'reject a webhook whose reference is unknown, so that it is sent again',
    ],
  },
  'lost job': {
    meaning: 'A request took effect, but its job was never enqueued, or was not run again after it had failed.',
    remedies: [
      'store the job in the same transaction, as in an outbox table',
      'let the queue retry the job, and acknowledge it only after it has run',
    ],
  },
  'stale write': {
    meaning: 'A late job wrote an old value back, after a newer request had replaced it and was acknowledged.',
    remedies: ['pass only an id to the job, and let it read the current value', 'write only if a version is unchanged'],
  },
  'wrong later read': {
    meaning: 'After these requests, a read gets an answer that it gets after no serial order with their responses.',
    remedies: ['read the value with SELECT … FOR UPDATE, or under another lock, until it is written'],
  },
  'failed assertion': { meaning: 'An assertion in the application failed in this order.', remedies: [] },
  'broken invariant': { meaning: 'An invariant of the system does not hold after this order.', remedies: [] },
  crash: { meaning: 'A process of the application exited in this order.', remedies: [] },
} as const;

export type Anomaly = keyof typeof anomalies;

/** What the statements of an execution show. */
export interface Conduct {
  /** The requests that read data. */
  readonly readers: readonly number[];
  /** A request sent the write that a fault had hit, or an earlier one, again. */
  readonly hasRepeatedWrite: boolean;
  /** A wrong response alone is then a finding only if it has a second winner, or repeats a value. */
  readonly isLenient: boolean;
  /** What the lanes of jobs and webhooks show, if anything. */
  readonly ofWork?: Anomaly | undefined;
}

export function anomalyOf(outcome: Outcome, mismatch: Mismatch, conduct: Conduct): Anomaly {
  const { serial, difference, inLaterReads, cookies = [] } = mismatch;
  if (inLaterReads !== undefined && difference.places.length === 0) return 'wrong later read';
  if (conduct.ofWork !== undefined) return conduct.ofWork;
  const { responses, changes, faulted } = outcome;
  if (faulted !== undefined)
    return conduct.hasRepeatedWrite && responses[faulted]?.kind === 'ok' && changes.length >= serial.changes.length
      ? 'duplicate effect'
      : 'partial write';
  const isRow = ({ owner }: Item): boolean => typeof owner === 'string';
  const found = difference.found.filter(isRow);
  const expected = difference.expected.filter(isRow);
  const rows = [...found, ...expected];
  const hasExtraWinner = responses.some((one, at) => one?.kind === 'ok' && one.status !== serial.responses[at]?.status);
  const updates = ({ changes }: Outcome): number => changes.filter(({ before }) => before !== undefined).length;
  const inserts = (items: readonly Item[]): number => items.filter(({ isNew }) => isNew).length;
  if (hasExtraWinner)
    return updates(outcome) > updates(serial) && inserts(found) === 0 ? 'write skew' : 'check-then-act';
  // GraphQL refuses with the status of a success.
  const wasRefused = responses.some((one, at) => one?.kind === 'ok' && serial.responses[at]?.kind !== 'ok');
  const gainsCookie = difference.found.length === 0 && cookies.length > 0;
  const hasSecondWinner = conduct.isLenient && !mismatch.repeatsValue;
  if (rows.length === 0) return wasRefused || gainsCookie || hasSecondWinner ? 'check-then-act' : 'inconsistent read';
  if (responses.some((one) => one?.kind === 'unknown')) return 'partial write';
  if (responses.some((one) => one?.kind === 'failed')) return 'effect of a refusal';
  if (difference.isInReferences) return 'wrong reference';
  if (rows.every(isExpiring) && changes.some(({ table, before }) => table && before)) return 'stale cache';
  if (inserts(found) > inserts(expected)) return 'check-then-act';
  return conduct.readers.length === 0 ? 'mixed writes' : 'lost update';
}
