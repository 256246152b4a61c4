import { normalizeNemesis } from '../../support/format.ts';
import type { RunDot } from './overview.ts';
import { isFailure } from './summaries.ts';

/** The fields by which the run list can be filtered. Each is also a URL parameter. */
export const filters = [
  'verdict',
  'system',
  'workload',
  'nemesis',
  'kind',
  'also',
  'fault',
  'commit',
  'campaign',
  'bug',
] as const;
export type FilterName = (typeof filters)[number];

export type Filter = Partial<Readonly<Record<FilterName | 'text', string>>>;

/** Returns the runs that match all criteria. Each word of `text` must occur in the id, headline, command or bugs. */
export function filterRuns(runs: readonly RunDot[], filter: Filter): readonly RunDot[] {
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
  if (name === 'also') return (run.otherFailures ?? []).map(({ kind }) => kind);
  if (name === 'bug') return run.bugs;
  if (name === 'verdict') return isFailure(run) ? [run.verdict, 'failed'] : [run.verdict];
  if (name === 'nemesis') return [normalizeNemesis(run.nemesis)];
  const value = run[name];
  return value === undefined || value === '' ? [] : [value];
}

const containsWord = ({ id, headline, command, bugs }: RunDot, word: string): boolean =>
  [id, headline, ...command, ...bugs].some((text) => text.toLowerCase().includes(word));
