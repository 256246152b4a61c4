import { stateNamesOf } from '../state-names.ts';
import { baseLine, laneHeight, leaderHeight, padding } from './row.ts';
import type { Box, PictureContent, Text, Tone } from './shapes.ts';
import { textWidth, truncateToWidth } from './text-width.ts';

const swatch = 10;
const gap = 18;

const roleNames = [
  ['culprit', 'the wrong response'],
  ['cause', 'makes it wrong'],
  ['witness', 'reveals it'],
] as const;

/** Names each colour that is drawn, on as many lines as the width needs. */
export function legendOf({ spans }: PictureContent, drawn: readonly Box[], width: number, top: number) {
  const states = stateNamesOf(spans.map(({ state, label }) => ({ what: state, label })));
  const names: (readonly [Tone, string])[] = [...roleNames, ...states];
  const boxes: Box[] = [];
  const texts: Text[] = [];
  let x = 0;
  let y = top;
  for (const [tone, name] of names.filter(([tone]) => drawn.some((box) => box.tone === tone))) {
    const text = truncateToWidth(name, width - swatch - padding);
    const entryWidth = swatch + padding + textWidth(text);
    if (x + entryWidth > width) [x, y] = [0, y + laneHeight];
    const height = tone === 'leader' ? leaderHeight : swatch;
    boxes.push({ x, y: y + (laneHeight - height) / 2, width: swatch, height, tone });
    texts.push({ x: x + swatch + padding, y: y + baseLine, text, tone: 'muted' });
    x += entryWidth + gap;
  }
  return { boxes, texts, bottom: boxes.length === 0 ? top : y + laneHeight };
}
