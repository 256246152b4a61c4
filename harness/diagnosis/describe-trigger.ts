import { compilePattern } from '../../nemesis/fault-list.ts';
import { noteOf } from '../schedule/notes.ts';
import { excerptAround } from '../support/excerpt.ts';
import { type FaultEpisode, noteDelayNs } from './fault-episodes.ts';
import type { RunFacts } from './run-facts.ts';

const maxQuotedLength = 80;

/** ` after n2 logs "sending snapshot"`, or empty if the fault did not wait for a log line. */
export function triggerSuffix({ actions, fault, firstNs }: FaultEpisode, { notes, schedule }: RunFacts): string {
  const recorded = actions.find((action) => action.trigger !== undefined)?.trigger;
  if (schedule !== undefined && recorded === undefined) return '';
  const trigger = notes
    .filter(({ time }) => time <= firstNs + noteDelayNs)
    .map((note) => noteOf(note)?.noted.trigger)
    .findLast((noted) => noted?.fault === (recorded?.fault ?? fault));
  if (trigger === undefined) return '';
  const pattern = compilePattern(trigger.pattern);
  const line = typeof pattern === 'string' ? trigger.line : excerptAround(trigger.line, pattern, maxQuotedLength);
  return ` after ${trigger.node} logs "${line}"`;
}
