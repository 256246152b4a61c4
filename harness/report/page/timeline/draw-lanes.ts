import { formatOperation } from '../../data/format.ts';
import { failed, ok, rowOf, unknown } from '../../data/operations.ts';
import { isolated } from '../../data/right-to-left.ts';
import { fitText } from './fit-text.ts';
import { labelWidth, nsAt, type Scene, scrolledFrom, xOf, yOf } from './scene.ts';
import { firstEndingAt, type Lane, nextEndingAt, type Strip } from './strips.ts';

const barGap = 2;
const minLabelWidth = 44;
/** Keeps an unsuccessful operation visible among thousands of others. */
const minWidthOf = (outcome: number): number => (outcome === ok ? 1 : 2);

/** Narrower bars merge with their neighbours. */
const minSeparateWidth = 3;

/**
 * Draws one outcome at a time, with the rarer and more severe ones on top, so that successes never hide a failure.
 * `colours` is indexed by outcome.
 */
export function drawLanes(
  context: CanvasRenderingContext2D,
  scene: Scene,
  lanes: readonly Lane[],
  colours: readonly string[],
): void {
  const { laneTops, laneHeight } = scene.layout;
  for (const outcome of [ok, failed, unknown]) {
    for (let lane = 0; lane < lanes.length; lane++) {
      const y = yOf(scene, laneTops[lane]!);
      if (y + laneHeight < scrolledFrom(scene) || y >= scene.height) continue;
      drawStrip(context, scene, lanes[lane]![outcome]!, {
        y,
        colour: colours[outcome]!,
        minWidth: minWidthOf(outcome),
      });
    }
  }
}

interface StripStyle {
  readonly y: number;
  readonly colour: string;
  readonly minWidth: number;
}

/** Snaps to whole pixels, because antialiasing would blend the colours of densely packed bars. */
function drawStrip(
  context: CanvasRenderingContext2D,
  scene: Scene,
  strip: Strip,
  { y, colour, minWidth }: StripStyle,
): void {
  const { rows, startNs, endNs } = strip;
  const { view, width } = scene;
  const top = y + barGap / 2;
  const height = Math.max(1, scene.layout.laneHeight - barGap);
  const perNs = (width - labelWidth) / (view.toNs - view.fromNs);
  const left = labelWidth - view.fromNs * perNs;
  context.fillStyle = colour;
  let pieceFrom = 0;
  let pieceTo = 0;
  let i = firstEndingAt(strip, view.fromNs);
  while (i < rows.length && startNs[i]! <= view.toNs) {
    const from = Math.round(left + startNs[i]! * perNs);
    const to = Math.max(from + minWidth, Math.round(left + endNs[i]! * perNs));
    if (to - from < minSeparateWidth) {
      if (from > pieceTo) {
        if (pieceTo > pieceFrom) context.fillRect(pieceFrom, top, pieceTo - pieceFrom, height);
        pieceFrom = from;
      }
      pieceTo = to;
      // Skip to the first operation that extends beyond this bar's last pixel.
      i = nextEndingAt(strip, i + 1, nsAt(scene, to));
    } else {
      bar(context, scene, { from, to: to - 1, top, height, row: rows[i]! });
      context.fillStyle = colour;
      i++;
    }
  }
  if (pieceTo > pieceFrom) context.fillRect(pieceFrom, top, pieceTo - pieceFrom, height);
}

interface Bar {
  readonly from: number;
  readonly to: number;
  readonly top: number;
  readonly height: number;
  readonly row: number;
}

function bar(context: CanvasRenderingContext2D, scene: Scene, { from, to, top, height, row }: Bar): void {
  const left = Math.max(from, labelWidth);
  const barWidth = Math.min(to, scene.width) - left;
  context.fillRect(left, top, barWidth, height);
  if (barWidth < minLabelWidth || height < 10) return;
  context.fillStyle = scene.colours.onBar;
  context.fillText(
    isolated(fitText(formatOperation(rowOf(scene.operations, row)), barWidth - 6)),
    left + 3,
    top + height / 2 + 0.5,
  );
}

/** Highlights operations on top of all others. */
export function drawRows(context: CanvasRenderingContext2D, scene: Scene, rows: Int32Array, colour: string): void {
  const { laneOf, laneTops, laneHeight, endNs } = scene.layout;
  const { invokedNs } = scene.operations.columns;
  const height = Math.max(2, laneHeight - barGap);
  const drawnTo = new Float64Array(laneTops.length);
  for (const row of rows) {
    if (invokedNs[row]! > scene.view.toNs) break; // rows ascend by invocation
    const lane = laneOf[row]!;
    if (lane < 0 || endNs[row]! < scene.view.fromNs) continue;
    const from = xOf(scene, invokedNs[row]!);
    const to = Math.max(from + 2.5, xOf(scene, endNs[row]!));
    if (to < drawnTo[lane]! + 1) continue;
    drawnTo[lane] = to;
    context.fillStyle = colour;
    bar(context, scene, { from, to, top: yOf(scene, laneTops[lane]!) + barGap / 2, height, row });
  }
}

export function outlineRow(context: CanvasRenderingContext2D, scene: Scene, row: number): void {
  const { laneOf, laneTops, laneHeight, endNs } = scene.layout;
  if (laneOf[row]! < 0) return;
  const from = xOf(scene, scene.operations.columns.invokedNs[row]!);
  const to = Math.max(from + 2, xOf(scene, endNs[row]!));
  context.strokeStyle = scene.colours.text;
  context.lineWidth = 2;
  context.strokeRect(from - 1.5, yOf(scene, laneTops[laneOf[row]!]!) - 0.5, to - from + 3, laneHeight + 1);
}
