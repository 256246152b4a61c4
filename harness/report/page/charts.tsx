import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Operations } from '../data/operations.ts';
import type { Report } from '../data/report.ts';
import { allOperations } from './all-operations.ts';
import { useWidth } from './canvas.ts';
import { ClockChart } from './clock-chart.tsx';
import { useColours } from './colours.ts';
import { DebouncedView } from './debounced-view.tsx';
import { LatencyChart } from './latency-chart.tsx';
import { RateChart } from './rate-chart.tsx';
import { faultRowsOf } from './timeline/fault-rows.ts';
import 'uplot/dist/uPlot.min.css';
import './charts.css';

/** Latency and throughput for the timeline's current view. */
export function Charts({ report }: { readonly report: Report }) {
  const [operations, setOperations] = useState<Operations>();
  useEffect(() => {
    allOperations().then(setOperations, () => {}); // the timeline reports the error
  }, []);
  return (
    <section class="charts" aria-labelledby="charts">
      <h2 id="charts">Latency and throughput</h2>
      {operations !== undefined && <AllCharts report={report} operations={operations} />}
    </section>
  );
}

function AllCharts({ report, operations }: { readonly report: Report; readonly operations: Operations }) {
  const [kind, setKind] = useState('');
  const kinds = useMemo(
    () => [...new Set(Object.values(report.counts).flatMap((count) => Object.keys(count)))],
    [report],
  );
  // A watcher's operations make no request and always succeed at once, so they would hide an outage.
  const requests = useMemo(
    () =>
      report.run?.workload === 'watch'
        ? { except: ['subscribe', 'watch'].map((name) => operations.texts.indexOf(name)) }
        : undefined,
    [report, operations],
  );
  const container = useRef<HTMLDivElement>(null);
  const width = useWidth(container);
  const colours = useColours();
  const faultRows = useMemo(() => faultRowsOf(report), [report]);

  const frame = { endNs: report.endNs, width, colours, faultRows };
  const buckets = Math.max(20, Math.min(240, Math.floor(width / 6)));
  const selection = { operations, buckets, kind: kind === '' ? requests : operations.texts.indexOf(kind) };
  return (
    <>
      <div class="tools">
        <label>
          operations{' '}
          <select value={kind} onChange={(event) => setKind(event.currentTarget.value)}>
            <option value="">{requests === undefined ? 'all' : 'all but subscribe and watch'}</option>
            {kinds.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <span class="spacer" />
        <span class="hint">Drag across a chart to zoom, double-click for the whole run.</span>
      </div>
      <div ref={container} class="frames">
        {width > 0 && (
          <>
            <h3>Latency by invocation time (dots: all operations, lines: quantiles of successful operations)</h3>
            <DebouncedView endNs={report.endNs} turn={0}>
              {(view) => <LatencyChart {...frame} {...selection} view={view} />}
            </DebouncedView>
            <h3>Operations per second by outcome</h3>
            <DebouncedView endNs={report.endNs} turn={1}>
              {(view) => <RateChart {...frame} {...selection} view={view} />}
            </DebouncedView>
            <DebouncedView endNs={report.endNs} turn={2}>
              {(view) => <ClockChart {...frame} report={report} view={view} />}
            </DebouncedView>
          </>
        )}
      </div>
    </>
  );
}
