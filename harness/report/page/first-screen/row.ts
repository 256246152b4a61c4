import type { NodeSpan } from '../../../diagnosis/node-span.ts';
import { seconds } from '../../../support/format.ts';
import { type Interval, Lanes } from './lanes.ts';
import { clamp, type Plot, xAt } from './plot.ts';
import type { Box, DrawnOperation, PictureContent, Text } from './shapes.ts';
import { textWidth, truncateToWidth, wrapToWidth } from './text-width.ts';

export const laneHeight = 22;
export const leaderHeight = 3;
/** The offset of the text baseline from the top of its lane. */
export const baseLine = 15;
export const padding = 6;
const minBarWidth = 6;
const minBlockWidth = 3;

/** One node's faults and operations. */
export interface Row {
  readonly lanes: number;
  readonly boxes: readonly Box[];
  readonly texts: readonly Text[];
}

export function rowOf(name: string, { spans, operations }: PictureContent, plot: Plot): Row {
  const lanes = new Lanes();
  const boxes: Box[] = [];
  const texts: Text[] = [];
  const put = (parts: { readonly box: Box; readonly text?: Text }): void => {
    boxes.push(parts.box);
    if (parts.text !== undefined) texts.push(parts.text);
  };
  const here = spans.filter(({ node, fromNs, toNs }) => node === name && toNs > plot.fromNs && fromNs < plot.toNs);
  for (const span of here.filter(({ state }) => state !== 'leader')) put(blockOf(span, plot, lanes));
  for (const span of here.filter(({ state }) => state === 'leader')) put(leaderOf(span, plot, lanes));
  for (const drawn of operations.filter(({ row }) => row === name)) {
    const bar = barOf(drawn, plot, lanes);
    boxes.push(bar.box);
    texts.push(...bar.texts);
  }
  return { lanes: lanes.count, boxes, texts };
}

const laneTop = (lane: number): number => leaderHeight + lane * laneHeight;

/** A fault block, with its label inside if it fits. */
function blockOf(
  { state, label = state, text, fromNs, toNs }: NodeSpan,
  plot: Plot,
  lanes: Lanes,
): { box: Box; text?: Text } {
  const from = Math.min(xAt(plot, fromNs), plot.right - minBlockWidth);
  const to = Math.max(from + minBlockWidth, xAt(plot, toNs));
  const { lane } = lanes.take([{ from, to }]);
  const title = `${text}, ${seconds(fromNs)} to ${seconds(toNs)}`;
  const box: Box = { x: from, y: laneTop(lane), width: to - from, height: laneHeight, tone: state, title };
  const caption = [text, label].find((each) => textWidth(each) + 2 * padding <= to - from);
  if (caption === undefined) return { box };
  return { box, text: { x: from + padding, y: laneTop(lane) + baseLine, text: caption, tone: 'on-dark' } };
}

/** A line above the lanes, labelled if there is space. */
function leaderOf({ text, fromNs, toNs }: NodeSpan, plot: Plot, lanes: Lanes): { box: Box; text?: Text } {
  const from = xAt(plot, fromNs);
  const to = xAt(plot, toNs);
  const title = `${text}, ${seconds(fromNs)} to ${seconds(toNs)}`;
  const box: Box = { x: from, y: 0, width: Math.max(1, to - from), height: leaderHeight, tone: 'leader', title };
  const width = textWidth('leader') + 2 * padding;
  const places = lanes.starts(from).map((start) => ({ from: start, to: start + width }));
  const found = lanes.find(places.filter((place) => place.to <= to));
  if (found === undefined) return { box };
  const { lane, place } = found;
  return { box, text: { x: place.from + padding, y: laneTop(lane) + baseLine, text: 'leader', tone: 'leader' } };
}

interface Labelled extends Interval {
  readonly textX: number;
  /** Whether the label is inside the bar. */
  readonly inside?: boolean;
}

/**
 * An operation as a bar, labelled inside, after, before or else below it. An operation outside the window is drawn at
 * the edge, with its time.
 */
function barOf(drawn: DrawnOperation, plot: Plot, lanes: Lanes): { box: Box; texts: Text[] } {
  const { operation, role, atNs, fromNs, toNs } = drawn;
  const from = clamp(xAt(plot, fromNs), plot.left, plot.right - minBarWidth);
  const to = Math.max(from + minBarWidth, xAt(plot, toNs));
  const outside = toNs < plot.fromNs ? `◂ ${seconds(atNs)} ` : fromNs > plot.toNs ? `▸ ${seconds(atNs)} ` : '';
  const caption = outside + drawn.text;
  const beside = placesBeside(caption, from, to, plot);
  const { lane, place } = lanes.take<Interval & Partial<Labelled>>(beside.length > 0 ? beside : [{ from, to }]);
  const lines =
    place.textX === undefined
      ? below(caption, from, lane, plot, lanes)
      : [{ textX: place.textX, text: caption, textLane: lane }];
  const box: Box = {
    x: from,
    y: laneTop(lane) + 2,
    width: to - from,
    height: laneHeight - 4,
    tone: role,
    operation,
    title: `${drawn.text}, ${seconds(fromNs)} to ${seconds(toNs)}`,
  };
  const tone = place.inside ? 'on-dark' : role === 'culprit' ? 'culprit' : 'text';
  const texts = lines.map(
    ({ textX, text, textLane }): Text => ({ x: textX, y: laneTop(textLane) + baseLine, text, tone, operation }),
  );
  return { box, texts };
}

/** The placements in which the bar and its whole label fit on one line. */
function placesBeside(caption: string, from: number, to: number, { left, right }: Plot): Labelled[] {
  const width = textWidth(caption);
  if (width + 2 * padding <= to - from) return [{ from, to, textX: from + padding, inside: true }];
  const after = { from, to: to + padding + width, textX: to + padding };
  const before = { from: from - padding - width, to, textX: from - padding - width };
  return [after, before].filter((place) => place.from >= left && place.to <= right);
}

/** Places the label below the bar, on at most two lines. */
function below(caption: string, from: number, lane: number, { left, right }: Plot, lanes: Lanes) {
  const maxWidth = right - left;
  const [first = '', ...more] = wrapToWidth(caption, maxWidth);
  let textLane = lane;
  return [first, ...(more.length === 0 ? [] : [truncateToWidth(more.join(' '), maxWidth)])].map((text) => {
    const width = textWidth(text);
    const textX = clamp(from, left, right - width);
    textLane = lanes.take([{ from: textX, to: textX + width }], textLane + 1).lane;
    return { text, textX, textLane };
  });
}
