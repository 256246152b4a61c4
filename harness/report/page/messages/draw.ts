import { isDropped, payloadOf } from '../../data/messages.ts';
import { none } from '../../data/operations.ts';
import { type Arrow, positionOf } from '../../data/sequence.ts';
import { within } from '../canvas.ts';
import { characterWidth, fitText } from '../timeline/fit-text.ts';
import { gutterWidth, headerHeight, laneWidthOf, lineOf, type Scene, xOfLane, yOf } from './scene.ts';

type Context = CanvasRenderingContext2D;

const textHeight = 12;
/** More arrows than this merge into a solid area, so only an even sample is drawn. */
export const maxArrows = 2_000;

export function draw(context: Context, scene: Scene): void {
  const { width, height, colours, lanes } = scene;
  context.clearRect(0, 0, width, height);
  context.font = '11px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace';
  context.textBaseline = 'middle';
  context.lineJoin = 'round';
  within(context, [gutterWidth, headerHeight, width, height], () => {
    drawFaults(context, scene);
    context.fillStyle = colours.line;
    for (const lane of lanes.keys()) context.fillRect(Math.round(xOfLane(scene, lane)) - 1, 0, 2, height);
    drawArrows(context, scene);
  });
  within(context, [0, headerHeight, width, height], () => drawTimes(context, scene));
  context.fillStyle = colours.lane;
  context.fillRect(0, 0, width, headerHeight);
  within(context, [gutterWidth, 0, width, headerHeight], () => {
    context.fillStyle = colours.text;
    context.textAlign = 'center';
    for (const [lane, name] of lanes.entries())
      context.fillText(fitText(name, laneWidthOf(scene)), xOfLane(scene, lane), headerHeight / 2);
  });
}

/** A node's faults cover its lane. Faults without nodes cover all lanes. */
function drawFaults(context: Context, scene: Scene): void {
  const { lanes, sequence, colours } = scene;
  for (const { name, bars, isNode } of scene.faultRows) {
    if (isNode && !lanes.includes(name)) continue;
    const width = isNode ? laneWidthOf(scene) - 4 : scene.width;
    const left = isNode ? xOfLane(scene, lanes.indexOf(name)) - width / 2 : gutterWidth;
    for (const { what, fromNs, toNs } of bars) {
      const top = Math.max(headerHeight, yOf(scene, positionOf(sequence, fromNs)));
      const bottom = Math.min(scene.height, yOf(scene, positionOf(sequence, toNs + 1)));
      if (bottom <= top) continue;
      context.fillStyle = colours.fault(what);
      context.globalAlpha = 0.3;
      context.fillRect(left, top, width, bottom - top);
      context.globalAlpha = 1;
    }
  }
}

function drawArrows(context: Context, scene: Scene): void {
  const { visible, focus, selected } = scene;
  const stride = Math.ceil(visible.length / maxArrows);
  const isMarked = ({ at }: Arrow): boolean => at === selected || focus.has(at);
  const sample = visible.filter((arrow, i) => i % stride === 0 && !isMarked(arrow));
  const drawn = [...sample, ...visible.filter(isMarked)];
  for (const arrow of drawn) drawArrow(context, scene, arrow);
  if (yOf(scene, 1) - yOf(scene, 0) < textHeight / 3) return;
  // A step has at most one send, so labels can only collide when the steps are lower than the text.
  let freeY = 0;
  for (const arrow of drawn.toSorted((a, b) => a.fromStep - b.fromStep)) {
    const y = yOf(scene, arrow.fromStep);
    if (y < freeY) continue;
    drawLabel(context, scene, arrow);
    freeY = y + textHeight - 1;
  }
}

function drawArrow(context: Context, scene: Scene, arrow: Arrow): void {
  const { colours, selected, focus } = scene;
  const { x1, y1, x2, y2, targetX } = lineOf(scene, arrow);
  const { at, message } = arrow;
  const colour = isDropped(message) ? colours.violation : colours.outcome[message.fate === 'delivered' ? 0 : 2];
  const stroke = (dashes: number[], ...points: [x: number, y: number][]): void => {
    context.setLineDash(dashes);
    context.beginPath();
    for (const [x, y] of points) context.lineTo(x, y);
    context.stroke();
  };
  context.strokeStyle = at === selected ? colours.text : colour;
  context.lineWidth = at === selected ? 3 : focus.has(at) ? 2 : 1;
  stroke(message.request === none ? [] : [5, 3], [x1, y1], [x2, y2]);
  if (isDropped(message)) {
    stroke([], [x2 - 4, y2 - 4], [x2 + 4, y2 + 4]);
    stroke([], [x2 - 4, y2 + 4], [x2 + 4, y2 - 4]);
    context.lineWidth = 1;
    stroke([1, 4], [x2, y2], [targetX, y2]);
  } else if (message.fate === 'delivered') {
    const angle = Math.atan2(y2 - y1, x2 - x1);
    const barb = (by: number): [number, number] => [x2 - 8 * Math.cos(angle + by), y2 - 8 * Math.sin(angle + by)];
    stroke([], barb(-0.4), [x2, y2], barb(0.4));
  }
}

function drawLabel(context: Context, scene: Scene, arrow: Arrow): void {
  const { x1, y1, x2 } = lineOf(scene, arrow);
  const { type, fate, text } = arrow.message;
  const title = `${fitText(type, 200)}${fate === 'delivered' ? '' : ` (${fate})`}`;
  const room = Math.abs(x2 - x1) - 16 - (title.length + 1) * characterWidth;
  const label = room < 40 ? title : `${title} ${fitText(payloadOf(text).replaceAll('"', ''), room)}`.trimEnd();
  const width = context.measureText(label).width;
  const wanted = x2 > x1 ? x1 + 6 : x1 - 6 - width;
  const isSenderVisible = x1 >= gutterWidth && x1 <= scene.width;
  const x = isSenderVisible ? Math.max(gutterWidth, Math.min(scene.width - width, wanted)) : wanted;
  const y = y1 < headerHeight ? y1 - 8 : Math.max(y1 - 8, headerHeight + textHeight / 2);
  context.setLineDash([]);
  context.lineWidth = 3;
  context.strokeStyle = scene.colours.surface;
  context.strokeText(label, x, y);
  context.fillStyle = isDropped(arrow.message) ? scene.colours.violation : scene.colours.text;
  context.fillText(label, x, y);
}

/** Labels steps with their times, and marks where messages were left out. */
function drawTimes(context: Context, scene: Scene): void {
  const { sequence, steps, colours, width, height } = scene;
  const stride = Math.ceil(((steps.to - steps.from) * 18) / height);
  context.fillStyle = colours.muted;
  context.textAlign = 'right';
  let previous = '';
  const end = Math.min(steps.to, sequence.stepNs.length);
  for (let step = Math.floor(steps.from / stride) * stride; step < end; step += stride) {
    const label = `${(sequence.stepNs[step]! / 1e9).toFixed(3)} s`;
    if (label !== previous) context.fillText(label, gutterWidth - 6, yOf(scene, step + 0.7));
    previous = label;
  }
  for (const { fromNs } of scene.gaps) {
    const y = yOf(scene, positionOf(sequence, fromNs));
    for (let x = 0; x < width; x += 12) context.fillRect(x, y, 6, 1);
    context.fillText('messages left out', width - 6, y - 7);
  }
}
