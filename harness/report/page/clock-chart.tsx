import { useMemo } from 'preact/hooks';
import { clockOffsetsOf } from '../data/clocks.ts';
import type { Report } from '../data/report.ts';
import { Chart, type Frame, inSeconds, milliseconds } from './chart.tsx';
import { lineColour } from './colours.ts';

/** The scale is linear near zero and logarithmic beyond, because clocks jump by anything from milliseconds to hours. */
const proportionalMs = 10;
const magnitudes = Array.from({ length: 7 }, (_, at) => 10 ** (at + 2));
const offsetTicks = [...magnitudes.map((ms) => -ms).reverse(), 0, ...magnitudes];

const clockFaults = ['clock', 'skewed-leader'];

/** The measured wall clock offsets of the nodes; shown only if the run had a clock fault. */
export function ClockChart({ report, ...frame }: Frame & { readonly report: Report }) {
  const { clocks = [] } = report.run ?? {};
  const offsets = useMemo(() => clockOffsetsOf(clocks), [clocks, frame.view]);
  if (!report.bands.some(({ fault }) => clockFaults.includes(fault)) || offsets.atNs.length === 0) return null;
  return (
    <>
      <h3>Measured wall clock offsets from the harness</h3>
      <Chart
        {...frame}
        label="Offset of each node's wall clock over time"
        height={200}
        source={offsets}
        data={() => [inSeconds(offsets.atNs), ...offsets.nodes.map(({ ms }) => [...ms])]}
        series={offsets.nodes.map(({ node }, at) => ({
          label: node,
          stroke: lineColour(at),
          points: { show: true, size: 4 },
          value: (_, ms) => (ms === null ? '' : `${ms.toFixed(1)} ms`),
        }))}
        scale={{ distr: 4, asinh: proportionalMs }}
        unit={milliseconds}
        marks={(min, max) => offsetTicks.filter((ms) => ms >= min && ms <= max)}
      />
    </>
  );
}
