import type { CrashFault } from '../../config/crash-point.ts';
import type { ObservedPoint } from '../../store/crash-record.ts';

interface Scope {
  readonly filter: string | undefined;
  readonly faults: readonly CrashFault[];
  readonly workload: string;
}

const remedy = "lower the system's thresholds or raise --time-limit";

/** What a pass of the search does not cover. */
export function scopeNotes(points: readonly ObservedPoint[], { filter, faults, workload }: Scope): string[] {
  const notes = filter === undefined ? [] : [`only the points that contain '${filter}' were searched`];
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
