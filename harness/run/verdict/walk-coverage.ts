/** A walk proves nothing about its steps, so a pass needs at least one, and an election if the system promises them. */
import { walkName } from '../../../nemesis/fault-list.ts';
import { withoutFailoverRemedy } from '../../../nemesis/faults/succession.ts';
import { fieldsIn, isList, type Json } from '../../../system-under-test/contract/json.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import { type Note, noteOf } from '../../store/schedule/notes.ts';
import { setting } from '../../support/settings.ts';

/** What a fault measured when it was healed. Empty without that fault, and in a replay. */
export function finalLogOf(fault: string, events: readonly Note[]): ReturnType<typeof fieldsIn> {
  const end = events.map(noteOf).findLast((note) => note?.name === fault && !note.begins);
  return fieldsIn(end?.noted.evidence?.measured as Json | undefined);
}

export function walkCoverage(events: readonly Note[], leaderChanges = 0): CoverageCheck[] {
  const { steps, missedFailover } = finalLogOf(walkName, events);
  const unmet = (what: string): CoverageCheck[] => [{ ...condition('fault-action', walkName), ok: false, what }];
  if (missedFailover === true && leaderChanges === 0)
    return unmet(`the random walk never saw a new leader; ${withoutFailoverRemedy}`);
  if (steps === undefined || Object.keys(fieldsIn(steps)).length > 0) return [];
  const [cause = `raise ${setting('time-limit')}, and list partition, kill or pause with it`] = walkNotes(events);
  return unmet(`the random walk completed no step; ${cause}`);
}

export function walkNotes(events: readonly Note[]): string[] {
  const { errors } = finalLogOf(walkName, events);
  return isList(errors) ? errors.slice(0, 1).map((error) => `a step of the random walk failed: ${error}`) : [];
}
