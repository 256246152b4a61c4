/** What the walks of a campaign have tried, and whether a longer search would reach more. */
import type { WalkReached } from '../../store/reached.ts';
import { count, counted } from '../../support/format.ts';
import type { CampaignRecord } from '../record/record.ts';

/** The share of the walks that make up the end of a search. */
const endShare = 0.25;
/** Rare situations never run out, so a search is saturated once its end adds less than this share. */
const minNewShare = 0.05;
const longerFactor = 4;

const walksIn = ({ runs }: CampaignRecord): WalkReached[] => runs.flatMap(({ reached }) => reached?.walk ?? []);

const situationsIn = (walks: readonly WalkReached[]): number =>
  new Set(walks.flatMap(({ steps }) => Object.values(steps).flatMap(({ situations }) => situations))).size;

/** At most one short sentence. Empty unless the campaign is a search that has walked. */
export function saturationOf(record: CampaignRecord): string[] {
  const walks = walksIn(record);
  const all = situationsIn(walks);
  if (record.scope === undefined || all === 0) return [];
  const late = all - situationsIn(walks.slice(0, -Math.ceil(endShare * walks.length)));
  if (late < minNewShare * all)
    return [`reached ${counted(all, 'situation')}; ${late === 0 ? 'none' : `only ${late}`} came up first near its end`];
  return [`still reached new situations at its end (${count(late)} of ${count(all)}); try --for ${longerThan(record)}`];
}

function longerThan({ startedAt, endedAt = startedAt }: CampaignRecord): string {
  const minutes = (longerFactor * (Date.parse(endedAt) - Date.parse(startedAt))) / 60_000;
  return minutes > 50 ? `${Math.ceil(minutes / 60)}h` : `${10 * Math.max(1, Math.ceil(minutes / 10))}m`;
}

/** How often each step was completed, the most frequent first, and the possible steps that never were. */
export function stepLinesOf(record: CampaignRecord): string[] {
  const entries = walksIn(record).flatMap(({ steps }) => Object.entries(steps));
  const totals = Array.from(
    Map.groupBy(entries, ([name]) => name),
    ([name, own]) => ({
      name,
      tried: own.reduce((sum, [, { tried }]) => sum + tried, 0),
      completed: own.reduce((sum, [, { completed }]) => sum + completed, 0),
    }),
  ).sort((a, b) => b.completed - a.completed);
  const lists = {
    steps: totals
      .filter(({ completed }) => completed > 0)
      .map(({ name, completed }) => `${name} (${count(completed)})`),
    'steps that the cluster never followed': totals
      .filter(({ tried, completed }) => tried > 0 && completed === 0)
      .map(({ name }) => name),
    'steps that never ran': totals.filter(({ tried }) => tried === 0).map(({ name }) => name),
  };
  return Object.entries(lists)
    .filter(([, items]) => items.length > 0)
    .map(([title, items]) => `${title}: ${items.join('; ')}`);
}
