import { virtualEnvironment } from '../../../store/virtual-time.ts';
import { none, rowOf, rowOfIndex } from '../../data/operations.ts';
import { Exchanges } from './exchanges.tsx';
import type { ExplorerProps } from './explorer.tsx';
import { Logs } from './logs.tsx';
import { useTimelineState } from './state.ts';
import { Statuses } from './statuses.tsx';
import { viewOf } from './time-range.ts';

/** The requests, statuses and logs at the selected operation, or else at the middle of the view. */
export function Moment({ report, operations, inspection }: ExplorerProps) {
  const operation = useTimelineState((place) => place.operation);
  const middleNs = useTimelineState((place) => {
    const { fromNs, toNs } = viewOf(place, report.endNs);
    return place.operation === undefined ? (fromNs + toNs) / 2 : 0;
  });
  const selected = operation === undefined ? none : rowOfIndex(operations, operation);
  const row = selected === none ? undefined : rowOf(operations, selected);
  const fromNs = row?.invokedNs ?? middleNs;
  const toNs = row?.completedNs ?? fromNs;
  return (
    <div id="moment" class="moment">
      {row && report.run && (
        <Exchanges
          operation={row.index}
          requests={inspection.requests}
          isSimulated={report.run.environment === virtualEnvironment}
        />
      )}
      <Statuses statuses={inspection.statuses} spans={report.spans} atNs={toNs} />
      {inspection.logs.length > 0 && <Logs logs={inspection.logs} fromNs={fromNs} toNs={toNs} />}
    </div>
  );
}
