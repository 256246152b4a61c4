/** A run of `resize` passes only if every planned change took effect. */
import { resizeName } from '../../../nemesis/faults/resize.ts';
import { fieldsIn, isList, type Json } from '../../../system-under-test/contract/json.ts';
import { type CoverageCheck, condition } from '../../store/conditions.ts';
import type { Note } from '../../store/schedule/notes.ts';
import { setting } from '../../support/settings.ts';
import { finalLogOf } from './walk-coverage.ts';

const textsIn = (list: Json | undefined): string[] => (isList(list) ? list.map(String) : []);

export function resizeCoverage(events: readonly Note[]): CoverageCheck[] {
  const { planned, reached, errors, partitionMiss, outage } = finalLogOf(resizeName, events);
  if (textsIn(planned).length === 0) return [];
  const about = condition('fault-action', resizeName);
  if (outage !== undefined) {
    const { members, ms } = fieldsIn(outage);
    const what = `with the members ${textsIn(members).join(', ')} and no fault, the cluster did not serve for ${Math.round(Number(ms) / 1000)} s`;
    return [{ ...about, ok: false, doubt: 'outage', what }];
  }
  if (typeof partitionMiss === 'string') {
    const what = `the partitions of ${resizeName} are unproven: ${partitionMiss}; without them, use ${setting('nemesis', `${resizeName}:restarts`)}`;
    return [{ ...about, ok: false, doubt: 'missed-fault', what }];
  }
  const change = textsIn(planned).find((one) => !textsIn(reached).includes(one));
  if (change === undefined) return [{ ...about, ok: true, what: `${resizeName} could ${textsIn(planned).join(', ')}` }];
  const error = textsIn(errors).find((one) => one.startsWith(`${change}:`));
  const what =
    error === undefined
      ? `${resizeName} ended before it could ${change} and serve again`
      : `${resizeName} failed to ${error}; if the system cannot do that, list its 'sizes', or put resize in 'excludeFaults'`;
  return [{ ...about, ok: false, what, ...(error !== undefined && { doubt: 'missed-fault' }) }];
}
