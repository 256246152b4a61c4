/** A fault whose log line never came has tested nothing, and its pattern may have a typo. */

import { type MissedTrigger, missedTriggerNote } from '../../../nemesis/trigger.ts';
import type { CoverageCheck } from '../../store/conditions.ts';
import { condition } from '../../store/conditions.ts';
import type { Note } from '../../store/schedule/notes.ts';
import { defined } from '../../support/defined.ts';
import { counted } from '../../support/format.ts';
import { setting } from '../../support/settings.ts';

export const missedTriggersIn = (notes: readonly Note[]): MissedTrigger[] =>
  notes.flatMap(({ f, value }) => (f === missedTriggerNote ? [value as MissedTrigger] : []));

/** One unmet check for each fault and pattern. */
export function triggerCoverage(missed: readonly MissedTrigger[]): CoverageCheck[] {
  return [...Map.groupBy(missed, ({ fault, pattern }) => `${fault}@${pattern}`).values()].map((same) => {
    const { fault, pattern, replayed } = defined(same[0], 'no group is empty');
    const what = replayed
      ? `the replay left out ${counted(same.length, 'injection')} of fault '${fault}': no node logged a line that matches ${pattern} in time ` +
        '(remedy: replay again; if the program no longer logs this line, start a new run with another pattern)'
      : `fault '${fault}' was never injected: no node logged a line that matches ${pattern} while the fault waited ` +
        `(remedy: compare the pattern with the .log files of the run; if it is correct, add a fault that causes the line, or raise ${setting('time-limit')})`;
    const doubt = replayed ? 'missed-fault' : 'untested-fault';
    return { ...condition('fault-trigger', fault), ok: false, what, cause: 'missed', doubt };
  });
}
