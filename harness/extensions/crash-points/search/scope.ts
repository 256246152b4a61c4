import type { ObservedPoint } from '../../../store/crash-record.ts';
import type { RunSummary } from '../../../store/run-summary.ts';
import { counted } from '../../../support/format.ts';
import { type CrashFault, holdMs } from '../point-syntax.ts';

interface Scope {
  readonly filter: string | undefined;
  readonly faults: readonly CrashFault[];
  readonly workload: string;
  readonly occurrences: number;
}

const remedy = "lower the system's thresholds or raise --time-limit";

/** What a pass of the search does not cover. */
export function scopeNotes(
  points: readonly ObservedPoint[],
  { filter, faults, workload, occurrences }: Scope,
): string[] {
  const notes = filter === undefined ? [] : [`only the points that contain '${filter}' were searched`];
  const tested = occurrences > 0 ? `up to ${occurrences + 1} occurrences` : 'one occurrence';
  notes.push(`each point was tested at ${tested} (see --occurrences); file names that differ only at a * count as one`);
  if (faults.some((fault) => fault !== 'disk:error'))
    notes.push(`an early acknowledgement was seen only if it reached its client within ${holdMs} ms`);
  const rotating = points.filter(
    ({ phase, step }) => phase === 'load' && /^(creation|rename|removal|truncation)/.test(step),
  );
  const once = rotating.find(({ count }) => count === 1);
  if (rotating.length === 0) notes.push(`no file was rotated or replaced during the load; to test that, ${remedy}`);
  if (once !== undefined)
    notes.push(`the ${once.step} occurred only once in the load, and a later one may destroy older data; ${remedy}`);
  if (workload === 'register')
    notes.push('in the workload register, a later write can hide a lost one; set finds more');
  if (faults.includes('power')) notes.push('after the load began, no power loss discarded the writes from before it');
  return notes;
}

/** The notes of the tests that passed, without the `known` ones. Those that differ only in numbers are joined. */
export function notesOfTests(
  passed: readonly Pick<RunSummary, 'notes' | 'declared'>[],
  known: readonly string[],
): string[] {
  const withoutNumbers = (note: string): string => note.replaceAll(/\d[\d,.]*/g, '');
  const all = passed.flatMap(({ notes = [], declared = [] }) => [...notes, ...declared]);
  const groups = Map.groupBy(all, withoutNumbers);
  for (const note of known) groups.delete(withoutNumbers(note));
  return Array.from(groups.values(), (alike) => `in ${counted(alike.length, 'run')}: ${alike[0]}`);
}
