import type uPlot from 'uplot';
import { lowerBound, none, type Operations, ok, outcomes } from '../data/operations.ts';
import { isOfKind, type Kind } from '../data/series.ts';
import type { Colours } from './colours.ts';
import type { View } from './view.ts';

/** Selects the operations of a latency chart. */
export interface LatencySelection {
  readonly operations: Operations;
  readonly view: View;
  readonly kind: Kind;
}

/** The lower bound of the logarithmic scale. */
const minLatencyMs = 0.001;

export function eachLatency(
  { operations, view, kind }: LatencySelection,
  visit: (row: number, ms: number) => void,
): void {
  const { invokedNs, completedNs, f } = operations.columns;
  const end = lowerBound(invokedNs, view.toNs, operations.length);
  for (let row = lowerBound(invokedNs, view.fromNs, operations.length); row < end; row++) {
    if (completedNs[row] === none || !isOfKind(f[row]!, kind)) continue;
    visit(row, Math.max(minLatencyMs, (completedNs[row]! - invokedNs[row]!) / 1e6));
  }
}

/**
 * Draws a dot per operation, at most one per grid cell, where the worst outcome wins. The dots are painted into a small
 * bitmap with one pixel per cell and then scaled up, so drawing a million costs no more than drawing a thousand.
 */
export function drawScatter(plot: uPlot, selection: LatencySelection, colours: Colours): void {
  const { left, top, width, height } = plot.bbox;
  const size = Math.max(2, Math.round(1.6 * devicePixelRatio));
  const columns = Math.ceil(width / size);
  const rows = Math.ceil(height / size);
  const worstOutcome = new Uint8Array(columns * rows);
  const { invokedNs, outcome } = selection.operations.columns;
  const xOf = linearScale(plot, 'x', selection.view.fromNs / 1e9, selection.view.toNs / 1e9, (second) => second);
  const yOf = linearScale(plot, 'y', 0.1, 10, Math.log10);
  eachLatency(selection, (row, ms) => {
    const x = Math.floor((xOf(invokedNs[row]! / 1e9) - left) / size);
    const y = Math.floor((yOf(ms) - top) / size);
    if (x < 0 || x >= columns || y < 0 || y >= rows) return;
    const cell = y * columns + x;
    if (worstOutcome[cell]! <= outcome[row]!) worstOutcome[cell] = outcome[row]! + 1;
  });
  const dots = document.createElement('canvas');
  dots.width = columns;
  dots.height = rows;
  const context = dots.getContext('2d', { willReadFrequently: true })!;
  const pixelColours = pixelColoursOf(context, colours);
  const pixels = context.createImageData(columns, rows);
  const paint = new Uint32Array(pixels.data.buffer);
  for (let cell = 0; cell < paint.length; cell++)
    if (worstOutcome[cell] !== 0) paint[cell] = pixelColours[worstOutcome[cell]! - 1]!;
  context.putImageData(pixels, 0, 0);
  plot.ctx.save();
  plot.ctx.imageSmoothingEnabled = false;
  plot.ctx.drawImage(dots, left, top, columns * size, rows * size);
  plot.ctx.restore();
}

/** The outcome colours as packed RGBA pixels. */
function pixelColoursOf(context: CanvasRenderingContext2D, colours: Colours): Uint32Array {
  for (const [outcome, colour] of colours.outcome.entries()) {
    context.globalAlpha = outcome === ok ? 0.45 : 0.9;
    context.fillStyle = colour;
    context.fillRect(outcome, 0, 1, 1);
  }
  return new Uint32Array(context.getImageData(0, 0, outcomes.length, 1).data.buffer);
}

/** Derives the plot's scale from two points, to avoid calling `valToPos` for every operation. */
function linearScale(plot: uPlot, scale: string, low: number, high: number, of: (value: number) => number) {
  const from = plot.valToPos(low, scale, true);
  const slope = (plot.valToPos(high, scale, true) - from) / (of(high) - of(low));
  return (value: number): number => from + (of(value) - of(low)) * slope;
}
