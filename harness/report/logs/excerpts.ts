/** Selects the few lines of a log that fit into a bug report. */
import { count, seconds } from '../../support/format.ts';
import type { LogLine, NodeLog } from '../data/inspection.ts';
import type { LogExcerpt } from '../data/report.ts';
import { type Anchors, distanceTo } from './anchors.ts';

const maxLines = 25;
const maxAlarms = 5;
const maxLineLength = 400;
/** Lines within this time of the story compete by their rarity. */
const nearNs = 100e6;
const alarming = /\b(warn(ing)?|error|fatal|panic|corrupt\w*|exception)\b/i;

/** In a busy log, the unusual lines of that moment come first, then the nearest warnings, then the nearest lines. */
export function excerptOf({ node, lines, total, clock, precisionNs }: NodeLog, anchors: Anchors): LogExcerpt {
  const distances = new Map(lines.map((line) => [line, distanceTo({ ...anchors, others: [] }, line, precisionNs)]));
  const nearestFirst = lines.toReversed().sort((a, b) => distances.get(a)! - distances.get(b)!);
  const near = nearestFirst.filter((line) => distances.get(line)! <= nearNs);
  const unusual = similarLines(near)
    .sort((a, b) => a.length - b.length)
    .slice(0, maxLines / 2);
  const alarms = similarLines(nearestFirst.filter(({ text }) => alarming.test(text))).slice(0, maxAlarms);
  const chosen = [...new Set([...[...unusual, ...alarms].map(([first]) => first!), ...nearestFirst])].slice(
    0,
    maxLines,
  );
  const isTimed = chosen.some(({ atNs }) => atNs !== undefined);
  const selection = isTimed && anchors.story.length > 0 ? 'nearest to the violation' : 'from its end';
  const size = chosen.length < total ? `${chosen.length} of ${count(total)} lines, ${selection}` : 'all lines';
  return {
    node,
    about: size + (isTimed && clock === 'node' ? "; times by the node's own clock" : ''),
    text: chosen
      .sort((a, b) => a.number - b.number)
      .map(format)
      .join('\n'),
  };
}

/** Groups the lines that differ only in their numbers. */
const similarLines = (lines: readonly LogLine[]): LogLine[][] => [
  ...Map.groupBy(lines, ({ text }) => text.replaceAll(/\d[\da-f]*/g, '0')).values(),
];

function format({ atNs, text }: LogLine): string {
  const shortened = text.length <= maxLineLength ? text : `${text.slice(0, maxLineLength).replace(/\p{Cs}$/u, '')}…`;
  return atNs === undefined ? shortened : `${seconds(atNs).padStart(10)}  ${shortened}`;
}
