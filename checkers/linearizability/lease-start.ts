/**
 * Most services start a lease when they grant it, but some when it is requested. Unless a history declares which, a
 * violation must hold for both kinds, and so must a pass.
 */
import { ABSENT, type History } from '../history/history.ts';
import { fencedMutex } from '../models/fenced-mutex.ts';
import type { LockInput, LockResponse } from '../models/lease.ts';
import type { Model } from '../models/model.ts';
import { ownerMutex } from '../models/owner-mutex.ts';
import { field } from '../models/value.ts';
import type { SecondReading } from '../readings/second-reading.ts';
import { excused, type Verdict } from '../verdict.ts';

const undeclared =
  "the service may start a lease at the request, before the lock is free (declare 'leases.startsAt' as grant or request, or in a history, 'startsAt' in each acquire)";

/** The stricter reading that a pass must also hold for, if a lease does not declare its start. */
export function leasesFromGrant(history: History, verdict: Verdict, given: unknown): SecondReading | undefined {
  const model = [fencedMutex, ownerMutex].find((lock) => lock === given);
  if (model === undefined || verdict.kind !== 'pass' || !hasUndeclaredStart(history)) return undefined;
  return {
    history,
    model: startingAtGrant(model),
    doubtOfKey: 'it may depend on when a lease starts',
    doubtOf(second) {
      if (second.kind === 'violation') return excused(undeclared, second.why);
      return second.kind === 'undecided' ? second : undefined;
    },
  };
}

function hasUndeclaredStart({ f, input, names, values }: History): boolean {
  const acquire = names.find('acquire');
  return input.some((id, op) => {
    const value = f[op] === acquire && id !== ABSENT ? values.get(id) : null;
    return field(value, 'ttlMs') !== undefined && field(value, 'startsAt') === undefined;
  });
}

type LockModel = Model<unknown, LockInput, LockResponse>;

const startingAtGrant = (model: LockModel): LockModel => ({
  ...model,
  understand(recorded) {
    const understood = model.understand(recorded);
    if (understood.kind === 'refused' || understood.input.kind !== 'acquire') return understood;
    return { ...understood, input: { ...understood.input, startsAt: understood.input.startsAt ?? 'grant' } };
  },
});
