import { useMemo } from 'preact/hooks';
import type uPlot from 'uplot';
import { latencyOf } from '../data/series.ts';
import { Chart, type Frame, inSeconds, milliseconds } from './chart.tsx';
import { drawScatter, eachLatency, type LatencySelection } from './scatter.ts';

/** Quantiles as lines, above a dot for every operation. */
export function LatencyChart(props: Frame & LatencySelection & { readonly buckets: number }) {
  const { operations, view, kind, buckets, colours } = props;
  const latency = useMemo(() => latencyOf(operations, { ...view, buckets }, kind), [operations, view, kind, buckets]);
  const range = useMemo(() => latencyRange(props), [latency]); // the chart reads it more than once
  return (
    <Chart
      {...props}
      label="Latency over time, logarithmic"
      height={260}
      source={latency}
      data={() => [inSeconds(latency.atNs), ...latency.quantiles.map(({ ms }) => [...ms])]}
      series={latency.quantiles.map(({ quantile }, i) => ({
        label: quantile === 1 ? 'max' : `p${quantile * 100}`,
        stroke: colours.quantiles[i]!,
        value: (_: uPlot, ms: number | null) => (ms === null ? '' : `${Number(ms.toPrecision(3))} ms`),
      }))}
      scale={{ distr: 3, range: () => range }}
      unit={milliseconds}
      under={(plot) => drawScatter(plot, props, colours)}
    />
  );
}

/** The smallest range between powers of ten that contains all latencies. */
function latencyRange(selection: LatencySelection): [number, number] {
  let min = Number.POSITIVE_INFINITY;
  let max = 0;
  eachLatency(selection, (_, ms) => {
    if (ms < min) min = ms;
    if (ms > max) max = ms;
  });
  if (max === 0) return [0.1, 1000];
  return [10 ** Math.floor(Math.log10(min)), 10 ** Math.ceil(Math.log10(max * 1.05))];
}
