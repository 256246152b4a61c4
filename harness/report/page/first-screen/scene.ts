import { ticks } from '../view.ts';
import { captionOf, histogram, histogramHeight, histogramPlotOf } from './histogram.ts';
import { legendOf } from './legend.ts';
import { clamp, type Plot, xAt } from './plot.ts';
import { baseLine, laneHeight, leaderHeight, padding, rowOf } from './row.ts';
import type { Box, PictureContent, Scene, Text } from './shapes.ts';
import { textWidth, truncateToWidth } from './text-width.ts';

const rowGap = 8;
const captionHeight = 24;
const lensHeight = 14;

/** Lays out the picture for a width, as boxes and texts whose labels never overlap. Pure. */
export function sceneOf(subject: PictureContent, width: number): Scene {
  const names = rowNames(subject);
  const left = Math.min(width * 0.3, Math.max(0, ...names.map(textWidth)) + 8);
  const plot: Plot = { left, right: width - 1, ...subject.window };
  const boxes: Box[] = [];
  const texts: Text[] = [];
  let y = 0;
  const { affected } = subject;
  let lens: Scene['lens'];
  if (affected !== undefined) {
    const over = histogramPlotOf(affected, plot);
    texts.push({
      x: left,
      y: baseLine,
      text: captionOf(affected, over !== plot, width - left),
      tone: 'muted',
    });
    boxes.push(...histogram(affected, over, captionHeight));
    y = captionHeight + histogramHeight + rowGap;
    if (over !== plot) {
      const from = xAt(over, plot.fromNs);
      const to = xAt(over, plot.toNs);
      lens = [
        [from, captionHeight],
        [Math.max(to, from + 2), captionHeight],
        [Math.max(to, from + 2), captionHeight + histogramHeight],
        [plot.right, y + lensHeight],
        [left, y + lensHeight],
        [from, captionHeight + histogramHeight],
      ];
      y += lensHeight;
    }
  }
  for (const name of names) {
    const row = rowOf(name, subject, plot);
    const height = leaderHeight + row.lanes * laneHeight;
    boxes.push({ x: left, y, width: plot.right - left, height, tone: 'row' });
    texts.push({
      x: left - 8,
      y: y + leaderHeight + baseLine,
      text: truncateToWidth(name, left - 8),
      tone: 'text',
      anchor: 'end',
    });
    boxes.push(...row.boxes.map((box) => ({ ...box, y: box.y + y })));
    texts.push(...row.texts.map((text) => ({ ...text, y: text.y + y })));
    y += height + rowGap;
  }
  texts.push(...axis(plot, y + baseLine));
  const legend = legendOf(subject, boxes, width, y + laneHeight);
  boxes.push(...legend.boxes);
  texts.push(...legend.texts);
  return {
    width,
    height: legend.bottom,
    boxes,
    texts: texts.filter(({ text }) => text !== ''),
    ...(lens && { lens }),
  };
}

/** All nodes, plus the clients of operations whose node is unknown. */
function rowNames({ nodes, operations }: PictureContent): string[] {
  const known = new Set(nodes);
  return [...nodes, ...new Set(operations.map(({ row }) => row).filter((row) => !known.has(row)))];
}

const tickWidth = 76;

function axis(plot: Plot, y: number): Text[] {
  const { atNs, label } = ticks(plot, (plot.right - plot.left) / tickWidth);
  let free = plot.left;
  return atNs.flatMap((ns) => {
    const text = label(ns);
    const half = textWidth(text) / 2;
    const x = clamp(xAt(plot, ns), plot.left + half, plot.right - half);
    if (x - half < free) return [];
    free = x + half + padding;
    return [{ x, y, text, tone: 'muted' as const, anchor: 'middle' as const }];
  });
}
