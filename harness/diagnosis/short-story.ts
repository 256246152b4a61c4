import { formatTime } from '../diagnosis/grammar.ts';
import type { StoryLine } from '../store/diagnosis.ts';

const maxLines = 7;
const maxCited = 6;
const minEvents = 4;

/** The culprit and its causes, and the last events before the culprit. */
export function shortStory(story: readonly StoryLine[]): string[] {
  const culpritNs = (story.findLast(({ role }) => role === 'culprit') ?? story.at(-1))?.atNs ?? 0;
  const withRole = (role: StoryLine['role']): StoryLine[] => story.filter((line) => line.role === role).reverse();
  const cited = [...withRole('culprit'), ...withRole('cause'), ...withRole('witness')].slice(0, maxCited);
  const events = story.filter(({ role, atNs }) => role === undefined && atNs <= culpritNs).reverse();
  const kept = [...cited, ...events.slice(0, Math.max(minEvents, maxLines - cited.length))];
  return story.flatMap((line, at) => {
    if (kept.includes(line)) return `${formatTime(line.atNs)}  ${line.text}`;
    const previous = story[at - 1];
    return previous !== undefined && kept.includes(previous) && line.atNs <= culpritNs ? '…' : [];
  });
}
