import { lowerBound, processLabel } from '../../data/operations.ts';
import { within } from '../canvas.ts';
import { ticks } from '../view.ts';
import { drawFaults } from './draw-faults.ts';
import { drawLanes, drawRows, outlineRow } from './draw-lanes.ts';
import { fitEnd } from './fit-text.ts';
import { axisHeight, labelWidth, type Scene, scrolledFrom, xOf, yOf } from './scene.ts';
import { firstEndingAt } from './strips.ts';

/** Draws only the visible part, so the cost depends on the size of the canvas and not of the history. */
export function draw(context: CanvasRenderingContext2D, scene: Scene): void {
  const { width, height, colours } = scene;
  context.clearRect(0, 0, width, height);
  context.font = '11px ui-monospace, SFMono-Regular, Menlo, Consolas, monospace';
  context.textBaseline = 'middle';
  within(context, [labelWidth, axisHeight, width, height], () => drawGrid(context, scene));
  within(context, [0, scrolledFrom(scene), width, height], () => {
    drawFaults(context, scene, 'scrolled');
    drawLaneLabels(context, scene);
  });
  within(context, [labelWidth, scrolledFrom(scene), width, height], () => {
    context.globalAlpha = scene.matching !== undefined ? 0.25 : 1;
    drawLanes(context, scene, scene.layout.lanes, colours.outcome);
    context.globalAlpha = 1;
    if (scene.matching !== undefined)
      drawLanes(
        context,
        scene,
        scene.matching,
        colours.outcome.map(() => colours.match),
      );
    drawRows(context, scene, scene.involved, colours.violation);
    if (scene.selected !== undefined) outlineRow(context, scene, scene.selected);
  });
  drawFaults(context, scene, 'fixed');
  drawAxis(context, scene);
}

const ticksOf = (scene: Scene) => ticks(scene.view, (scene.width - labelWidth) / 110);

function drawGrid(context: CanvasRenderingContext2D, scene: Scene): void {
  context.fillStyle = scene.colours.line;
  for (const at of ticksOf(scene).atNs) context.fillRect(Math.round(xOf(scene, at)), axisHeight, 1, scene.height);
}

function drawAxis(context: CanvasRenderingContext2D, scene: Scene): void {
  const { atNs, label } = ticksOf(scene);
  context.fillStyle = scene.colours.muted;
  for (const at of atNs) {
    const x = xOf(scene, at);
    if (x + 50 < scene.width) context.fillText(label(at), x + 3, axisHeight / 2);
  }
}

function drawLaneLabels(context: CanvasRenderingContext2D, scene: Scene): void {
  const { laneTops, laneHeight, faults, fixedHeight } = scene.layout;
  if (faults.some(({ top }) => top >= fixedHeight)) return; // node rows have their own labels
  context.fillStyle = scene.colours.muted;
  context.textAlign = 'right';
  const each = Math.max(1, Math.ceil(13 / laneHeight));
  for (let lane = 0; lane < laneTops.length; lane += each) {
    const y = yOf(scene, laneTops[lane]!);
    if (y + laneHeight < scrolledFrom(scene) || y > scene.height) continue;
    context.fillText(fitEnd(laneLabel(scene, lane), labelWidth - 10), labelWidth - 8, y + laneHeight / 2);
  }
  context.textAlign = 'left';
}

/** The process of a client lane at the start of the view, with a plus if another follows it within the view. */
function laneLabel({ layout, view, operations }: Scene, lane: number): string {
  const strips = layout.lanes[lane]!;
  const firstRows = strips.flatMap((strip) => strip.rows[firstEndingAt(strip, view.fromNs)] ?? []);
  const lastRows = strips.flatMap(({ rows, startNs }) => rows[lowerBound(startNs, view.toNs) - 1] ?? []);
  const { process } = operations.columns;
  const first = firstRows.length === 0 ? Math.max(...lastRows) : Math.min(...firstRows);
  if (process[first] === undefined) return '';
  const isShared = lastRows.some((row) => row > first && process[row] !== process[first]);
  return `${processLabel(operations, process[first])}${isShared ? '+' : ''}`;
}
