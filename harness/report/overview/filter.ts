import { normalizeNemesis } from '../../support/format.ts';
import { type FailureGroup, type RunDot, runsOfCampaign, stateOf } from './overview.ts';
import { formatMinute, isFailure } from './summaries.ts';

/** The fields by which the run list can be filtered. Each is also a URL parameter. */
export const filters = [
  'verdict',
  'system',
  'workload',
  'nemesis',
  'kind',
  'also',
  'fault',
  'date',
  'commit',
  'campaign',
  'bug',
] as const;
export type FilterName = (typeof filters)[number];

export type Filter = Partial<Readonly<Record<FilterName | 'text', string>>>;

/** The associated fault of a failure that has none. An empty value would match every run. */
const noFault = 'none';

/** Selects exactly the runs of the group. */
export const filterOfGroup = ({ system, kind, fault = noFault, isSecondary }: FailureGroup): Filter =>
  isSecondary ? { system, also: kind } : { system, kind, fault };

/** Returns the runs that match all criteria. Each word of `text` must occur in the id, time, headline, command or bugs. */
export function filterRuns(all: readonly RunDot[], { campaign, ...rest }: Filter): readonly RunDot[] {
  const runs = campaign ? runsOfCampaign(all, campaign) : all;
  const filter: Filter = rest;
  const criteria = filters.flatMap((name) => (filter[name] ? [[name, filter[name]] as const] : []));
  const words = (filter.text ?? '').toLowerCase().split(/\s+/).filter(Boolean);
  if (criteria.length + words.length === 0) return runs;
  return runs.filter(
    (run) =>
      criteria.every(([name, value]) =>
        valuesOf(run, name).includes(name === 'nemesis' ? normalizeNemesis(value) : value),
      ) && words.every((word) => containsWord(run, word)),
  );
}

/** The filter values that a run matches. `failed` covers violations and errors. */
export function valuesOf(run: RunDot, name: FilterName): readonly string[] {
  if (name === 'also')
    return (run.otherFailures ?? []).flatMap(({ kind, isRestatement }) => (isRestatement ? [] : kind));
  if (name === 'bug') return run.bugs;
  if (name === 'verdict') return isFailure(run) ? [run.verdict, 'failed'] : [stateOf(run)];
  if (name === 'fault') return run.kind === '' ? [] : [run.fault ?? noFault];
  if (name === 'date') return [run.startedAt.slice(0, 10)];
  if (name === 'nemesis') return [normalizeNemesis(run.nemesis)];
  const value = run[name];
  return value === undefined || value === '' ? [] : [value];
}

const containsWord = ({ id, startedAt, headline, command, bugs }: RunDot, word: string): boolean =>
  [id, formatMinute(startedAt), headline, ...command, ...bugs].some((text) => text.toLowerCase().includes(word));
