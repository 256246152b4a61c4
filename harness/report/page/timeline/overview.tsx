import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Operations } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';
import { rateOf } from '../../data/series.ts';
import { prepareCanvas, useWidth } from '../canvas.ts';
import { type Colours, useColours } from '../colours.ts';
import type { View } from '../view.ts';
import { faultRowsOf } from './fault-rows.ts';
import { labelWidth } from './scene.ts';
import { currentState, show, subscribe } from './state.ts';
import { viewOf } from './time-range.ts';

const height = 40;
const barWidth = 2;

interface OverviewProps {
  readonly report: Report;
  readonly operations: Operations;
  /** The rows involved in the violation. */
  readonly involved: Int32Array;
}

/** A minimap of the whole run: throughput by outcome, faults, and the current view. */
export function Overview({ report, operations, involved }: OverviewProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const width = useWidth(canvas);
  const colours = useColours();
  const { endNs } = report;
  const plot = Math.max(1, width - labelWidth);
  const whole = useMemo(
    () => (width === 0 ? undefined : wholeRun({ report, operations, involved }, width, colours)),
    [report, operations, involved, width, colours],
  );

  useEffect(() => {
    const draw = (): void => {
      const context = prepareCanvas(canvas.current, width, height);
      if (context === undefined || whole === undefined) return;
      context.clearRect(0, 0, width, height);
      context.drawImage(whole, 0, 0, width, height);
      drawFrame(context, viewOf(currentState(), endNs), { endNs, width, colours });
    };
    draw();
    let frame = 0;
    const stop = subscribe(() => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(draw);
    });
    return () => {
      cancelAnimationFrame(frame);
      stop();
    };
  }, [whole]);

  const nsAt = (x: number): number => (Math.min(plot, Math.max(0, x - labelWidth)) / plot) * endNs;
  const anchor = useRef<number>(undefined);
  const showBetween = (a: number, b: number): void =>
    show({ fromNs: nsAt(Math.min(a, b)), toNs: nsAt(Math.max(a, b)) }, endNs);
  return (
    <canvas
      ref={canvas}
      class="overview"
      role="img"
      aria-label="The whole run; drag across it to select a time range"
      style={{ height: `${height}px` }}
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        anchor.current = event.offsetX;
      }}
      onPointerMove={(event) => {
        const from = anchor.current;
        if (from !== undefined && Math.abs(event.offsetX - from) >= 3) showBetween(from, event.offsetX);
      }}
      onPointerUp={(event) => {
        const from = anchor.current;
        anchor.current = undefined;
        if (from === undefined || Math.abs(event.offsetX - from) >= 3) return;
        const view = viewOf(currentState(), endNs);
        const half = (view.toNs - view.fromNs) / 2;
        show({ fromNs: nsAt(event.offsetX) - half, toNs: nsAt(event.offsetX) + half }, endNs);
      }}
      onPointerCancel={() => {
        anchor.current = undefined;
      }}
    />
  );
}

/** Rendered once, so that zooming only has to redraw the view's frame. */
function wholeRun({ report, operations, involved }: OverviewProps, width: number, colours: Colours): HTMLCanvasElement {
  const canvas = document.createElement('canvas');
  const context = prepareCanvas(canvas, width, height)!;
  const endNs = Math.max(1, report.endNs);
  const xOf = (ns: number): number => labelWidth + (ns / endNs) * (width - labelWidth);
  const buckets = Math.max(1, Math.floor((width - labelWidth) / barWidth));
  const { atNs, perSecond } = rateOf(operations, { fromNs: 0, toNs: endNs, buckets });
  const stacked = [perSecond.ok, perSecond.failed, perSecond.unknown];
  const totals = Array.from(atNs, (_, i) => stacked.reduce((sum, series) => sum + series[i]!, 0));
  const maxTotal = Math.max(1e-9, ...totals);
  for (let i = 0; i < buckets; i++) {
    let top = height;
    for (const [outcome, series] of stacked.entries()) {
      if (series[i] === 0) continue;
      const barHeight = Math.max(outcome === 0 ? 0 : 1.5, (series[i]! / maxTotal) * (height - 8));
      context.fillStyle = colours.outcome[outcome]!;
      context.fillRect(xOf(atNs[i]!) - barWidth / 2, top - barHeight, barWidth, barHeight);
      top -= barHeight;
    }
  }
  for (const { bars } of faultRowsOf(report)) {
    for (const { what, fromNs, toNs } of bars) {
      context.fillStyle = colours.fault(what);
      context.fillRect(xOf(fromNs), 0, Math.max(1, xOf(toNs) - xOf(fromNs)), 4);
    }
  }
  context.fillStyle = colours.violation;
  for (const row of involved) context.fillRect(xOf(operations.columns.invokedNs[row]!) - 1, 0, 2.5, height);
  return canvas;
}

function drawFrame(
  context: CanvasRenderingContext2D,
  view: View,
  { endNs, width, colours }: { endNs: number; width: number; colours: Colours },
): void {
  const xOf = (ns: number): number => labelWidth + (ns / Math.max(1, endNs)) * (width - labelWidth);
  const from = xOf(view.fromNs);
  const to = xOf(view.toNs);
  context.fillStyle = colours.surface;
  context.globalAlpha = 0.65;
  context.fillRect(labelWidth, 0, from - labelWidth, height);
  context.fillRect(to, 0, width - to, height);
  context.globalAlpha = 1;
  context.strokeStyle = colours.muted;
  context.strokeRect(from + 0.5, 0.5, Math.max(2, to - from) - 1, height - 1);
}
