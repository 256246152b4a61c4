import type { StoryLine } from '../store/diagnosis.ts';
import type { RunFacts } from './run-facts.ts';

const maxLines = 3;

/** The system's `logEvents` that these nodes logged in an interval: the last of each name at each node. */
export function logEventLines(nodes: readonly string[], fromNs: number, toNs: number, { logs }: RunFacts): StoryLine[] {
  const lines = nodes.flatMap((node) =>
    Object.entries(logs?.nodes[node]?.eventsNs ?? {}).flatMap(([name, timesNs]) => {
      const within = timesNs.filter((ns) => ns >= fromNs && ns <= toNs);
      const atNs = within.at(-1);
      const text = `${node} logs the event '${name}'${within.length > 1 ? ' again' : ''}`;
      return atNs === undefined ? [] : [{ atNs, text }];
    }),
  );
  return lines.sort((a, b) => a.atNs - b.atNs).slice(-maxLines);
}
