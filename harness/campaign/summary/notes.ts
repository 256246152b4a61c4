import { latenessNotes } from '../../store/availability.ts';
import { counted } from '../../support/format.ts';
import type { CampaignRecord, CampaignRun, KeptInRecord } from '../record/record.ts';

type NotedRecord = Pick<CampaignRecord, 'runs' | 'kept'>;

/** A run, or the test of a kept finding. */
export type NoteSource = CampaignRun | KeptInRecord;

interface Note {
  readonly text: string;
  readonly sources: readonly NoteSource[];
}

export const notesInCampaign = (record: NotedRecord): string[] => notesWithSources(record).map(({ text }) => text);

export function notesWithSources({ runs, kept = [] }: NotedRecord): Note[] {
  const ofRuns = runs.flatMap((source) =>
    (source.notes ?? [])
      .filter((text) => !latenessNotes(source.availability ?? {}).includes(text))
      .map((text) => ({ source, text })),
  );
  const ofKept = kept.flatMap((source) => (source.notes ?? []).map((text) => ({ source, text })));
  return [...longestDelays(runs), ...declaredBehavior(runs), ...merged([...ofRuns, ...ofKept])];
}

function longestDelays(runs: readonly CampaignRun[]): Note[] {
  const delays = (['lateRecoveryMs', 'convergenceMs'] as const).flatMap((field) => {
    const delayOf = ({ availability }: CampaignRun): number => availability?.[field] ?? 0;
    const [source] = runs.toSorted((a, b) => delayOf(b) - delayOf(a));
    return source === undefined ? [] : latenessNotes({ [field]: delayOf(source) }).map((text) => ({ source, text }));
  });
  if (delays.length === 0) return [];
  return [{ text: `at the longest, ${delays.map(({ text }) => text).join(', and ')}`, sources: sourcesOf(delays) }];
}

function declaredBehavior(runs: readonly CampaignRun[]): Note[] {
  const sources = runs.filter(({ declared = [] }) => declared.length > 0);
  const example = sources[0]?.declared?.[0];
  if (example === undefined) return [];
  return [{ text: `${counted(sources.length, 'run')} passed with declared behavior, such as: ${example}`, sources }];
}

/** Without its numbers, its paths, which have each run's own directory, and the details after a semicolon. */
const gistOf = (note: string): string =>
  note
    .replace(/; .*/s, '')
    .replaceAll(/ \/\S+/g, ' /')
    .replaceAll(/\d[\d,.]*/g, '0');

/** The most frequent first. Similar ones are listed once. */
function merged(all: readonly { readonly source: NoteSource; readonly text: string }[]): Note[] {
  return [...Map.groupBy(all, ({ text }) => gistOf(text)).values()]
    .map((similar) => ({ example: similar[0]?.text, sources: sourcesOf(similar) }))
    .sort((a, b) => b.sources.length - a.sources.length)
    .map(({ example, sources }) => ({ text: `${example} (${counted(sources.length, 'run')})`, sources }));
}

const sourcesOf = (notes: readonly { readonly source: NoteSource }[]): NoteSource[] => [
  ...new Set(notes.map(({ source }) => source)),
];
