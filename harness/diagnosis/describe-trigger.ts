import type { Action } from '../../nemesis/actions/action.ts';
import { compilePattern } from '../../nemesis/fault-list.ts';
import { noteOf } from '../store/schedule/notes.ts';
import { excerptAround } from '../support/excerpt.ts';
import { nsPerMs } from '../support/time.ts';
import { actionKindOf, type FaultEpisode } from './fault-episodes.ts';
import type { RunFacts } from './run-facts.ts';

const maxQuotedLength = 80;

/** ` after n2 logs "sending snapshot"`, or empty if the fault did not wait for a log line. */
export function triggerSuffix(episode: FaultEpisode, { notes, schedule, beganNs }: RunFacts): string {
  const { fault, firstNs } = episode;
  // The actions of a partition's episode are derived, and lack the trigger.
  const startsEpisode = ({ kind, atMs }: Action): boolean =>
    kind === actionKindOf(episode) && Math.abs(beganNs + atMs * nsPerMs - firstNs) < nsPerMs;
  const recorded = schedule?.actions.find((action) => action.trigger !== undefined && startsEpisode(action))?.trigger;
  if (schedule !== undefined && recorded === undefined) return '';
  // Only the notes have the line, and their clock may differ slightly from that of the schedule.
  const trigger = notes
    .toSorted((a, b) => Math.abs(a.time - firstNs) - Math.abs(b.time - firstNs))
    .map((note) => noteOf(note)?.noted.trigger)
    .find((noted) => noted?.fault === (recorded?.fault ?? fault));
  if (trigger === undefined) return '';
  const pattern = compilePattern(trigger.pattern);
  const line = typeof pattern === 'string' ? trigger.line : excerptAround(trigger.line, pattern, maxQuotedLength);
  return ` after ${trigger.node} logs "${line}"`;
}
