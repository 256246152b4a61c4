import { walkName } from '../../../nemesis/fault-list.ts';
import { fieldsIn, isList, type Json } from '../../../system-under-test/contract/json.ts';
import { type Note, noteOf } from '../../schedule/notes.ts';
import { setting } from '../../support/settings.ts';

/** A walk proves nothing about its steps, so a pass says if it took none, or if some failed. */
export function walkNotes(events: readonly Note[]): string[] {
  const end = events.map(noteOf).findLast((note) => note?.name === walkName && !note.begins);
  const { steps, errors } = fieldsIn(end?.noted.evidence?.measured as Json | undefined);
  if (!isList(errors)) return [];
  const notes = errors.slice(0, 1).map((error) => `a step of the random walk failed: ${error}`);
  const isIdle = Object.keys(fieldsIn(steps)).length === 0;
  return isIdle ? [`the random walk completed no step; raise ${setting('time-limit')}`, ...notes] : notes;
}
