import type { Report } from '../data/report.ts';
import type { Part } from './markdown.ts';

const maxLogs = 9;
const maxLines = 25;
const maxSimilar = 3;
const maxLineLength = 400;
const alarming = /\b(warn(ing)?|error|fatal|panic|corrupt\w*|exception)\b/i;

const supervisorLog = 'keeper';

export function logParts({ logs, issue }: Report): Part[] {
  const ofNodes = logs.filter(({ node }) => node !== supervisorLog);
  if (ofNodes.length === 0) return [{ prose: 'No output of the nodes was recorded.' }];
  if (issue?.record === undefined)
    return [{ prose: 'The logs are left out, because secrets may not have been removed from those of this run.' }];
  const omitted = ofNodes.slice(maxLogs).map(({ node }) => node);
  return [
    ...ofNodes.slice(0, maxLogs).map(({ node, about, text }): Part => {
      const lines = text.split('\n');
      const shown = relevantLines(lines);
      const selection = shown.length < lines.length ? `; ${shown.length} selected lines` : '';
      return { summary: `${node}: ${about}${selection}`, code: shown.map(shortened).join('\n'), language: 'text' };
    }),
    { prose: omitted.length === 0 ? '' : `The logs of ${omitted.join(', ')} are left out.` },
  ];
}

/** Warnings and errors get up to half of the room. Of lines that differ only in their numbers, the latest are shown. */
function relevantLines(lines: readonly string[]): string[] {
  const similar = Map.groupBy(lines.keys(), (at) => lines[at]!.trim().replaceAll(/\d+/g, '0'));
  const latestFirst = [...similar.values()].flatMap((group) => group.slice(-maxSimilar)).sort((a, b) => b - a);
  const alarms = latestFirst.filter((at) => alarming.test(lines[at]!)).slice(0, maxLines / 2);
  const chosen = new Set([...new Set([...alarms, ...latestFirst])].slice(0, maxLines));
  return lines.filter((_, at) => chosen.has(at));
}

const shortened = (line: string): string =>
  line.length <= maxLineLength ? line : `${line.slice(0, maxLineLength).replace(/\p{Cs}$/u, '')}…`;
