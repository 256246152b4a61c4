import { useEffect, useMemo } from 'preact/hooks';
import type { Inspection } from '../../data/inspection.ts';
import { none, type Operations, rowOf, rowOfIndex } from '../../data/operations.ts';
import { search as rowsFound } from '../../data/query.ts';
import type { Report } from '../../data/report.ts';
import { Legend } from '../legend.tsx';
import type { View } from '../view.ts';
import { Canvas } from './canvas.tsx';
import { byClient } from './client-lanes.ts';
import { Details } from './details.tsx';
import { faultRowsOf } from './fault-rows.ts';
import { FaultsAsText } from './faults-as-text.tsx';
import { Help } from './help.tsx';
import { involvedRows } from './involved.ts';
import { keysOf } from './key-choice.ts';
import { type Layout, layoutOf } from './layout.ts';
import { Matches } from './matches.tsx';
import { Overview } from './overview.tsx';
import { currentState, goTo, lacksTimeRange, show, useTimelineState } from './state.ts';
import { stripsOf } from './strips.ts';
import { lastWithin, viewAround, viewOf, violationViewOf } from './time-range.ts';
import { Tools } from './tools.tsx';

export interface ExplorerProps {
  readonly inspection: Inspection;
  readonly report: Report;
  readonly operations: Operations;
}

/** The timeline with its search and detail tools. Zooming and panning redraw only the canvas. */
export function Explorer({ report, operations, inspection }: ExplorerProps) {
  const { endNs } = report;
  const rows = useTimelineState((place) => place.rows);
  const key = useTimelineState((place) => place.key);
  const search = useTimelineState((place) => place.search);
  const operation = useTimelineState((place) => place.operation);

  const clients = useMemo(() => byClient(operations, endNs), [operations]);
  const faultRows = useMemo(() => faultRowsOf(report), [report]);
  const keys = useMemo(() => keysOf(operations), [operations]);
  const involved = useMemo(() => involvedRows(report, operations), [report, operations]);
  const marked = useMemo(() => involvedRows(report, operations, inspection.affected), [report, operations]);
  const layout = useMemo(() => layoutOf(operations, clients, faultRows, { rows, key }), [operations, rows, key]);
  const matches = useMemo(() => rowsFound(operations, search), [operations, search]);
  const matching = useMemo(
    () => (search.trim() === '' ? undefined : stripsOf(operations, onlyThese(matches, layout, clients.endNs))),
    [matches, layout],
  );
  const selected = operation === undefined ? none : rowOfIndex(operations, operation);

  /** Selects an operation, and moves the view to it unless it is already clearly visible. */
  const choose = (row: number): void => {
    const view = viewOf(currentState(), endNs);
    const close = viewAround(row, operations, clients.endNs, endNs);
    const startNs = operations.columns.invokedNs[row]!;
    const isVisible =
      startNs >= view.fromNs && startNs <= view.toNs && view.toNs - view.fromNs <= 4 * (close.toNs - close.fromNs);
    goTo({ operation: operations.columns.index[row]!, ...(isVisible ? {} : close) });
  };
  const step = (by: 1 | -1): void => {
    const next = neighbour(matches, selected, by);
    if (next !== undefined) choose(next);
  };
  const stepInLane = (by: 1 | -1): void => {
    const row =
      selected === none || layout.laneOf[selected] === none
        ? atEdge(viewOf(currentState(), endNs), operations, layout, by)
        : nextInLane(layout, selected, by);
    if (row !== none) choose(row);
  };
  const violationView = violationViewOf(report, operations, clients.endNs, involved);
  const showViolation = (): void => {
    if (violationView === undefined) return;
    const last = lastWithin(violationView, operations, involved);
    goTo({ key: undefined, operation: last === undefined ? undefined : operations.columns.index[last] });
    show(violationView, endNs);
  };

  const needsScroll = useTimelineState((place) => Number(lacksTimeRange(place)));
  useEffect(() => {
    if (selected !== none && needsScroll === 1) show(viewAround(selected, operations, clients.endNs, endNs), endNs);
  }, [selected, needsScroll]);

  return (
    <>
      <Tools
        operations={operations}
        keys={keys}
        matches={matches.length}
        step={step}
        showViolation={violationView === undefined ? undefined : showViolation}
      />
      <div class="explorer">
        <div class="pictures">
          <Overview report={report} operations={operations} involved={marked} />
          <Canvas {...{ operations, layout, matching, involved: marked, endNs, step, stepInLane, showViolation }} />
          <Legend faultRows={faultRows} violation={involved.length > 0} />
          <FaultsAsText faultRows={faultRows} />
        </div>
        <aside class="details" aria-live="polite" aria-label="Details">
          {selected === none ? (
            <Help />
          ) : (
            <Details row={rowOf(operations, selected)} report={report} inspection={inspection} />
          )}
          {matches.length > 0 && (
            <Matches operations={operations} matches={matches} selected={selected} choose={choose} />
          )}
        </aside>
      </div>
    </>
  );
}

function neighbour(rows: Int32Array, selected: number, by: 1 | -1): number | undefined {
  if (selected === none) return by === 1 ? rows[0] : rows.at(-1);
  if (by === 1) return rows.find((row) => row > selected) ?? rows[0];
  return rows.findLast((row) => row < selected) ?? rows.at(-1);
}

function nextInLane({ laneOf }: Layout, row: number, by: 1 | -1): number {
  if (by === 1) return laneOf.indexOf(laneOf[row]!, row + 1);
  return laneOf.subarray(0, row).lastIndexOf(laneOf[row]!);
}

/** The first operation that is shown from the start of the view on, or the last one up to its end. */
function atEdge({ fromNs, toNs }: View, { columns }: Operations, { laneOf, endNs }: Layout, by: 1 | -1): number {
  if (by === 1) return laneOf.findIndex((lane, row) => lane !== none && endNs[row]! >= fromNs);
  return laneOf.findLastIndex((lane, row) => lane !== none && columns.invokedNs[row]! <= toNs);
}

/** A lane assignment that contains only these rows. */
function onlyThese(rows: Int32Array, layout: Layout, endNs: Float64Array) {
  const laneOf = new Int32Array(layout.laneOf.length).fill(none);
  for (const row of rows) laneOf[row] = layout.laneOf[row]!;
  return { lanes: layout.lanes.length, laneOf, endNs };
}
