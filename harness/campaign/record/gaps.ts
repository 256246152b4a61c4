import { count, counted } from '../../support/format.ts';
import { oneLine } from '../../support/terminal.ts';
import type { CampaignRecord } from './record.ts';

/** The number of planned runs that never finished. A run that was executed twice counts once. */
export const missingRuns = ({ planned, runs }: CampaignRecord): number =>
  planned - new Set(runs.flatMap(({ place, isTrial }, i) => (isTrial ? [] : (place ?? i)))).size;

/** The other shards may have what this one lacks. */
export const isPart = ({ sharding }: CampaignRecord): boolean =>
  sharding !== undefined && sharding.here.length < sharding.of;

/** Describes the shards and runs that an incomplete campaign is missing, one line each. */
export function gapsOf(record: CampaignRecord): string[] {
  const { sharding, planned } = record;
  const missing = missingRuns(record);
  // A single shard is not missing the others, which run elsewhere.
  const isWhole = sharding !== undefined && planned === sharding.planned;
  return [
    ...(isWhole ? missingShards(sharding) : []),
    ...(missing === 0
      ? []
      : [`${count(missing)} of ${counted(planned, 'run')} ${missing === 1 ? 'was' : 'were'} not executed`]),
    ...neverRan(record),
    ...blindFaults(record),
  ];
}

/** A search omits the faults that would miss its system. It may still find a violation, but cannot pass. */
export const omitsBlindFaults = ({ scope }: CampaignRecord): boolean => (scope?.blind?.length ?? 0) > 0;

function blindFaults({ scope }: CampaignRecord): string[] {
  const names = (scope?.blind ?? []).map(({ name }) => name).join(', ');
  return names === ''
    ? []
    : [`${names} would miss the system; a pass needs each to reach it, or to be in excludeFaults`];
}

const maxNamedRuns = 20;

function neverRan({ required = [], runs }: CampaignRecord): string[] {
  const done = new Set(runs.map(({ place }) => place));
  const names = required.filter(({ place }) => !done.has(place)).map(({ name }) => `never ran: ${oneLine(name)}`);
  if (names.length === 0) return [];
  const more = names.length > maxNamedRuns ? [`and ${count(names.length - maxNamedRuns)} more`] : [];
  return [...names.slice(0, maxNamedRuns), ...more, 'a pass needs each of these once: let the campaign run longer'];
}

/** `missing: shards 3, 5 of 5`, or an empty list. */
export function missingShards({ of, here }: { readonly of: number; readonly here: readonly number[] }): string[] {
  const missing = Array.from({ length: of }, (_, i) => i + 1).filter((index) => !here.includes(index));
  return missing.length === 0
    ? []
    : [`missing: shard${missing.length === 1 ? '' : 's'} ${missing.join(', ')} of ${of}`];
}
