import { latenessNotes } from '../../store/availability.ts';
import { counted } from '../../support/format.ts';
import type { CampaignRecord, CampaignRun } from '../record/record.ts';

export function notesInCampaign({ runs, kept = [] }: Pick<CampaignRecord, 'runs' | 'kept'>): string[] {
  const declared = runs.flatMap((run) => run.declared?.slice(0, 1) ?? []);
  const ofDeclared = `${counted(declared.length, 'run')} passed with declared behavior, such as: ${declared[0]}`;
  const longest = (field: 'lateRecoveryMs' | 'convergenceMs'): number =>
    runs.reduce((most, { availability }) => Math.max(most, availability?.[field] ?? 0), 0);
  const late = latenessNotes({ lateRecoveryMs: longest('lateRecoveryMs'), convergenceMs: longest('convergenceMs') });
  const ofRuns = runs.map(({ notes, availability = {} }) => ({
    notes: notes?.filter((note) => !latenessNotes(availability).includes(note)) ?? [],
  }));
  return [
    ...(late.length > 0 ? [`at the longest, ${late.join(', and ')}`] : []),
    ...(declared.length > 0 ? [ofDeclared] : []),
    ...notesOfRuns([...ofRuns, ...kept]),
  ];
}

/** Without its numbers, its paths, which have each run's own directory, and the details after a semicolon. */
const gistOf = (note: string): string =>
  note
    .replace(/; .*/s, '')
    .replaceAll(/ \/\S+/g, ' /')
    .replaceAll(/\d[\d,.]*/g, '0');

/** The most frequent first. Similar ones are listed once. */
function notesOfRuns(runs: readonly Pick<CampaignRun, 'notes'>[]): string[] {
  const all = runs.flatMap((run) => (run.notes ?? []).map((note) => ({ run, note })));
  return [...Map.groupBy(all, ({ note }) => gistOf(note)).values()]
    .map((similar) => ({ example: similar[0]?.note, count: new Set(similar.map(({ run }) => run)).size }))
    .sort((a, b) => b.count - a.count)
    .map(({ example, count }) => `${example} (${counted(count, 'run')})`);
}
